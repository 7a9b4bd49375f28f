package proxy

import (
	"crypto/sha1"
	"encoding/hex"
	"regexp"
	"slices"
	"strings"
	"sync"

	"lostreply/harness/fault"
)

// scripts are the scripts that a server has got, by their SHA-1.
type scripts struct {
	mutex sync.Mutex
	known map[string]script
}

// script is what is known about a script. Its fields are those of a Request.
type script struct {
	label, says string
	effect      fault.Access
	polls       bool
}

// libraryScripts are scripts of known libraries. Each is recognized by some text near its beginning.
var libraryScripts = []struct {
	has string
	script
}{ // BullMQ's, for each language
	{"Adds a job to the queue", script{label: "addStandardJob", says: "adds a job to Redis"}},
	{"Adds a delayed job", script{label: "addDelayedJob", says: "adds a delayed job to Redis"}},
	{"Adds a prioritized job", script{label: "addPrioritizedJob", says: "adds a job to Redis"}},
	{"Adds a parent job", script{label: "addParentJob", says: "adds a job to Redis"}},
	{"Adds a job scheduler", script{label: "addJobScheduler"}},
	{"Updates a job scheduler", script{label: "updateJobScheduler"}},
	{"Move next job to be processed to active",
		script{label: "moveToActive", says: "takes a job from Redis", polls: true}},
	{"Move stalled jobs to wait",
		script{label: "moveStalledJobsToWait", says: "looks for stalled jobs in Redis", polls: true}},
	{"Move job from active to a finished status", script{label: "moveToFinished", says: "ends a job in Redis"}},
	{"Moves job from active to delayed", script{label: "moveToDelayed", says: "delays a job in Redis"}},
	{"Moves job from active to waiting children", script{label: "moveToWaitingChildren"}},
	{"Retries a failed job", script{label: "retryJob", says: "puts a job back in Redis"}},
	{"Extend lock and", script{label: "extendLock", says: "keeps a job in Redis"}},
	{"Extend locks", script{label: "extendLocks", says: "keeps its jobs in Redis"}},
	{"Update job progress", script{label: "updateProgress"}},
	{"Remove a job from all", script{label: "removeJob", says: "removes a job from Redis"}},
	// asynq's
	{`"state", "pending",`, script{label: "enqueue", says: "adds a task to Redis"}},
	{`local id = redis.call("RPOPLPUSH", KEYS[1], KEYS[3])`,
		script{label: "dequeue", says: "takes a task from Redis", polls: true}},
	{`redis.call("DEL", KEYS[3]) == 0`, script{label: "done", says: "marks a task as done in Redis"}},
	{`redis.call("ZADD", KEYS[3], ARGV[3], ARGV[1]) ~= 1`,
		script{label: "markAsComplete", says: "marks a task as done in Redis"}},
	{`redis.call("ZADD", KEYS[4], ARGV[3], ARGV[1])`, script{label: "retry", says: "postpones a task in Redis"}},
}

// beginning is how much of a script is searched for that text, in bytes. Further down, many scripts have the same
// functions.
const beginning = 300

// load reads the arguments of SCRIPT, and keeps the script of a SCRIPT LOAD.
func (s *scripts) load(arguments words) {
	if strings.EqualFold(string(arguments.next()), "load") {
		s.add(arguments.next())
	}
}

// add keeps a script, and returns what is known about it.
func (s *scripts) add(text []byte) script {
	sum := sha1.Sum(text) // the name that Redis gives it
	key := hex.EncodeToString(sum[:])
	s.mutex.Lock()
	defer s.mutex.Unlock()
	known, is := s.known[key]
	if !is {
		if s.known == nil {
			s.known = map[string]script{}
		}
		known = inspect(string(text))
		s.known[key] = known
	}
	return known
}

// run is the script of an EVAL, EVALSHA or FCALL. It reads the arguments up to the first key.
func (s *scripts) run(command string, arguments *words) script {
	first := arguments.next()
	arguments.next() // the number of keys
	var known script
	switch command {
	case "eval", "eval_ro":
		known = s.add(first)
	case "evalsha", "evalsha_ro":
		s.mutex.Lock()
		known = s.known[string(first)]
		s.mutex.Unlock()
	default:
		known.label = string(first)
	}
	if known.label == "" {
		known.label = command
	}
	switch {
	case strings.HasSuffix(command, "_ro"):
		known.effect = fault.Reads
	case known.effect == fault.Unknown:
		known.effect = fault.Changes
	}
	return known
}

var (
	comment = regexp.MustCompile(`^\s*--(?:\[\[)?\s*([A-Za-z][^\n]*)`)
	quoted  = regexp.MustCompile(`["']([A-Za-z]+)["']`)
	wordy   = regexp.MustCompile(`[A-Za-z0-9]+`)
)

// inspect finds out what a script does. Its label is its library's name for it, or its first comment, or else its
// commands.
func inspect(text string) script {
	found, does := script{effect: fault.Reads}, []string{}
	for _, match := range quoted.FindAllStringSubmatch(text, -1) {
		name := strings.ToLower(match[1])
		if how := commands[name]; how == writes || how == pops {
			found.effect = fault.Changes
			if !slices.Contains(does, name) {
				does = append(does, name)
			}
		}
	}
	for _, each := range libraryScripts {
		if strings.Contains(text[:min(len(text), beginning)], each.has) {
			each.effect = found.effect
			return each.script
		}
	}
	const enough = 4 // words
	if said := comment.FindStringSubmatch(text); said != nil {
		sentence := strings.ToLower(said[1])
		if !strings.HasPrefix(sentence, "keys") && !strings.HasPrefix(sentence, "argv") {
			all := wordy.FindAllString(sentence, enough)
			found.label = strings.Join(all, " ")
			return found
		}
	}
	found.label = strings.Join(append([]string{"script"}, does[:min(len(does), enough-1)]...), " ")
	return found
}
