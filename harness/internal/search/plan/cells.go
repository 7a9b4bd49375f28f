package plan

import (
	"net/http"
	"slices"

	"lostreply/harness/internal/faultkind"
	"lostreply/harness/internal/items"
	"lostreply/harness/internal/runner/step"
)

// This file defines the fault table as a product. A cell is an operation, a moment, a harm, a duration and a rival. Each is a
// fault, unless exclusions has a reason. faults.go only names the cells.

// operations has the kinds of points on the first axis.
const (
	calls      = atCall | atBatch | atPeer | atRead
	statements = atWrite | inTransaction | atStoreRead
	operations = calls | statements
)

// moment says whether the server has acted on the operation.
type moment int

const (
	before moment = iota
	after
	middle // of a streamed reply
)

// harm is what happens to the operation.
type harm int

const (
	kills harm = iota
	terminates
	resets
	fails // with the plain error of its server, such as HTTP 503
	throttles
	timesOutAtGateway
	garbles
	deadlocks
	timesOutAtLock
	refusesWrites
	silences
	delays
	pauses
	evicts
	harms // their number
)

// duration is once, or lasting: for scenario.Search.Lasting, or until a lease has expired if there is a rival.
type duration bool

const once, lasting duration = false, true

// rival is what runs meanwhile.
type rival int

const (
	alone rival = iota
	sameRequest
	sameWebhook
	secondSide
	runningInstance
	startingInstance
	rivals // their number
)

type cell struct {
	at PointKind
	moment
	harm
	duration
	rival
}

// cells is a set of cells, such as those with one value on an axis.
type cells interface{ include(cell) bool }

type (
	allOf []cells // in each of the sets
	oneOf []cells
	not   []cells // in none of the sets
)

func (k PointKind) include(c cell) bool { return c.at&k != 0 }
func (m moment) include(c cell) bool    { return c.moment == m }
func (h harm) include(c cell) bool      { return c.harm == h }
func (d duration) include(c cell) bool  { return c.duration == d }
func (r rival) include(c cell) bool     { return c.rival == r }
func (sets allOf) include(c cell) bool {
	return !slices.ContainsFunc(sets, func(s cells) bool { return !s.include(c) })
}
func (sets oneOf) include(c cell) bool {
	return slices.ContainsFunc(sets, func(s cells) bool { return s.include(c) })
}
func (sets not) include(c cell) bool { return !oneOf(sets).include(c) }

func (c cell) is(sets ...cells) bool { return allOf(sets).include(c) }

var (
	holding       = oneOf{delays, pauses, evicts}
	serviceErrors = oneOf{throttles, timesOutAtGateway, garbles}
	storeErrors   = oneOf{deadlocks, timesOutAtLock, refusesWrites}
)

// exclusions has the cells that are no faults. The first line that includes a cell decides, and one without a reason keeps it.
var exclusions = []struct {
	cells  allOf
	reason string
}{
	// What can't happen.
	{allOf{statements, serviceErrors}, "a store has no such error"},
	{allOf{calls, storeErrors}, "a service has no such error"},
	{allOf{atPeer, oneOf{throttles, garbles, allOf{lasting, alone}}}, "the user's own program answers, and gets its own faults"},
	{allOf{oneOf{allOf{atStoreRead, storeErrors}, allOf{atWrite, timesOutAtLock}}}, "the statement takes no such lock"},
	{allOf{not{before}, oneOf{storeErrors, fails, throttles}}, "a server sends that error before it acts"},
	{allOf{not{after}, timesOutAtGateway}, "before the server has acted, it is a plain error"},
	{allOf{before, garbles}, "no program can tell a success that has not happened from one that has"},
	{allOf{middle, statements | atPeer}, "only a service streams its reply"},
	{allOf{refusesWrites, once}, "a failover takes time"},
	{allOf{oneOf{deadlocks, timesOutAtLock}, lasting}, "refused writes stand for each error of a statement that lasts"},
	{allOf{oneOf{kills, terminates, evicts}, lasting}, "it takes no time; poison-job repeats a crash"},
	{allOf{statements, silences}, "TCP ends the silence of a store with a reset"},

	// What another cell has.
	{allOf{middle, oneOf{kills, resets, silences, garbles}, once, alone}, ""},
	{allOf{middle}, "it is like that after the reply"},
	{allOf{not{alone, holding}}, "that is two faults: a rival meets the recovery from the first"},
	{allOf{pauses, not{allOf{lasting, startingInstance}}}, "a pause is a delay, until another instance has taken the job"},
	{allOf{before, delays, once, secondSide}, ""},
	{allOf{atBatch, not{fails, allOf{after, oneOf{kills, garbles}, once}}}, "the first call of the loop has it"},
	{allOf{atWrite | inTransaction, fails}, "a reset or a deadlock is the error of a write"},
	{allOf{inTransaction, oneOf{after, kills, terminates, resets}}, "it rolls back, as before the commit"},
	{allOf{atStoreRead, before, oneOf{allOf{fails, once}, allOf{resets, lasting}, evicts}, alone}, ""},
	{allOf{atStoreRead}, "a read changes nothing, so its error or the fault at the next change has it"},
	{allOf{atRead, oneOf{kills, timesOutAtGateway, pauses, evicts}}, "a read changes nothing, so the next change has it"},
	{allOf{atRead, after, resets}, "a read changes nothing, so the reset before it has it"},
	{allOf{atRead, before, silences, once}, "a read changes nothing, so the silence after it has it"},
	{allOf{atRead, delays, oneOf{once, before}}, "a read changes nothing, so the delay of the next change has it"},
	{allOf{not{atCall}, before, terminates}, "it is like that after the previous operation"},
	{allOf{anyCall | atWrite, after, pauses}, ""},
	{allOf{atWrite, after, oneOf{delays, evicts}, once, alone}, ""},
	{allOf{calls, after, delays, lasting, startingInstance}, ""},
	{allOf{after, holding}, "it is like that before the next operation"},
	{allOf{evicts, startingInstance}, "an instance that runs already takes the lost lock sooner"},
	{allOf{not{atCall}, delays, lasting, alone}, "a slow store holds up all alike; for a lock, the duplicate has it"},
	{allOf{delays, lasting, oneOf{sameWebhook, secondSide, runningInstance}}, "a duplicate or a new instance meets the expired lock"},
	{allOf{atPeer, delays, lasting, startingInstance}, "the reply that outlasts the lease has it"},

	// What no correct program survives.
	{allOf{calls, after, not{holding}, lasting}, "each attempt would succeed unseen, which no bound on repeats allows"},
}

// whyNone says why a cell is no fault, or returns "".
func (c cell) whyNone() string {
	for _, each := range exclusions {
		if c.is(each.cells) {
			return each.reason
		}
	}
	return ""
}

// quickCells are those of --quick: what loses the outcome of an operation, its plain error, and each rival.
var quickCells = oneOf{
	allOf{not{before}, oneOf{kills, resets, silences, middle}, once},
	allOf{before, oneOf{allOf{calls, fails}, allOf{atWrite, resets}}},
	allOf{calls, after, pauses},
	allOf{not{atStoreRead}, delays, once, oneOf{sameRequest, sameWebhook, secondSide}},
	// Each further instance costs a start, and most races show at a call or a commit.
	allOf{delays, once, oneOf{allOf{anyCall, runningInstance}, allOf{anyCall | atWrite, startingInstance}}},
}

const tooMany = http.StatusTooManyRequests

// effects has what each harm does once, and while it lasts.
var effects = [harms]struct {
	kind  string
	needs predicate
	end   action
	lasts step.Outage
}{
	kills:             {kind: faultkind.Crash, end: killed},
	terminates:        {kind: faultkind.SIGTERM, needs: keepsRunning, end: terminated},
	resets:            {kind: faultkind.LostReply, end: severed, lasts: step.Outage{Unreachable: true}},
	fails:             {kind: faultkind.ServiceError, needs: takesErrors, end: action{write: refuse}},
	throttles:         {faultkind.ServiceError, speaksHTTP, fail(tooMany), step.Outage{Status: tooMany}},
	timesOutAtGateway: {kind: faultkind.LostReply, needs: speaksHTTP, end: fail(http.StatusGatewayTimeout)},
	garbles:           {kind: faultkind.MalformedReply, end: fail(http.StatusOK)},
	deadlocks:         {kind: faultkind.StoreError, needs: mayDeadlock, end: deadlocked},
	timesOutAtLock:    {kind: faultkind.StoreError, needs: mayTimeOut, end: action{write: failWithLockTimeout}},
	refusesWrites:     {needs: mayBeReadOnly, end: writeIsRefused, lasts: step.Outage{ReadOnly: true}},
	silences:          {kind: faultkind.NoReply, end: blackholed, lasts: step.Outage{Silent: true}},
	delays:            {kind: faultkind.Delay, end: released},
	pauses:            {kind: faultkind.Pause, end: released},
	evicts:            {kind: faultkind.RedisDataLoss, needs: followsRedis, end: released},
}

// rivalries has what each rival does during a hold.
var rivalries = [rivals]struct {
	kind   string
	needs  predicate
	adjust func(*Plan, Point) Point
	runs   action
}{
	sameRequest:      {faultkind.ConcurrentDuplicate, isInRequest, nil, duplicateRequest},
	sameWebhook:      {faultkind.ConcurrentDuplicate, isInWebhook, nil, duplicateWebhook},
	secondSide:       {faultkind.Race, isOfFirstSide, waitsForOtherSide, otherSideRuns},
	runningInstance:  {faultkind.SecondWorker, isInBackground, nil, runningWorker},
	startingInstance: {faultkind.SecondWorker, allowsSecond, nil, secondWorker},
}

// fault returns the row for those cells of c that are faults. c.at may have several kinds of points.
func (c cell) fault() Fault {
	effect := effects[c.harm]
	f := Fault{cell: c, Kind: effect.kind, Phase: reply, inStream: c.is(middle), needs: effect.needs, end: effect.end}
	for _, one := range items.Filter(c.split(), func(one cell) bool { return one.whyNone() == "" }) {
		f.At |= one.at
		if one.is(quickCells) {
			f.QuickAt |= one.at
		}
	}
	if c.is(before) {
		f.Phase = request
	}
	switch {
	case c.is(calls, not{delays}, lasting, alone):
		f.Kind = faultkind.CallOutage
		f.needs = both(f.needs, isServiceCall)
		f.meanwhile = []action{failCall(effect.lasts)}
	case c.is(not{delays}, lasting, alone):
		f.Kind = faultkind.StoreOutage
		f.meanwhile = []action{beginOutage(step.Outage{ReadOnly: effect.lasts.ReadOnly})}
	case c.is(before, resets):
		f.Kind = faultkind.ConnectionReset
	case c.is(middle, oneOf{resets, garbles}):
		f.meanwhile = []action{eventsArrive}
	case c.is(calls, not{before}, kills):
		f.end = killedForLong
	case c.is(evicts):
		f.meanwhile = []action{keysVanish}
	}
	if rivalry := rivalries[c.rival]; c.is(once, not{alone}) { // what outlasts a lease has its own steps: see faults.go
		f.needs = both(f.needs, rivalry.needs)
		f.adjust = rivalry.adjust
		f.meanwhile = append(f.meanwhile, rivalry.runs)
		if c.is(delays) {
			f.Kind = rivalry.kind
		}
	}
	return f
}

// split returns a cell for each kind of point of c.
func (c cell) split() (each []cell) {
	for kind := PointKind(1); kind <= c.at; kind <<= 1 {
		if c.is(kind) {
			each = append(each, cell{kind, c.moment, c.harm, c.duration, c.rival})
		}
	}
	return each
}
