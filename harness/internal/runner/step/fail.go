package step

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"lostreply/harness/fault"
	"lostreply/harness/history"
	"lostreply/harness/internal/report"
	"lostreply/harness/internal/runner/fixture"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// Fail is the step that responds to a held request with an error, without forwarding it. A call to a service can also
// fail at its reply, after the service has processed it.
type Fail struct {
	Fault
	SQLState string `key:"sqlstate" one:"error" pattern:"^[0-9A-Z]{5}$" doc:"A PostgreSQL or MySQL error, such as 40001."`
	Code     string `key:"code" one:"error" pattern:"^[A-Za-z0-9_]+$" doc:"The error code of any other server: one word, such as Redis's READONLY or MySQL's \"1205\"."`
	// Status is checked by Plan.
	Status scenario.Status `key:"status" one:"error" doc:"For a call, the HTTP status from 400 to 599, or gRPC status such as UNAVAILABLE. 429 comes with Retry-After: 10. 200 is an HTML page, as from a proxy."`
}

// Traits returns the step's properties.
func (*Fail) Traits() scenario.Traits { return scenario.PlacesFault }

// Doc returns the step's description for the language reference.
func (*Fail) Doc() string {
	return "Respond with an error, instead of forwarding a held request or a call's held reply."
}

// StoryText returns the injected status or error code.
func (s *Fail) StoryText() string {
	if s.Status != 0 {
		return fmt.Sprint(s.Status.Value())
	}
	return cmp.Or(s.SQLState, s.Code)
}

// Plan checks that the error fits the held event.
func (s *Fail) Plan(p *scenario.Plan) {
	s.HeldEvent.Plan(p)
	if s.breakpoint == nil {
		return
	}
	if s.breakpoint.Address.Phase == history.Reply && !s.isCall(p.System) {
		p.Problemf(s.At, "a query can fail only at its request: use phase: request in the breakpoint")
	}
	if s.breakpoint.Address.InStream {
		p.Problemf(s.At, "a stream has already sent its status: use sever, or phase: reply in the breakpoint")
	}
	isError := s.Status.IsGRPC() || 400 <= s.Status && s.Status <= 599
	if s.Status != 0 && !isError && !s.isPage(p.System) {
		p.Problemf(s.At, "status %d is not an error: expected one from 400 to 599", s.Status)
	}
	if s.isCall(p.System) != (s.Status != 0) || s.Code != "" && !hasOtherServer(p.System) {
		p.Problemf(s.At, "fail takes sqlstate for SQL, code for another server such as Redis, and status for a call")
	}
}

// isPage reports whether the step sends an HTML page. For gRPC, the same status means OK.
func (s *Fail) isPage(system *scenario.System) bool {
	name, _, _ := strings.Cut(s.breakpoint.Address.Event, ".")
	service, isService := yaml.Get(system.Services, name)
	return s.Status == http.StatusOK && isService && service.Proto.File == "" && name != scenario.MailName
}

// hasOtherServer reports whether a system has a server whose errors have codes of their own.
func hasOtherServer(system *scenario.System) bool {
	return system.Stores().HaveCodes() ||
		slices.ContainsFunc(system.Programs.Entries, func(e yaml.Entry[scenario.Program]) bool {
			return e.Value.Sidecar || len(e.Value.Host) > 0
		})
}

// isCall reports whether the held event is a call, not a query. That includes a peer call, whose event is named after
// the called program, unless `events` in system.yaml already uses that name.
func (s *Fail) isCall(system *scenario.System) bool {
	held := s.breakpoint.Address.Event
	if place, _ := system.SplitEvent(held); place != "" {
		return slices.Contains(yaml.Names(system.Programs), place)
	}
	return slices.Contains(system.CallNames(), held) ||
		slices.Contains(yaml.Names(system.Programs), held) && system.PeerEventName(held) != ""
}

// Do replies with the error.
func (s *Fail) Do(ctx context.Context, fx *fixture.Fixture) ([]report.Entry, error) {
	return s.apply(ctx, fx, func(held fault.Target) {
		if s.Status != 0 {
			held.Fail(strconv.Itoa(int(s.Status)))
			return
		}
		held.Fail(cmp.Or(s.SQLState, s.Code))
	})
}
