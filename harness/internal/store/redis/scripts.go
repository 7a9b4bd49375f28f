package redis

import (
	"cmp"
	"crypto/sha1"
	"encoding/hex"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"

	"lostreply/harness/history"
)

// scripts tracks the Lua scripts that a server has received.
type scripts struct {
	mutex sync.Mutex
	bySHA map[string]script
}

// script describes a Lua script. Its fields are copied into each Request that runs it.
type script struct {
	label, story string
	access       history.Access
	polls        bool
	// operations are the words with which a script of an unknown library compares a value. If its first argument is
	// one of them, the script does several things, and that word selects one.
	operations []string
}

const takesJob = "takes a job from Redis"

// libraryScripts are scripts of known libraries. Each is recognized by a marker near its beginning.
var libraryScripts = []struct {
	marker string
	script
}{
	// BullMQ's, which are the same in each language
	{"Adds a job to the queue", script{label: "addStandardJob", story: "queues a job in Redis"}},
	{"Adds a delayed job", script{label: "addDelayedJob", story: "queues a delayed job in Redis"}},
	{"Adds a prioritized job", script{label: "addPrioritizedJob", story: "queues a job in Redis"}},
	{"Adds a parent job", script{label: "addParentJob", story: "queues a job in Redis"}},
	{"Adds a job scheduler", script{label: "addJobScheduler"}},
	{"Updates a job scheduler", script{label: "updateJobScheduler"}},
	{"Move next job to be processed to active",
		script{label: "moveToActive", story: takesJob, polls: true}},
	{"Move stalled jobs to wait",
		script{label: "moveStalledJobsToWait", story: "looks for stalled jobs in Redis", polls: true}},
	{"Move job from active to a finished status", script{label: "moveToFinished", story: "ends a job in Redis"}},
	{"Moves job from active to delayed", script{label: "moveToDelayed", story: "delays a job in Redis"}},
	{"Moves job from active to waiting children", script{label: "moveToWaitingChildren"}},
	{"Retries a failed job", script{label: "retryJob", story: "puts a job back in Redis"}},
	{"Extend lock and", script{label: "extendLock", story: "keeps a job in Redis"}},
	{"Extend locks", script{label: "extendLocks", story: "keeps its jobs in Redis"}},
	{"Update job progress", script{label: "updateProgress"}},
	{"Remove a job from all", script{label: "removeJob", story: "removes a job from Redis"}},
	// asynq's
	{`"state", "pending",`, script{label: "enqueue", story: "queues a job in Redis"}},
	{`local id = redis.call("RPOPLPUSH", KEYS[1], KEYS[3])`,
		script{label: "dequeue", story: takesJob, polls: true}},
	{`redis.call("DEL", KEYS[3]) == 0`, script{label: "done", story: "marks a job as done in Redis"}},
	{`redis.call("ZADD", KEYS[3], ARGV[3], ARGV[1]) ~= 1`,
		script{label: "markAsComplete", story: "marks a job as done in Redis"}},
	{`redis.call("ZADD", KEYS[4], ARGV[3], ARGV[1])`, script{label: "retry", story: "postpones a job in Redis"}},
}

// markerWindow is how many leading bytes of a Lua script are searched for an identifying string from libraryScripts.
// The rest often consists of helpers that many scripts share.
const markerWindow = 300

// load reads the arguments of SCRIPT, and keeps the script of a SCRIPT LOAD.
func (s *scripts) load(arguments wordReader) {
	if strings.EqualFold(string(arguments.next()), "load") {
		s.add(arguments.next())
	}
}

// add records a script, and returns its description.
func (s *scripts) add(text []byte) script {
	sum := sha1.Sum(text) // the name that Redis gives it
	key := hex.EncodeToString(sum[:])
	s.mutex.Lock()
	defer s.mutex.Unlock()
	info, ok := s.bySHA[key]
	if !ok {
		if s.bySHA == nil {
			s.bySHA = map[string]script{}
		}
		info = inspectScript(string(text))
		s.bySHA[key] = info
	}
	return info
}

// resolve returns the script of an EVAL, EVALSHA or FCALL. It reads the arguments up to the first key.
func (s *scripts) resolve(command string, arguments *wordReader) script {
	first := arguments.next()
	keys, _ := strconv.Atoi(string(arguments.next()))
	var info script
	switch command {
	case "eval", "eval_ro":
		info = s.add(first)
	case "evalsha", "evalsha_ro":
		s.mutex.Lock()
		info = s.bySHA[string(first)]
		s.mutex.Unlock()
	default:
		info.label = string(first)
	}
	if word := firstAfter(keys, *arguments); slices.Contains(info.operations, word) {
		info.label = "script " + word // else a dequeue and an acknowledgement would count as one loop
	}
	info.label = cmp.Or(info.label, command)
	switch {
	case strings.HasSuffix(command, "_ro"):
		info.access = history.Reads
	case info.access == history.Unknown:
		info.access = history.Changes
	}
	return info
}

// firstAfter returns the word that follows a number of keys, or "".
func firstAfter(keys int, arguments wordReader) string {
	word := arguments.next()
	for ; keys > 0 && word != nil; keys-- {
		word = arguments.next()
	}
	return string(word)
}

var (
	comparedWord   = regexp.MustCompile(`==\s*["']([A-Za-z_]+)["']`)
	leadingComment = regexp.MustCompile(`^\s*--(?:\[\[)?\s*([A-Za-z][^\n]*)`)
	quotedWord     = regexp.MustCompile(`["']([A-Za-z]+)["']`)
	labelWord      = regexp.MustCompile(`[A-Za-z0-9]+`)
	// licenseHeader matches a comment that says nothing about what its script does.
	licenseHeader = regexp.MustCompile(`(?i)copyright|licen[sc]e`)
)

// inspectScript finds out what a script does. Its label is its library's name for it, or its first comment, or else its
// commands.
func inspectScript(text string) script {
	info, writeCommands := script{access: history.Reads}, []string{}
	for _, match := range quotedWord.FindAllStringSubmatch(text, -1) {
		name := strings.ToLower(match[1])
		if kind := commandKinds[name]; kind == writes || kind == pops {
			info.access = history.Changes
			if !slices.Contains(writeCommands, name) {
				writeCommands = append(writeCommands, name)
			}
		}
	}
	head := text[:min(len(text), markerWindow)]
	for _, each := range libraryScripts {
		if strings.Contains(head, each.marker) {
			each.access = info.access
			return each.script
		}
	}
	for _, match := range comparedWord.FindAllStringSubmatch(text, -1) {
		info.operations = append(info.operations, match[1])
	}
	const maxWords = 4
	if comment := leadingComment.FindStringSubmatch(text); comment != nil && !licenseHeader.MatchString(head) {
		sentence := strings.ToLower(comment[1])
		if !strings.HasPrefix(sentence, "keys") && !strings.HasPrefix(sentence, "argv") {
			info.label = strings.Join(labelWord.FindAllString(sentence, maxWords), " ")
			return info
		}
	}
	info.label = strings.Join(append([]string{"script"}, writeCommands[:min(len(writeCommands), maxWords-1)]...), " ")
	return info
}
