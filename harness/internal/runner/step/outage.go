package step

import (
	"cmp"
	"context"
	"net/http"
	"slices"
	"strconv"
	"time"

	"lostreply/harness/fault"
	"lostreply/harness/history"
	"lostreply/harness/internal/report"
	"lostreply/harness/internal/runner/fixture"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// Outage is the step that makes a service or a store unavailable to all workers for a while. A service responds with
// 503. A store closes its connections and refuses new ones, but keeps its data. The step does not wait, and held events
// stay held.
type Outage struct {
	At  yaml.Position `key:"-"`
	Of  yaml.Text     `key:"of,required" doc:"A service, one of its calls, a database, redis, or a broker."`
	For time.Duration `key:"for,required" min:"1" doc:"How long the outage lasts."`
	// Rejects ends the outage early after that many rejected requests, unless it is 0. Only a search sets it.
	Rejects  int
	ReadOnly bool `key:"read_only" doc:"The store refuses only writes, as after a failover."`
	// Unreachable breaks each connection to a service, instead of responding with 503. Only a search sets it.
	Unreachable bool
	// Silent keeps each call to a service open, and neither handles it nor responds. Only a search sets it.
	Silent bool
	// Status replaces 503. Only a search sets it.
	Status int

	kind *scenario.StoreKind // nil for a service
}

// Traits returns the step's properties.
func (*Outage) Traits() scenario.Traits { return 0 }

// Doc returns the step's description for the language reference.
func (*Outage) Doc() string {
	return "Make a service respond with 503, or make a store unavailable or read-only, for a while."
}

// StoryText describes the outage, such as "stripe is down for a while".
func (s *Outage) StoryText() string {
	name, state := s.Of.Value, "down"
	if s.kind != nil {
		name = s.kind.Noun
	}
	if s.ReadOnly {
		state = "read-only"
	} else if s.Unreachable {
		state = "unreachable"
	} else if s.Silent {
		state = "silent"
	} else if s.Status == http.StatusTooManyRequests {
		state = "throttled"
	}
	return name + " is " + state + " for a while"
}

// Plan resolves the named service or store, and checks that it supports the options.
func (s *Outage) Plan(p *scenario.Plan) {
	names := yaml.Names(p.System.Services)
	_, isCall := p.System.Call(s.Of.Value)
	isService := isCall || slices.Contains(names, s.Of.Value)
	for _, store := range p.System.Stores() {
		if names = append(names, store.Name); store.Name == s.Of.Value {
			s.kind = store.Kind
			p.NeedsServer(s.At, s.Of)
		}
	}
	switch {
	case s.kind == nil && !isService && s.Of.Value != "":
		p.Problemf(s.Of.At, "%s", yaml.Unknown("service or store", s.Of.Value, names))
	case isService && s.ReadOnly:
		p.Problemf(s.At, "only a store can be read-only: leave read_only out")
	case s.kind != nil && s.ReadOnly && s.kind.ReadOnly == "":
		p.Problemf(s.At, "%s can't be read-only: leave read_only out", s.kind.Name)
	}
}

// Do begins the outage.
func (s *Outage) Do(_ context.Context, fx *fixture.Fixture) ([]report.Entry, error) {
	fx.Outages.Begin(fixture.Outage{
		At: s.At, Of: s.Of.Value, Length: s.For, Rejects: s.Rejects, Down: !s.ReadOnly, Refuse: s.refuse,
	})
	if s.kind != nil && !s.ReadOnly && fx.CloseIdleConnections(s.Of.Value) > 0 {
		fx.Outages.MarkEffective(s.Of.Value)
	}
	return nil, nil
}

func (s *Outage) refuse(op *history.Operation) func(fault.Target) {
	code := strconv.Itoa(cmp.Or(s.Status, Unavailable(op.To)))
	switch {
	case s.Silent:
		return fault.Target.Blackhole
	case s.kind == nil && !s.Unreachable:
	case !s.ReadOnly:
		return fault.Target.Sever
	case op.Access == history.Changes || op.Access == history.Locks || len(op.Writes) > 0:
		code = s.kind.ReadOnly
	default:
		return nil
	}
	return func(request fault.Target) { request.Fail(code) }
}

// Unavailable returns the service's status for a transient error: 451 for SMTP, and otherwise 503.
func Unavailable(service string) int {
	if service == scenario.MailName {
		return 451 // RFC 5321, section 4.2.2
	}
	return http.StatusServiceUnavailable
}
