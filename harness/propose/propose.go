// Package propose guesses from names. It words the judge's questions, and says which answer is likely. Nothing here can
// make a difference disappear: a guess leads to a question, or to advice.
package propose

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"lostreply/harness/history"
	"lostreply/harness/judge"
	"lostreply/harness/judge/core"
)

// Answer is one way to answer a question.
type Answer struct {
	// If says when it is right: "it is a balance".
	If   string    `json:"if"`
	Role core.Role `json:"role"`
	// Also has the roles that it gives to other names.
	Also core.Roles `json:"also,omitempty"`
	// Likely is true if the name speaks for it.
	Likely bool `json:"likely,omitempty"`
}

// The words of a name that speak for an answer.
var (
	bookkeeping = words(`attempt(s|ed)? tries retr(y|ies|ied) errors? exceptions? failures? version revision ` +
		`(lock|lease|claim)(e?d|s)? owner workers? pid logs? history audits? runs executions heartbeats? stats? metrics? ` +
		`sessions? tokens? cache duration elapsed`)
	money = words(
		`amounts? balances? cents credits? ledger payments? prices? stock totals? wallets? orders? invoices?`,
	)
	parked = words(`unknown uncertain unclear unconfirmed review manual doubt parked hold attention ambiguous dead dlq`)
	// Unlike "cancelled", these are never the purpose of a job.
	broken = words(`fail(ed|ure)? error(ed)? dead`)
)

func words(patterns string) *regexp.Regexp {
	return regexp.MustCompile(`^(` + strings.Join(strings.Fields(patterns), "|") + `)$`)
}

var (
	hump = regexp.MustCompile(`([a-z])([A-Z])`)
	word = regexp.MustCompile(`[a-z]+`)
)

func wordsOf(name string) []string {
	return word.FindAllString(strings.ToLower(hump.ReplaceAllString(name, "$1 $2")), -1)
}

// ends reports whether a name ends with one of the words, which then says what the thing is: payment_attempts are
// attempts, but lease_payments are payments.
func ends(name string, words *regexp.Regexp) bool {
	all := wordsOf(name)
	return len(all) > 0 && words.MatchString(all[len(all)-1])
}

// Answers returns the two answers to a question: first the one that makes it a finding.
func Answers(d judge.Harm) [2]Answer {
	bug, fine := Answer{Role: core.Result}, Answer{Role: core.Ignore}
	switch d.Topic {
	case judge.AboutCall:
		bug.If, fine.If = "it changes something that matters", "it only reads or reports"
		fine.Likely = d.Call != nil && MayRead(d.Call.Object)
	case judge.AboutRepeat:
		bug.If, fine.If, fine.Role = "a repeat does harm", "it only reads, sets the same again, or leaves a spare that nobody uses", core.AtLeastOnce
		fine.Likely = true
	case judge.AboutKey:
		bug.If, fine.If, fine.Likely = "the service does not know such keys", "it ignores the repeat", true
	case judge.AboutInstead:
		bug.If, fine.If = "that is only a message", "that does the same work"
	case judge.AboutParking:
		bug.If, fine.If = "nothing takes it up again", "somebody looks after such jobs"
		fine.Likely = slices.ContainsFunc(wordsOf(d.Name[strings.LastIndex(d.Name, ".")+1:]), parked.MatchString) &&
			!strings.HasSuffix(d.Name, ":parked")
	case judge.AboutEquals:
		bug.If, fine.If = "once is enough", "both are meant"
	case judge.AboutBatch:
		bug.If, fine.If = "each job needs its own", "one call serves both"
	case judge.AboutInFlight:
		bug.If, fine.If = "the service takes idempotency keys, or twice is worse than never", "nothing can avoid this repeat"
	case judge.AboutSum:
		bug.If, fine.If, fine.Role, fine.Likely = "each row matters", "only each account's sum matters", core.Sum, true
	case judge.AboutStatus:
		bug.If, fine.If = "a client takes this status for a success", "it tells the client that nothing was done"
	case judge.AboutOrder:
		bug.If, fine.If = "these requests can overtake each other, as webhooks do", "their client waits for each reply"
	case judge.AboutUnpaid:
		bug.If, fine.If = "the call can be declined, and this needs its money", "this is right without a payment too"
	case judge.AboutReturn:
		bug.If, fine.If = "the buyer's browser sends this request to complete the purchase", "it is another matter, such as a refund"
	case judge.AboutBill:
		bug.If, fine.If = "the customer gets nothing more for this charge", "the customer still has what this pays for"
	case judge.AboutEnding:
		bug.If, fine.If = "your program goes by its own data", "it asks Stripe each time, or goes by a date"
	case judge.AboutPlan:
		bug.If, fine.If = "the customer needs it for the plan", "it is only a note"
	case judge.AboutTime:
		bug.If, fine.If = "it is still unfinished after 32 days", "your programs finish it later"
	case judge.AboutChance:
		bug.If, fine.If = "the call must always say the same", "it may say either"
	case judge.AboutUnreached:
		bug.If, fine.If = "the buyer believes that the purchase is done, or can't try again", "the last page lets the buyer try again"
		fine.Likely = true
	case judge.AboutExpiry:
		bug.If, fine.If = "a real client's repeat would be refused too", "it would have a new signature or token"
	default:
		bug.If, fine.If = "it is a result of the job", "it is only a log or a counter"
		if d.Field != "" && d.Kind == judge.Twice {
			bug.If, fine.If = "it is a balance", "it only counts attempts"
		}
		bug.Likely, fine.Likely = ends(d.Name, money), ends(d.Name, bookkeeping)
	}
	return [2]Answer{bug, fine}
}

// readingPath matches the paths of logins, searches and language models.
var readingPath = regexp.MustCompile(`(/token|/_?search|/completions|/embeddings|/moderations|/v1/responses|` +
	`/api/(chat|generate)|:(stream)?[gG]enerateContent|/model/.*/(invoke|converse))$`)

// MayRead reports whether a POST to this path may only read. Its repeat is then a question, and no finding.
func MayRead(path string) bool { return readingPath.MatchString(path) }

// Failed says how a run shows that its job has failed, such as "sets jobs.state to FAILED". It is empty if it does not.
// What a run without a job does too is left out.
func Failed(run, withoutJob history.History) string {
	anyway := failures(withoutJob)
	for _, each := range failures(run) {
		if !slices.Contains(anyway, each) {
			return each
		}
	}
	return ""
}

func failures(h history.History) (all []string) {
	for _, r := range core.Facts(h) {
		if r.Call != nil || r.Kind == history.FileEffect || r.Final() == nil {
			continue
		}
		for _, name := range r.Changed() {
			if value := r.Final()[name]; len(wordsOf(value)) <= 2 &&
				slices.ContainsFunc(wordsOf(value), broken.MatchString) {
				all = append(all, fmt.Sprintf("sets %s.%s to %s", r.Name(""), name, value))
			}
		}
		key, _, _ := strings.Cut(r.Name(""), "[")
		if r.Final()[history.DeadField] == "true" ||
			slices.ContainsFunc(wordsOf(key), broken.MatchString) && !ends(key, bookkeeping) {
			all = append(all, "puts the job into "+key)
		}
	}
	return all
}
