package run

import (
	"fmt"
	"slices"
	"sync"
	"time"

	"lostreply/harness/fault"
	"lostreply/harness/history"
	"lostreply/harness/scenario/yaml"
)

// MaxRefusals ends an outage early. A program that retries without a pause would stop the clock, and so its end would
// never come.
const MaxRefusals = 20

// Outage is a time in which a store or a service refuses the requests of all workers.
type Outage struct {
	At yaml.Position
	// Of is the name of the store or the service.
	Of     string
	Length time.Duration
	// Refuse is what happens to a request. If it returns nil, the request goes through.
	Refuse func(*history.Operation) func(fault.Target)
	// Down means that a store takes no new connections.
	Down bool

	end      time.Duration
	refusals int
}

// Outages are those of a run that have begun.
type Outages struct {
	fx    *Fixture
	mutex sync.Mutex
	all   []*Outage
}

// Begin begins an outage now.
func (o *Outages) Begin(outage Outage) {
	o.mutex.Lock()
	defer o.mutex.Unlock()
	outage.end = o.fx.Time.Elapsed() + outage.Length
	o.all = append(o.all, &outage)
}

// Left returns how long the last outage still lasts; 0 if none does.
func (o *Outages) Left() (left time.Duration) {
	o.mutex.Lock()
	defer o.mutex.Unlock()
	for _, each := range o.all {
		if each.refusals < MaxRefusals {
			left = max(left, each.end-o.fx.Time.Elapsed())
		}
	}
	return left
}

// shorten counts time that has passed only for the stores, because the clock is real.
func (o *Outages) shorten(by time.Duration) {
	o.mutex.Lock()
	defer o.mutex.Unlock()
	for _, each := range o.all {
		each.end -= by
	}
}

// refuses reports whether an outage of a store or a service hits something now, and counts that.
func (o *Outages) refuses(name string, hits func(*Outage) bool) bool {
	o.mutex.Lock()
	defer o.mutex.Unlock()
	for _, each := range o.all {
		if each.Of == name && each.refusals < MaxRefusals && o.fx.Time.Elapsed() < each.end && hits(each) {
			each.refusals++
			return true
		}
	}
	return false
}

// actionFor is fault.Gate.Standing.
func (o *Outages) actionFor(op *history.Operation) (action fault.Action) {
	o.refuses(op.To, func(outage *Outage) bool {
		if do := outage.Refuse(op); do != nil {
			action = fault.Action{Name: history.OutageFault, Do: do}
		}
		return action.Do != nil
	})
	return action
}

// ineffective returns a reason for each outage in which nothing was refused, unless a step has hit a request instead.
func (o *Outages) ineffective() (reasons []Inconclusive) {
	o.mutex.Lock()
	all := slices.DeleteFunc(slices.Clone(o.all), func(each *Outage) bool { return each.refusals > 0 })
	o.mutex.Unlock()
	for _, each := range all {
		if !o.fx.History().Any(func(op *history.Operation) bool { return op.To == each.Of && op.Fault != "" }) {
			reasons = append(reasons, Inconclusive{At: each.At,
				Reason: fmt.Sprintf("no worker needed %s during this outage", each.Of)})
		}
	}
	return reasons
}
