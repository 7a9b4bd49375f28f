package try

import (
	"cmp"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"lostreply/harness/history"
	"lostreply/harness/judge"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// fault is one way to disturb a worker: where it applies, its steps, and its words.
type fault struct {
	name string // of its kind, for --only and --skip
	at   place
	// only narrows the places. It is nil if the fault applies at all of them.
	only func(t *trial, p point) bool
	// phase is Request before the other side has done anything, and Reply when it is done but the worker has no reply.
	phase history.Phase
	// steps adds the steps that follow the breakpoint. Without a phase, it adds all steps.
	steps func(s *script, p point)
	// needsClock is true if minutes must pass for the workers too.
	needsClock bool
	// test says which ends are allowed, and told whether the worker knows that its request was not done: see judge.Run.
	test judge.Test
	told bool
	// window selects the points at which it is tried before all other faults: see inTurn. It may be nil.
	window func(p point) bool
	// prefers selects the points that it begins with, if it has no window. It may be nil.
	prefers func(p point) bool
	// words say what happens to the worker, and shows names the usual bug.
	words, shows string
}

// The kinds of faults that the verdict or the advice depends on.
const (
	killed       = "killed"
	lostReply    = "lost-reply"
	cutOff       = "cut-off"
	secondWorker = "second-worker"
	lateCommit   = "late-commit"
	errorAfter   = "error-after"
	silence      = "silence"
	rateLimit    = "rate-limit"
	unavailable  = "unavailable"
	lostThenDown = "lost-then-down"
	batch        = "batch"
	slow         = "slow"
	slowCallee   = "slow-callee"
	missed       = "missed"
	slowConnect  = "slow-connect"
	deployment   = "deployment"
	deadlock     = "deadlock"
	lockTimeout  = "lock-timeout"
	readOnly     = "read-only"
	storeDown    = "store-down"
	frozen       = "frozen"
	race         = "race"
	senderKilled = "sender-killed"

	killedAfterReply = "killed-after-reply"
	senderSlow       = "sender-slow"
	repeated         = "repeated"
	doubleClick      = "double-click"
	overlap          = "overlap"
	reordered        = "reordered"
	earlyWebhook     = "early-webhook"
	redelivered      = "redelivered"
	outOfOrder       = "out-of-order"
)

// faults are all that are tried, first those that most often find a bug where they apply. To add one, add it here, and its steps to fault_steps.go.
var faults = []fault{
	{name: killed, at: atCall | atBatch | atPeer, phase: history.Reply, steps: kill(downtime), window: isBeforeCommit,
		words: "is killed before the reply arrives", shows: "calls again without a key"},
	{name: repeated, at: atRequest, only: isRepeatable, phase: history.Reply, steps: resend,
		words: "gets the request again", shows: "handles a webhook twice"},
	{name: redelivered, at: atWrite, only: isAcknowledgement, phase: history.Reply, steps: redeliver,
		words: "gets a message again after it has acknowledged it", shows: "takes each message for a new one"},
	{name: batch, at: atBatch, phase: history.Request, steps: refuse,
		words: "gets an error near the end of a batch", shows: "the batch starts over"},
	{name: reordered, at: atRequest, only: hasLaterEvent, phase: history.Request, steps: postpone,
		test: judge.AnyOrder, words: "gets the next webhook first", shows: "an old event overwrites a newer one"},
	{name: missed, at: atRequest, only: isSentOnce, phase: history.Request, steps: sever,
		test: judge.Missed, words: "can't be reached for a webhook", shows: "relies on a sender that tries only once"},
	{name: outOfOrder, at: atQueue, steps: reverseMessages,
		test: judge.AnyOrder, words: "gets the messages of one job in the other order", shows: "an old event overwrites a newer one"},
	{name: senderSlow, at: atSender, only: commitsAfterPush, steps: holdSender,
		words: "commits only after the workers have seen the job", shows: "queues a job inside a transaction"},
	{name: senderKilled, at: atSender, only: leavesHalf, steps: killSender,
		test: judge.KilledSender, words: "is killed halfway, and not run again", shows: "commits, and never queues the job"},
	{name: earlyWebhook, at: atCall, only: precedesWebhook, phase: history.Reply, steps: sendNext,
		test: judge.AnyOrder, words: "gets the next webhook before the reply", shows: "finds no order yet, and drops the webhook"},
	{name: slowConnect, at: atCall, only: exitsByItself, phase: history.Request, steps: delay,
		words: "needs 3 s to connect", shows: "exits without waiting"},
	{name: killed, at: atStartUp, steps: killStartUp,
		test: judge.NoJob, words: "is killed while it starts", shows: "a migration that can't be repeated"},
	{name: lockTimeout, at: inTransaction, only: mayTimeOut, phase: history.Request, steps: failWithLockTimeout,
		told: true, words: "is told that it has waited too long for a lock", shows: "goes on in a transaction that is half done"},
	{name: redelivered, at: atWrite | inTransaction, only: checksMessage, phase: history.Request, steps: outliveDelivery,
		needsClock: true, words: "is slow here, until a second worker has the same message",
		shows: "looks whether it is done, without a lock"},
	{name: lostReply, at: atCall | atPeer, phase: history.Reply, steps: sever,
		words: "never gets the reply", shows: "retries with a new key"},
	{name: lostReply, at: atWrite, phase: history.Reply, steps: sever,
		words: "loses its connection, and does not hear that this is saved", shows: "saves it again"},
	{name: killed, at: atWrite | atRoutine, phase: history.Reply, steps: kill(0), window: isBeforeCall,
		words: "is killed before it hears that this is saved", shows: "nothing picks the job up"},
	{name: killed, at: atWrite, only: followsUnheldWrite, phase: history.Request, steps: kill(0),
		words: "is killed before this is saved", shows: "marks it as sent in SQLite, and then sends it"},
	{name: overlap, at: atCall | atPeer | atWrite | inTransaction, only: mayOverlap, phase: history.Request, steps: sendNext,
		test: judge.Overlap, words: "is slow here, and gets the next request", shows: "a webhook and the buyer's return both make the order"},
	{name: race, at: atCall | atPeer | atWrite | inTransaction, only: mayRace, prefers: isCommit, phase: history.Request,
		steps: raceSecondJob,
		test:  judge.Race, words: "is slow here, and another job is done meanwhile", shows: "reads a balance, then writes it"},
	{name: race, at: atWrite, only: mayRaceAfterTaking, phase: history.Reply, steps: raceSecondJob,
		test: judge.Race, words: "has just taken its job when another one comes", shows: "works on more than it has taken"},
	{name: doubleClick, at: atCall | atPeer | atWrite | inTransaction, only: mayBeClickedTwice, phase: history.Request,
		steps: resend, words: "is slow here, and gets the same request again", shows: "checks, then acts, without a lock"},
	{name: secondWorker, at: atCall | atPeer, only: allowsSecond, phase: history.Request, steps: overtake,
		words: "is slow here, and a second worker starts", shows: "both take the job"},
	{name: rateLimit, at: atCall, only: speaksHTTP, phase: history.Request, steps: fail(http.StatusTooManyRequests),
		told: true, words: "gets 429 with Retry-After", shows: "gives up at once"},
	{name: killedAfterReply, at: atWrite, only: mayFollowReply, phase: history.Request, steps: kill(0), window: isAfterSuccess,
		words: "is killed before this is saved, perhaps after it has replied", shows: `says "accepted", and saves later`},
	{name: killed, at: atCall | atPeer, only: differsFromKillBefore, phase: history.Request, steps: kill(0),
		words: "is killed before this arrives", shows: "a queue in memory"},
	{name: silence, at: atCall | atPeer | atRead, phase: history.Reply, steps: blackhole, needsClock: true,
		words: "waits for a reply that never comes", shows: "has no timeout, and hangs"},
	{name: deadlock, at: atWrite | inTransaction, only: mayDeadlock, phase: history.Request, steps: failWithDeadlock,
		told: true, words: "is told that this is a deadlock", shows: "repeats the whole job, with its calls"},
	{name: errorAfter, at: atCall | atPeer, only: speaksHTTP, phase: history.Reply, steps: fail(http.StatusGatewayTimeout),
		words: "gets 504, although the call is done", shows: `takes "unknown" for "failed"`},
	{name: slowCallee, at: atCall | atWrite, only: isCalled, phase: history.Request, steps: outliveCaller, needsClock: true,
		words: "is so slow here that its caller stops waiting", shows: "the repeat overtakes the first call"},
	{name: errorAfter, at: atCall, only: keepsErrors, phase: history.Reply, steps: fail(http.StatusInternalServerError),
		test: judge.KeptError, words: "gets 500, although the call is done, and again for the same key",
		shows: "marks it failed, or takes a new key"},
	{name: frozen, at: atCall | atWrite, only: mayFreeze, phase: history.Reply, steps: freeze, needsClock: true,
		words: "is frozen here until its lease has expired", shows: "goes on with a job that is no longer its own"},
	{name: slow, at: atCall | atPeer | atRead, only: followsClaim, phase: history.Reply, steps: outliveLease, needsClock: true,
		words: "waits so long for the reply that its lease expires", shows: "both workers do the job"},
	{name: lostThenDown, at: atCall, phase: history.Reply, steps: severInOutage, needsClock: true,
		words: "never gets the reply, and the service is down for minutes", shows: "marks it failed, although it happened"},
	{name: unavailable, at: atCall | atPeer | atRead, only: takesErrors, phase: history.Request, steps: refuse,
		words: "gets 503, or 451 for a mail", shows: "ignores the error"},
	{name: secondWorker, at: atWrite | atRoutine | inTransaction, only: allowsSecond, phase: history.Request,
		steps: overtake, words: "is slow here, and a second worker starts", shows: "a claim that both can win"},
	{name: deployment, at: atCall, only: keepsRunning, phase: history.Request, steps: terminate, needsClock: true,
		words: "gets SIGTERM, and SIGKILL 30 s later", shows: "each deployment loses or repeats a job"},
	{name: storeDown, at: atWrite, phase: history.Request, steps: severInOutage, needsClock: true,
		words: "finds the store down for minutes", shows: "drops the job, or never connects again"},
	{name: readOnly, at: atWrite | inTransaction, only: mayBeReadOnly, phase: history.Request, steps: failReadOnly,
		needsClock: true, words: "finds the store read-only for minutes", shows: "calls at each attempt, and saves none"},
	{name: cutOff, at: atCall | atPeer, phase: history.Request, steps: sever,
		words: "loses its connection before this arrives", shows: "never repeats the call"},
	{name: cutOff, at: atWrite, phase: history.Request, steps: sever,
		words: "loses its connection before this is saved", shows: "takes it for saved"},
	{name: lateCommit, at: atJob, steps: commitLate,
		test: judge.Race, words: "gets two jobs that commit in reverse order", shows: "remembers the highest id"},
}

// noFault is the run with two jobs, which may have a finding by itself.
var noFault = planned{fault: fault{
	at: atJob, test: judge.TwoJobs, words: "gets two jobs", steps: func(s *script, _ point) { s.openTwo() },
}}

// oneJob is the baseline. It takes the place of noFault if there is no second job that differs.
var oneJob = planned{fault: fault{
	at: atJob, test: judge.Alone, words: "gets one job", steps: func(s *script, _ point) { s.open(1) },
}}

func (f fault) beginsAt(p point) bool {
	return f.window != nil && f.window(p) || f.prefers != nil && f.prefers(p)
}

// Kinds returns the names of the kinds of faults, the most harmful first.
func Kinds() (names []string) {
	for _, f := range faults {
		if !slices.Contains(names, f.name) {
			names = append(names, f.name)
		}
	}
	return names
}

// Table returns all faults as a table in Markdown.
func Table() string {
	table := "| kind | at | the program … | the usual bug |\n|---|---|---|---|\n"
	for _, f := range faults {
		table += fmt.Sprintf("| `%s` | %s | %s | %s |\n", f.name, f.at, f.words, f.shows)
	}
	return table
}

// checkKinds returns an error for a name in Only or Skip that no fault has.
func (o Options) checkKinds() error {
	for _, name := range slices.Concat(o.Only, o.Skip) {
		if !slices.Contains(Kinds(), name) {
			return needsInputf("%s", yaml.Unknown("kind of fault", name, Kinds()))
		}
	}
	return nil
}

// Where faults apply.

func speaksHTTP(_ *trial, p point) bool { return p.To != scenario.MailName && !p.Opaque }

// takesErrors leaves out gRPC between the user's programs. There, a connection that breaks gives the error UNAVAILABLE.
func takesErrors(_ *trial, p point) bool { return !p.Opaque }

func keepsErrors(t *trial, p point) bool {
	call, _ := t.system.loaded().Call(p.event)
	return p.Call != nil && p.Call.Key != "" && call.Key != nil && call.Key.KeepsErrors
}

func isCalled(_ *trial, p point) bool { return p.isCalled() }

// allowsSecond leaves out the writes of a request, which a second server never gets. Where each run is a job, a second
// worker is compared with two runs.
func allowsSecond(t *trial, p point) bool {
	return (!t.job.once || t.ranTwoJobs()) && (!p.inRequest || p.isCall())
}

// differsFromKillBefore leaves out a kill that leaves the same as one at the reply to the change before it.
func differsFromKillBefore(t *trial, p point) bool {
	return !p.afterChange || p.request != nil ||
		slices.ContainsFunc(t.clean().Effects, func(e history.Effect) bool { return e.Kind == history.FileEffect })
}

// followsUnheldWrite selects a write after one at whose reply no kill can come.
func followsUnheldWrite(t *trial, p point) bool { return p.afterObserved && !mayFollowReply(t, p) }

// checksMessage selects a write that follows the receipt of a message, and then a read.
func checksMessage(t *trial, p point) bool {
	return p.received && p.afterRead && p.Handling == "" && isClaim(t, p)
}

func isClaim(t *trial, p point) bool {
	return p.sequel != "" && !p.inRequest && !p.isCalled() && !t.job.once
}

// mayFreeze selects the claims, or the calls after one that can't be held.
func mayFreeze(t *trial, p point) bool {
	return p.place == atWrite && isClaim(t, p) || p.place == atCall && p.afterObserved && followsClaim(t, p)
}

func followsClaim(t *trial, p point) bool { return p.claimed && isClaim(t, p) }

func exitsByItself(t *trial, p point) bool {
	return slices.ContainsFunc(t.clean().Workers, func(w history.Worker) bool {
		return w.WorkerID == p.WorkerID && w.Succeeded()
	})
}

func keepsRunning(t *trial, p point) bool { return !exitsByItself(t, p) }

func isLastWrite(_ *trial, p point) bool { return p.lastWrite && p.store != nil }

func mayBeReadOnly(t *trial, p point) bool { return isLastWrite(t, p) && p.store.ReadOnly != "" }

func isAcknowledgement(_ *trial, p point) bool { return p.Handling == history.Acknowledges }

func mayDeadlock(t *trial, p point) bool { return isLastWrite(t, p) && p.store.Deadlock != "" }

func mayTimeOut(t *trial, p point) bool { return isLastWrite(t, p) && p.store.LockTimeout != "" }

// mayBeStale reports whether the worker may go on with something that a rival has made untrue: it has just read, or is
// about to commit. Any statement of a transaction may read, and none sees what another has not committed.
func (p point) mayBeStale() bool { return p.afterRead || isCommit(p) }

func isCommit(p point) bool { return p.Has(history.CommitName) }

// hasRival does not ask whether a second job that differs has effects: it may be refused, as for the last seat.
func (t *trial) hasRival() bool {
	return t.job.isAdded() && (t.hasTwoJobs() || t.ranTwoJobs() && t.job.isMarked())
}

func mayRace(t *trial, p point) bool { return p.mayBeStale() && t.hasRival() }

func mayRaceAfterTaking(t *trial, p point) bool { return p.takesJob && t.hasRival() }

func commitsAfterPush(_ *trial, p point) bool { return p.straddles }

// leavesHalf leaves out a kill that rolls back the job's rows, unless a call may be made without them.
func leavesHalf(t *trial, p point) bool { return !p.straddles || t.clean().Any(isServiceChange) }

// hasTwoJobs reports whether two jobs leave more than one does, or change the same records more often.
func (t *trial) hasTwoJobs() bool {
	count := func(h history.History) int { // each job has its own messages, even if it is the same again
		return len(slices.DeleteFunc(slices.Clone(h.Effects), func(e history.Effect) bool { return e.Kind == history.MessageEffect }))
	}
	return t.ranTwoJobs() && count(t.baseline.Two) > count(t.clean())
}

// jobPoint returns the point atJob, if two jobs can be added in transactions, and leave more than one. Its nth is the
// COMMIT with which the --job command adds the job: its last one.
func (t *trial) jobPoint() (p point, ok bool) {
	p = point{Operation: &history.Operation{WorkerID: history.WorkerID{Worker: nameOf(t.job.workers[0])}}, place: atJob}
	p.origin = p.Worker
	for _, op := range t.clean().Operations {
		if op.Worker == jobProgram && op.Has(history.CommitName) && isChange(op) {
			p.nth++
		}
	}
	target, _ := t.system.loaded().StoreOf(text(t.job.database)) // a file has one writer at a time
	inTransactions := t.job.command == "" && t.job.sql[0] != "" && !target.Kind.Embedded ||
		p.nth > 0 && t.job.sql[0] == "" && !t.job.requests
	return p, inTransactions && t.ranTwoJobs() && len(judge.Records(t.baseline.Two)) > len(judge.Records(t.clean()))
}

// planned is a fault at one point.
type planned struct {
	fault
	point
	turn int // how many faults of its entry in the list come before it
	rank int // how many faults of any kind do, also in other shards
	// hasTwin is true for a call whose method and path another service gets too.
	hasTwin bool
}

// write adds the fault's steps to a script, with its breakpoint at a phase.
func (p planned) write(s *script, phase string) {
	if s.twoAtOnce = p.name == race && s.job.takesOneAtATime; p.phase != "" {
		s.holdAt(p.point, phase)
	}
	p.steps(s, p.point)
}

// String returns a text such as "worker, at POST /charges: is killed before the reply arrives".
func (p planned) String() string { return p.where() + ": " + p.words }

// key is the same for a fault in each try.
func (p planned) key() string { return fmt.Sprintln(p.name, p.where(), p.words) }

func (p planned) where() string {
	where := p.event
	switch {
	case p.at == atJob || p.at == atQueue:
		return "the worker"
	case p.place == atRequest:
		return fmt.Sprintf("%s, at request %d (%s)", p.To, p.Sending, p.Label())
	case p.Kind == history.PeerCall:
		where = labelOf(p.Operation) + " of " + p.To
	case p.Kind == history.ServiceCall && p.hasTwin:
		where = p.Label() + " of " + p.To
	case p.Kind == history.ServiceCall:
		where = p.Label()
	}
	if p.nth > 1 {
		where += fmt.Sprintf(" (occurrence %d)", p.nth)
	}
	return fmt.Sprintf("%s, at %s", p.Worker, where)
}

// applicable returns each fault at each point where it applies, in the order of inTurn. The kinds begin at different
// points, so the first faults differ as much as they can.
func (t *trial) applicable() (all []planned) {
	points := slices.Concat(t.points, t.requestPoints(), t.senderPoints(), t.queuePoints())
	// A sender that queues its job before the commit has the fault senderSlow instead.
	if p, ok := t.jobPoint(); ok && !slices.ContainsFunc(points, func(p point) bool { return p.straddles }) {
		points = append(points, p)
	}
	slices.SortStableFunc(points, func(a, b point) int { return cmp.Compare(a.dullness, b.dullness) })
	turns := map[place]int{}
	for _, f := range faults {
		own := slices.DeleteFunc(slices.Clone(points), func(p point) bool {
			return f.at&p.place == 0 || p.Observed || f.only != nil && !f.only(t, p)
		})
		if len(own) == 0 {
			continue
		}
		best := len(slices.DeleteFunc(slices.Clone(own), func(p point) bool { return p.dullness > own[0].dullness }))
		first := turns[own[0].place] % best
		if at := slices.IndexFunc(own[:best], f.beginsAt); at >= 0 {
			first = at
		}
		turns[own[0].place]++
		for i, p := range slices.Concat(own[first:best], own[:first], own[best:]) {
			all = append(all, planned{fault: f, point: p, turn: i, hasTwin: slices.ContainsFunc(points, func(other point) bool {
				return other.Kind == history.ServiceCall && other.To != p.To && other.Label() == p.Label()
			})})
		}
	}
	return inTurn(all)
}

// plan chooses the faults, the most harmful first.
func (t *trial) plan() []planned {
	all := t.inShard(t.applicable())
	leaveOut := func(why string, unwanted func(planned) bool) {
		if left := slices.DeleteFunc(slices.Clone(all), func(p planned) bool { return !unwanted(p) }); len(left) > 0 {
			t.NotTested = append(t.NotTested, Faults(len(left))+" "+why+": "+countKinds(left))
			all = slices.DeleteFunc(all, unwanted)
		}
	}
	leaveOut("that --only or --skip leave out", func(p planned) bool { return t.leavesOut(p.name) })
	leaveOut("that need the virtual clock", func(p planned) bool { return p.needsClock && t.date.IsZero() })
	say := t.say
	if t.isRepeat {
		say = func(string, ...any) {}
	}
	if count := failedFirst(all, t.failedBefore); count > 0 {
		say("beginning with the %s that did harm last time", Faults(count))
	}
	if limit := t.MaxFaults; limit > 0 && limit < len(all) {
		say("trying %d of %d faults, the most harmful ones (--max-faults 0 tries all)", limit, len(all))
		t.NotTested = append(t.NotTested,
			fmt.Sprintf("%d less harmful faults (--max-faults 0): %s", len(all)-limit, countKinds(all[limit:])))
		all, t.BeyondLimit = all[:limit], len(all)-limit
	} else {
		say("trying %s, such as crashes and lost replies", Faults(len(all)))
	}
	if t.ListFaults {
		for _, each := range all {
			say("  %s [%s]", each, each.name)
		}
	}
	return all
}

func (o Options) leavesOut(kind string) bool {
	return slices.Contains(o.Skip, kind) || len(o.Only) > 0 && !slices.Contains(o.Only, kind)
}

// countKinds returns a text such as "2 killed, 1 race".
func countKinds(all []planned) string {
	var parts []string
	for _, name := range Kinds() {
		if count := len(slices.DeleteFunc(slices.Clone(all), func(p planned) bool { return p.name != name })); count > 0 {
			parts = append(parts, fmt.Sprint(count, " ", name))
		}
	}
	return strings.Join(parts, ", ")
}
