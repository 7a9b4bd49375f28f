package judge

import (
	"regexp"
	"slices"
	"strings"
	"sync"
)

// This file has every name that the judge knows. A name only breaks a tie that no experiment can: a number that has
// moved twice may be a balance, or may count attempts. What a name sets aside becomes a note.

var (
	// A number of this name that is one or two too high counts attempts.
	counterWords = words(`attempts? tries try retr(y|ies|ied) fail(s|ed|ures?)? errors? version revision generation ` +
		`(lock|lease|claim|rescue|stall)(e?d|s)?`)
	// A number of this name measures time, so it is no amount.
	timeWords = words(`duration elapsed latency took delay backoff timeout ttl ms millis seconds secs at time`)
	// A number of this name comes from a sequence, which skips numbers after a rollback. So it is no amount.
	idWords = words(`ids? pid number no seq sequence position offset cursor port status code`)
	// A small number of this name stands for a state.
	stateWords = words(`status state code stage phase step`)
	// A field of this name says who has worked on a job, or what went wrong on the way.
	bookkeepingWords = words(`attempt(s|ed)? (lock|lease|claim)(e?d|s)? owner worker executor host(name)? pid token ` +
		`errors? exception (stack)?trace heartbeat`)
	// A table or key whose name ends like this, and that has no amount, is a log.
	logWords = words(`attempts? logs? errors? exceptions? history audits? trail runs executions heartbeats? locks? ` +
		`leases? workers? stats? metrics? meta marker`)
	// A key of this name belongs to a queue library, which announces each attempt there.
	streamWords = words(`events? stats? metrics?`)

	// A state or a place of this name says that a job has failed, that a human must decide, or that it will be retried.
	failedWords = words(`fail(ed|ures?)? error(ed)? dead dlq cancell?ed abandoned rejected discarded dropped archived`)
	parkedWords = words(`unknown uncertain unclear unconfirmed review manual doubt parked hold attention ambiguous ` +
		`indeterminate (reconcil|investigat)[a-z]*`)
	waitingWords = words(`retr(y|ying|ies|yable) delayed scheduled? later pending`)
	// A place of this name has the jobs that were given up, even if their own rows stay.
	deadWords = words(`dead dlq`)
	// Unlike "cancelled", these are never the purpose of a job.
	brokenWords = words(`fail(ed|ure)? error(ed)? dead`)

	// A call of this name that refers to an earlier effect undoes it.
	undoWords = words(`refunds? cancel(lations?)? void revers(e|als?) delete`)
	// An address in a field of this name is not the recipient.
	senderWords = words(`from sender reply`)
)

// vocabulary matches whole words.
type vocabulary struct {
	*regexp.Regexp
	known *sync.Map // the results of in, by name: a JSON column has hundreds of fields, and each is asked about often
}

func words(patterns string) vocabulary {
	return vocabulary{regexp.MustCompile(`^(` + strings.Join(strings.Fields(patterns), "|") + `)$`), &sync.Map{}}
}

var (
	hump = regexp.MustCompile(`([a-z])([A-Z])`)
	word = regexp.MustCompile(`[a-z]+`)
)

func wordsOf(name string) []string {
	return word.FindAllString(strings.ToLower(hump.ReplaceAllString(name, "$1 $2")), -1)
}

// in reports whether a name has one of the words: "lock" is in job_lock and jobLock, but not in blocks.
func (v vocabulary) in(name string) bool {
	has, known := v.known.Load(name)
	if !known {
		has = slices.ContainsFunc(wordsOf(name), v.MatchString)
		v.known.Store(name, has)
	}
	return has.(bool)
}

// ends reports whether a name ends with one of the words, which then says what the thing is: payment_attempts are
// attempts, but lease_payments are payments.
func (v vocabulary) ends(name string) bool {
	all := wordsOf(name)
	return len(all) > 0 && v.MatchString(all[len(all)-1])
}
