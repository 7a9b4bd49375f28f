package try

import (
	"regexp"
	"slices"
	"strings"

	"lostreply/harness/store/redis"
)

// bookkeepingKey matches keys in which libraries keep their own counts and notes. Keys whose names match
// bookkeepingTable, such as logs and locks, are skipped too.
var bookkeepingKey = regexp.MustCompile(`(?i)event|meta|metric|marker|stalled|limit|(^|:)id$`)

// redisFacts returns the keys that the worker changes in the same way in two runs: a list's length, or a string's
// value.
func redisFacts(before, after, repeat *observation) []fact {
	var lengths, values []fact
	for _, key := range after.keys {
		suffix := key.Name[strings.LastIndex(key.Name, ":")+1:]
		if bookkeepingKey.MatchString(key.Name) || bookkeepingTable(suffix) || !hasKey(repeat, key) {
			continue
		}
		f := fact{name: nameFrom(key.Name, "_"), table: key.Name, command: key.CountCommand}
		if key.CountCommand == "" {
			f.command, f.column = "GET", "get"
		}
		if !f.changes(before, after, repeat) {
			continue
		}
		if f.column == "" {
			lengths = append(lengths, f)
		} else {
			values = append(values, f)
		}
	}
	return append(lengths, values...)
}

func hasKey(r *observation, key redis.Key) bool {
	return slices.ContainsFunc(r.keys, func(other redis.Key) bool {
		return other.Name == key.Name && other.CountCommand == key.CountCommand
	})
}

// parkedJobKey is the key in which a queue library has put a job that went wrong; empty if there is none. BullMQ,
// Sidekiq, Celery, RQ and asynq all use sorted sets for that, and Redis deletes an empty set. So it looks for a sorted
// set that the run without a fault does not have. `failed` is true if the library has given up. Otherwise the job waits
// for a retry, or for the end of a lease.
func (t *trial) parkedJobKey(r *observation) (name string, failed bool) {
	for _, key := range r.keys {
		suffix := key.Name[strings.LastIndex(key.Name, ":")+1:]
		if key.CountCommand != "ZCARD" || hasKey(&t.jobRun, key) || bookkeepingKey.MatchString(suffix) {
			continue
		}
		if !failedStatus.MatchString(key.Name) && suffix != "archived" { // asynq's word
			return key.Name, false
		}
		name, failed = key.Name, true
	}
	return name, failed
}
