package try

import (
	"regexp"
	"slices"
	"strings"

	"lostreply/harness/fixture"
)

// ownKeys are keys in which libraries keep their own counts and notes. Keys whose names match
// the pattern records, such as logs and locks, are skipped too.
var ownKeys = regexp.MustCompile(`(?i)event|meta|metric|marker|stalled|limit|(^|:)id$`)

// redisViews are the keys that the worker changes in the same way in two runs: how many items a list has, and what a
// text says.
func redisViews(before, after, repeat *run) []view {
	var items, texts []view
	for _, key := range after.keys {
		last := key.Name[strings.LastIndex(key.Name, ":")+1:]
		if ownKeys.MatchString(key.Name) || records.MatchString(last) || !hasKey(repeat, key) {
			continue
		}
		v := view{name: nameFrom(key.Name, "_"), table: key.Name, command: key.Counts}
		if key.Counts == "" {
			v.command, v.column = "GET", "get"
		}
		if !v.changes(before, after, repeat) {
			continue
		}
		if v.column == "" {
			items = append(items, v)
		} else {
			texts = append(texts, v)
		}
	}
	return append(items, texts...)
}

func hasKey(r *run, key fixture.Key) bool {
	return slices.ContainsFunc(r.keys, func(other fixture.Key) bool {
		return other.Name == key.Name && other.Counts == key.Counts
	})
}
