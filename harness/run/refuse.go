package run

import (
	"fmt"
	"sync"

	"lostreply/harness/history"
	"lostreply/harness/scenario/yaml"
)

// Refusal says which new connections to refuse: those of Worker to Database. The refusal ends when the worker named in
// UntilWorker gets a reply to UntilEvent. An idle reply does not count.
type Refusal struct {
	At                      yaml.Position
	Worker, Database        string
	UntilWorker, UntilEvent string

	until   <-chan struct{} // closed at its end
	refused bool            // it has met a connection
}

// refusals are the refusals that have begun.
type refusals struct {
	mutex sync.Mutex
	all   []*Refusal
}

// Refuse makes lostreply refuse new connections of a worker to a database from now on. Later incarnations of the worker
// are refused, too.
func (fx *Fixture) Refuse(refusal Refusal) {
	refusal.until = fx.gate.Watch(func(e history.Event) bool {
		return e.Worker == refusal.UntilWorker && e.Has(refusal.UntilEvent) && e.Phase == history.Reply && !e.Idle
	})
	fx.refusals.mutex.Lock()
	defer fx.refusals.mutex.Unlock()
	fx.refusals.all = append(fx.refusals.all, &refusal)
}

// refuses reports whether a new connection of a worker to a database is refused now.
func (r *refusals) refuses(worker, database string) (refused bool) {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	for _, each := range r.all {
		if each.Worker == worker && each.Database == database && !isClosed(each.until) {
			each.refused, refused = true, true
		}
	}
	return refused
}

// ineffective returns a reason for each refusal that has refused no connection, or that never ended.
func (r *refusals) ineffective() (reasons []Inconclusive) {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	for _, each := range r.all {
		if !each.refused {
			reasons = append(reasons, Inconclusive{At: each.At, Reason: fmt.Sprintf("worker %s never tried to "+
				"connect to database %s during this refusal", each.Worker, each.Database)})
		} else if !isClosed(each.until) {
			reasons = append(reasons, Inconclusive{At: each.At, Reason: fmt.Sprintf("this refusal never ended: "+
				"no %s of worker %s followed it", each.UntilEvent, each.UntilWorker)})
		}
	}
	return reasons
}
