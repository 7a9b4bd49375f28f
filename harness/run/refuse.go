package run

import (
	"fmt"

	"lostreply/harness/history"
	"lostreply/harness/scenario/yaml"
	"lostreply/harness/store/postgres/wire"
)

// Refusal says which new connections to refuse: those of Worker to Database. The refusal ends when the worker named in
// UntilWorker gets a reply to UntilEvent. An idle reply does not count.
type Refusal struct {
	At                      yaml.Position
	Worker, Database        string
	UntilWorker, UntilEvent string
}

// activeRefusal is a Refusal that has begun.
type activeRefusal struct {
	Refusal
	atProxy *wire.Refusal // all incarnations of the worker share it
}

// Refuse makes lostreply refuse new connections of a worker to a database from now on. Later incarnations of the worker
// are refused, too.
func (fx *Fixture) Refuse(step Refusal) {
	until := fx.gate.Watch(func(e history.Event) bool {
		return e.Worker == step.UntilWorker && e.Has(step.UntilEvent) && e.Phase == history.Reply && !e.Idle
	})
	active := activeRefusal{Refusal: step, atProxy: wire.NewRefusal(until)}
	fx.mutex.Lock()
	defer fx.mutex.Unlock()
	fx.refusals = append(fx.refusals, active)
	if worker := fx.current[step.Worker]; worker != nil {
		worker.dbListeners[active.Database].Refuse(active.atProxy)
	}
}

// refuseAtStart applies the worker's refusals to a listener of its new incarnation.
func (fx *Fixture) refuseAtStart(worker, database string, listener *wire.Listener) {
	fx.mutex.Lock()
	defer fx.mutex.Unlock()
	for _, active := range fx.refusals {
		if active.Worker == worker && active.Database == database {
			listener.Refuse(active.atProxy)
		}
	}
}

// ineffectiveRefusals returns a reason for each refusal that has refused no connection, or that never ended.
func (fx *Fixture) ineffectiveRefusals() []Inconclusive {
	var reasons []Inconclusive
	for _, active := range fx.refusals {
		if active.atProxy.Count() == 0 {
			reasons = append(reasons, Inconclusive{At: active.At, Reason: fmt.Sprintf("worker %s never tried to "+
				"connect to database %s during this refusal", active.Worker, active.Database)})
		} else if !active.atProxy.Ended() {
			reasons = append(reasons, Inconclusive{At: active.At, Reason: fmt.Sprintf("this refusal never ended: "+
				"no %s of worker %s followed it", active.UntilEvent, active.UntilWorker)})
		}
	}
	return reasons
}
