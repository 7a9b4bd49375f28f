package diagnose_test

import (
	"fmt"
	"net/http"

	"lostreply/harness/history"
	"lostreply/harness/internal/historytest"
	"lostreply/harness/internal/oracle"
	"lostreply/harness/internal/oracle/compare"
	"lostreply/harness/internal/try/diagnose"
)

const (
	payCall   = "stripe.pay"
	emailCall = "smtp.send"
)

// fixture builds the input of one diagnosis: a baseline, a run with a fault, and the anomaly to explain. The anomaly
// is stated by hand, so that these tests do not depend on the oracle's rules.
type fixture struct {
	*historytest.Builder
	worker, client *historytest.Worker
	run            diagnose.Run
	anomaly        oracle.Anomaly
	noise          noise
}

// noise is activity of the worker that has nothing to do with its mistake.
type noise struct {
	// hasColumn makes the baseline's updates of the order also store an id from a response.
	hasColumn bool
	// between runs before each operation of a worker, and uses the table "noise". With isPeriodic, it also runs without
	// a job.
	between    func(f *fixture, w *historytest.Worker)
	isPeriodic bool
}

func (f *fixture) makeNoise(w *historytest.Worker) {
	if f.noise.between != nil {
		f.noise.between(f, w)
	}
}

func addColumn(h history.History) {
	for _, e := range h.Effects {
		if row, isRow := e.After.(map[string]any); isRow && e.Object == "orders" {
			row["provider_id"] = "em_1"
		}
	}
	for _, op := range h.Operations {
		if op.Verb == "update" && op.Object == "orders" {
			op.Request.Text += ", provider_id = 'em_1'"
		}
	}
}

func newFixture(with noise) *fixture {
	f := &fixture{run: diagnose.Run{CalibrationData: &oracle.CalibrationData{}}, noise: with}
	f.run.IsResult = func(group, _ string) bool { return group != "main.noise" }
	if f.reset(); with.isPeriodic {
		f.makeNoise(f.worker)
		f.run.Restart = f.History()
		f.reset()
	}
	return f
}

// reset starts a new history with one due order and 40 items in stock.
func (f *fixture) reset() {
	f.Builder = historytest.New()
	f.Seed("orders", 1, historytest.Fields{"status": "due"})
	f.Seed("products", 1, historytest.Fields{"stock": 40})
	f.worker, f.client = f.Start("worker"), f.Start("job")
}

// baseline runs the actions, saves the history as the baseline, and starts the faulted run. point is the injection
// point: the position of a baseline operation from 1, or 0 for none.
func (f *fixture) baseline(point int, actions ...action) {
	f.do(actions...)
	f.run.Baseline = f.History()
	if work := f.run.Baseline.Where(func(op *history.Operation) bool { return op.Object != "noise" }); point > 0 {
		f.run.Point = work.Operations[point-1].ID
	}
	if f.noise.hasColumn {
		addColumn(f.run.Baseline)
	}
	f.reset()
}

func (f *fixture) diagnose() diagnose.Diagnosis {
	f.run.History = f.History()
	f.run.Anomalies = append(f.run.Anomalies, f.anomaly)
	return diagnose.Diagnose(f.run, f.anomaly)
}

// do runs actions in the worker, and returns the last operation.
func (f *fixture) do(actions ...action) *history.Operation { return f.perform(f.worker, actions) }

// doInSecondWorker runs actions in another instance of the worker's program.
func (f *fixture) doInSecondWorker(actions ...action) {
	f.perform(f.StartAs("worker-2", "worker"), actions)
}

func (f *fixture) perform(w *historytest.Worker, actions []action) (last *history.Operation) {
	for _, each := range actions {
		f.makeNoise(w)
		last = each(w)
	}
	return last
}

// crashAfter runs actions, kills the worker before it gets the last reply, and restarts it.
func (f *fixture) crashAfter(actions ...action) {
	f.worker.Kill(f.do(actions...))
	f.worker = f.Start("worker")
}

// loseReply runs actions, and resets the connection instead of delivering the last reply.
func (f *fixture) loseReply(actions ...action) { f.Inject("sever", f.do(actions...)) }

// fail injects an error into a request, which the server does not execute.
func (f *fixture) fail(request history.Operation) {
	f.makeNoise(f.worker)
	f.Inject("fail", f.worker.Send(request))
}

// pause holds the worker at an unrelated query until resume is called.
func (f *fixture) pause() (resume func()) {
	held := f.worker.Send(historytest.Statement("select", "settings", "select * from settings"))
	return func() {
		f.StepAt("release", held.At(history.Request))
		f.Reply(held)
	}
}

// interleave pauses the worker while a second worker runs the actions.
func (f *fixture) interleave(actions ...action) {
	resume := f.pause()
	f.doInSecondWorker(actions...)
	resume()
}

func (f *fixture) request() *history.Operation { return f.client.Request("worker", "POST /orders") }

// webhook begins the delivery of an event, whose type also serves as its id.
func (f *fixture) webhook(event string) *history.Operation {
	op := f.request()
	op.Sending, op.Worker, op.Webhook = 0, "Stripe", &history.Webhook{ID: event, Type: event}
	return op
}

// serve handles a request with the actions, and responds with 200.
func (f *fixture) serve(request *history.Operation, actions ...action) *history.Operation {
	f.do(actions...)
	return f.Respond(request, http.StatusOK, "")
}

func inCall(kind oracle.Kind, name string) oracle.Anomaly {
	call := historytest.ServiceCall(name)
	return oracle.Anomaly{Kind: kind, Subject: name, Table: name, Field: compare.Whole, Call: &call}
}

func inRows(kind oracle.Kind, table string) oracle.Anomaly {
	return oracle.Anomaly{Kind: kind, Subject: "main." + table, Table: table, Field: compare.Whole}
}

func inColumn(kind oracle.Kind, table, column string) oracle.Anomaly {
	anomaly := inRows(kind, table)
	anomaly.Field, anomaly.Name = column, table+"."+column
	return anomaly
}

func inStatus(kind oracle.Kind) oracle.Anomaly { return inColumn(kind, "orders", "status") }

func shaped(shape oracle.Shape, anomaly oracle.Anomaly) oracle.Anomaly {
	anomaly.Shape = shape
	return anomaly
}

// action is one operation of a worker.
type action func(*historytest.Worker) *history.Operation

var (
	begin  action = (*historytest.Worker).Begin
	commit action = (*historytest.Worker).Commit

	readOrder, readStock = read("orders"), read("products")
	markPaid, markFailed = setStatus("paid"), setStatus("failed")
	email                = call(emailCall, "")

	publish = plain(message(history.Publishes))
	receive = plain(message(history.Receives))
	ack     = plain(message(history.Acknowledges))

	chargeRequest = historytest.ServiceCall(payCall)
	updateRequest = historytest.Statement("update", "orders", "update orders set status = 'paid'")
)

func nothing(*historytest.Worker) *history.Operation { return nil }

func plain(op history.Operation) action {
	return func(w *historytest.Worker) *history.Operation { return w.Do(op) }
}

// with returns an action that also edits its operation.
func (a action) with(edit func(*history.Operation)) action {
	return func(w *historytest.Worker) *history.Operation {
		op := a(w)
		edit(op)
		return op
	}
}

func read(table string) action {
	return func(w *historytest.Worker) *history.Operation { return w.Select(table) }
}

func insert(table string, id int) action {
	return func(w *historytest.Worker) *history.Operation { return w.Insert(table, id, nil) }
}

// book inserts a row into the ledger.
func book(id int) action { return insert("ledger", id) }

// update sets a column of row 1. expression is the right-hand side of the assignment in the SQL text.
func update(table, column, expression string, value any) action {
	return func(w *historytest.Worker) *history.Operation {
		op := w.Update(table, 1, historytest.Fields{column: value})
		op.Request.Text = fmt.Sprintf("update %s set %s = %s", table, column, expression)
		return op
	}
}

func setStatus(status string) action { return update("orders", "status", "'"+status+"'", status) }

func setKey(key string, value any) action {
	return func(w *historytest.Worker) *history.Operation { return w.Redis("set", key, value) }
}

func call(name, key string) action {
	return func(w *historytest.Worker) *history.Operation { return w.Call(name, key, nil) }
}

func charge(key string) action { return call(payCall, key) }

func failedCharge(status int) action {
	return func(w *historytest.Worker) *history.Operation { return w.FailedCall(payCall, "", nil, status) }
}

func message(handling history.Handling) history.Operation {
	op := history.Operation{Kind: history.Query, To: "broker", Server: "RabbitMQ", Handling: handling, Session: 99}
	op.Verb, op.Object, op.Access = string(handling), "jobs", history.Changes
	return op
}

// either returns the first value in a positive case, and the second in its near miss.
func either[T any](positive bool, inPositive, inNearMiss T) T {
	if positive {
		return inPositive
	}
	return inNearMiss
}
