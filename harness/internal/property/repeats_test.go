package property

import (
	"math"
	"testing"

	"lostreply/harness/history"
	"lostreply/harness/internal/faultkind"
	"lostreply/harness/internal/historytest"
)

func TestRepeatsAfter(t *testing.T) {
	type (
		builder = historytest.Builder
		worker  = historytest.Worker
	)
	send := func(w *worker) *history.Operation { return w.Call("mail.send", "", nil) }
	save := func(w *worker) *history.Operation { return w.Update("jobs", 1, historytest.Fields{"status": "done"}) }
	for _, c := range []struct {
		name, kind string
		run        func(*builder, *worker)
		want       float64
	}{
		{"the call's reply is lost", faultkind.LostReply, func(b *builder, w *worker) { b.Inject("sever", send(w)) }, 1},
		{"so is that of a language model", faultkind.LostReply, func(b *builder, w *worker) {
			b.Inject("sever", send(w)).Access = history.Reads
		}, 1},
		{"the write after the call fails", faultkind.ConnectionReset, func(b *builder, w *worker) {
			send(w)
			b.Inject("sever", save(w))
		}, 1},
		{"the reply to a write before the call is lost", faultkind.LostReply, func(b *builder, w *worker) {
			b.Inject("sever", save(w))
			send(w)
		}, 0},
		{"a crash before the call", faultkind.Crash, func(b *builder, w *worker) {
			w.Kill(save(w))
			send(b.Start("worker"))
		}, 0},
		{"a fault in one thread ends another after its call", faultkind.ConnectionReset, func(b *builder, w *worker) {
			b.Inject("sever", save(w))
			send(w)
			w.Exit(1)
		}, 1},
		{"a read before the call is slow", faultkind.SlowJob, func(b *builder, w *worker) {
			read := w.Get("metrics.summary", "{}")
			send(b.StartAs("worker-2", "worker"))
			b.StepAt("release", read.At(history.Reply))
			send(w)
			w.End("signal KILL") // at the horizon
		}, 0},
		{"a pause between the lease's check and the call", faultkind.Pause, func(b *builder, w *worker) {
			b.StepAt("release", save(w).At(history.Reply))
			send(w)
		}, 1},
		{"a second worker", faultkind.SecondWorker, func(b *builder, w *worker) { b.StepAt("release", send(w).At(history.Reply)) }, 0},
		{"a call times out while it is held", faultkind.SecondWorker, func(b *builder, w *worker) {
			b.StepAt("release", send(w).At(history.Request)).GivenUp = true
		}, 1},
		{"an outage", faultkind.StoreOutage, func(b *builder, w *worker) { b.Inject("sever", save(w)) }, math.Inf(1)},
	} {
		b := historytest.New()
		b.Seed("jobs", 1, historytest.Fields{"status": "new"})
		c.run(b, b.Start("worker"))
		if got := repeatsAfter(c.kind, b.History()); got != c.want {
			t.Errorf("%s: got %v repeats, want %v", c.name, got, c.want)
		}
	}
}
