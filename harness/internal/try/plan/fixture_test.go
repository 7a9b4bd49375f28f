package plan

import (
	"cmp"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"lostreply/harness/history"
	"lostreply/harness/internal/historytest"
	"lostreply/harness/internal/oracle"
	"lostreply/harness/internal/oracle/compare"
	"lostreply/harness/internal/planner"
	"lostreply/harness/internal/runner/step"
	"lostreply/harness/internal/store/all"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// sample describes a job by what its single worker, w, does. Each field lists operations, separated by "; ":
//
//	select T, insert T, update T   SQL on table T; with a trailing "?", the statement matches no row
//	begin, commit, lock T          transaction control, and SELECT FOR UPDATE
//	call S.C, get S.C              a service call with a side effect, and a read-only one
//	push, setnx                    Redis: enqueue a task, take a lock for one minute
//	receive, ack                   consume a Kafka message
//	POST /path, webhook TYPE       a client request or a webhook arrives
//	respond                        the response to that request or webhook
//	purchase [CALL], subscribe     the buyer pays on a payment page, by default Stripe's
//	sleep                          an hour passes
type sample struct {
	name   string         // of the job; optional
	after  *Plan          // the job's predecessor; optional
	idle   string         // the worker's operations in a run without a job
	sender string         // the operations of a --job command that runs before the worker starts
	roles  *compare.Roles // declared by the user; optional
	work   string         // the worker's operations for one job
}

// plan records the sample's fault-free runs and plans its faults.
func (s sample) plan() *Plan {
	hasClient, definition := strings.Contains(s.work, "POST"), scenario.Job{SQL: "insert into orders values (${n})"}
	if hasClient || s.sender != "" {
		definition = scenario.Job{Command: text("./submit ${n}")}
	}
	definition.Database = text(MainDatabase)
	job := NewJob(cmp.Or(s.name, Unnamed), definition, []string{"w"})
	job.Requests = hasClient
	if s.after != nil {
		job.After = []Job{s.after.Job.Named()}
	}

	var e oracle.CalibrationData
	e.Start, e.Restart = s.record(job), s.record(job)
	e.Baseline, e.Later, e.Two = s.record(job, 1), s.record(job, 1), s.record(job, 1, 2)
	e.Known.Charging = []string{"stripe.pay", "stripe.buy"}
	if s.roles != nil {
		e.Known.Declared = *s.roles
	}

	system := &scenario.System{}
	yaml.Set(&system.Databases, MainDatabase, scenario.Database{})
	if strings.Contains(s.work, "purchase") {
		yaml.Set(&system.Services, "stripe", scenario.BuiltIn("stripe"))
		yaml.Set(&system.Services, "mollie", scenario.BuiltIn("mollie"))
	}
	for _, kind := range all.Kinds {
		if kind.Key == "redis" || kind.Key == "kafka" {
			system.AddServer(kind.Key)
		}
	}
	return New(job, func() *scenario.System { return system }, e)
}

// record returns a fault-free run with the given job numbers. It has the steps that a real run would have.
func (s sample) record(job Job, numbers ...int) history.History {
	r, script := &recorder{Builder: historytest.New()}, NewScript(job)
	script.Open(numbers...)
	var worker *historytest.Worker
	for _, each := range script.Steps {
		switch start := step.StartOf(each.Action); {
		case each.Kind == history.MarkStep:
			r.Mark(prepared)
		case start == nil:
			r.Step(each.Kind, "")
		case planner.NameOf(start) == "w":
			worker = r.Start("w")
		default:
			r.client = r.StartAs(planner.NameOf(start), start.Program.Value)
			r.run(r.client, s.sender, 1)
		}
	}
	r.Step("settle", "")
	if len(numbers) == 0 {
		r.run(worker, s.idle, 0)
	}
	for _, n := range numbers {
		r.run(worker, s.work, n)
	}
	return r.History()
}

// recorder translates the notation of [sample] into a history.
type recorder struct {
	*historytest.Builder
	client   *historytest.Worker
	pending  *history.Operation // the request or webhook that is being handled
	lastCall int                // the operation that causes the next webhook
	rows     int
}

func (r *recorder) run(w *historytest.Worker, operations string, job int) {
	if operations == "" {
		return
	}
	customer := historytest.Fields{"customer": fmt.Sprint("cus_", job)}
	for each := range strings.SplitSeq(operations, "; ") {
		switch verb, object, _ := strings.Cut(each, " "); verb {
		case "call":
			r.lastCall = w.Call(object, "", customer).ID
		case "get":
			w.Get(object, "{}")
		case "POST":
			r.pending = r.client.Request("w", each)
			r.pending.Sent = &history.Sent{URL: object}
		case "webhook":
			r.pending = w.Send(history.Operation{Kind: history.PeerCall, To: "w"})
			r.pending.Worker, r.pending.Webhook = "stripe", &history.Webhook{Type: object, Cause: r.lastCall}
		case "respond":
			r.Respond(r.pending, http.StatusOK, "")
		case "purchase", "subscribe":
			op := r.client.Call(cmp.Or(object, "stripe.buy"), "", customer)
			r.lastCall, op.Call.ByBuyer, op.Call.Status = op.ID, true, http.StatusSeeOther
			if verb == "subscribe" {
				op.Call.Subscription = &history.Subscription{ID: "sub_1"}
			}
		case "sleep":
			r.Wait(time.Hour)
		default:
			r.query(w, verb, object)
		}
	}
}

func (r *recorder) query(w *historytest.Worker, verb, table string) {
	if table, isEmpty := strings.CutSuffix(table, "?"); isEmpty {
		op := historytest.Statement(verb, table, verb+" "+table+" where due")
		op.Reply.Idle, op.Reply.EmptyWrite = true, op.MayChange()
		w.Do(op)
		return
	}
	r.rows++
	switch verb {
	case "select":
		w.Select(table)
	case "lock":
		w.Select(table).Access = history.Locks
	case "insert":
		w.Insert(table, r.rows, historytest.Fields{"status": "new"})
	case "update":
		r.Seed(table, r.rows, historytest.Fields{"status": "new"})
		w.Update(table, r.rows, historytest.Fields{"status": "paid"})
	case "begin":
		w.Begin()
	case "commit":
		w.Commit()
	case "push":
		op := w.Redis("rpush", "tasks", []any{"task"})
		op.PushesTo, op.Session = "tasks", 100
	case "setnx":
		w.Redis("set", "lock", "taken").LocksFor = time.Minute
	case "receive", "ack":
		op := history.Operation{Kind: history.Query, To: "kafka", Access: history.Changes, Handling: history.Receives}
		op.Verb, op.Object = verb, "orders"
		if verb == "ack" {
			op.Handling = history.Acknowledges
		}
		w.Do(op)
	default:
		panic("unknown operation " + verb)
	}
}

// eventAt returns the event of a point, such as "commit" or "commit#2", or "*" if the point is not an event.
func eventAt(p Point) string {
	if p.Nth > 1 {
		return fmt.Sprint(p.Event, "#", p.Nth)
	}
	return cmp.Or(p.Event, "*")
}

// placed returns the planned faults of one table row, in the order of their operations.
func placed(pl *Plan, id planner.FaultID) []Planned {
	faults := slices.DeleteFunc(pl.Applicable(), func(p Planned) bool { return p.FaultID != id })
	slices.SortStableFunc(faults, func(a, b Planned) int { return a.ID - b.ID })
	return faults
}

// stepsOf summarizes the steps that write adds to a script for the job. It omits the waits.
func stepsOf(job Job, write func(*Script)) (steps []string) {
	s := NewScript(job)
	write(s)
	for _, each := range s.Steps {
		var details []any
		switch a := each.Action.(type) {
		case *step.Wait:
			continue
		case *step.Start:
			details = []any{planner.NameOf(a)}
		case *step.Breakpoint:
			details = []any{a.Event.Value, a.Phase, a.Contains}
		case *step.Kill:
			details = []any{a.Worker.Value}
		case *step.Advance:
			details = []any{a.By}
		case *step.Fail:
			details = []any{cmp.Or(a.SQLState, fmt.Sprint(int(a.Status)))}
		case *step.Webhooks:
			details = []any{a.Action}
		case *step.Stripe:
			details = []any{a.Action}
		case *step.Reject:
			details = []any{a.With.Value}
		}
		steps = append(steps, strings.TrimSpace(each.Kind+" "+fmt.Sprintln(details...)))
	}
	return steps
}

// stepsOfFault summarizes the steps of a table row at its first injection point.
func stepsOfFault(t *testing.T, pl *Plan, id planner.FaultID, options planner.RunOptions) []string {
	t.Helper()
	faults := placed(pl, id)
	if len(faults) == 0 {
		t.Fatalf("%s is not planned", id)
	}
	p := faults[0]
	if at := slices.IndexFunc(faults, func(p Planned) bool { return p.likely.holdsAt(pl, p.Point) }); at >= 0 {
		p = faults[at]
	}
	p.RunOptions = options
	return stepsOf(pl.Job, func(s *Script) { p.Write(s, string(p.Phase)) })
}

func expectList(t *testing.T, got []string, want string) {
	t.Helper()
	if joined := strings.Join(got, "; "); joined != want {
		t.Errorf("\n got: %s\nwant: %s", joined, want)
	}
}
