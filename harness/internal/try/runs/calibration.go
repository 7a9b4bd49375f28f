package runs

import (
	"context"
	"net/http"
	"slices"
	"sync"
	"time"

	"lostreply/fakes"
	"lostreply/harness/history"
	"lostreply/harness/internal/oracle"
	"lostreply/harness/internal/planner"
	"lostreply/harness/internal/runner/fixture"
	"lostreply/harness/internal/runner/step"
	"lostreply/harness/internal/try/config"
	"lostreply/harness/internal/try/plan"
	"lostreply/harness/internal/try/verdict"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// OtherDate is the offset between the start dates of the two baseline runs. It changes every component of the date and
// time, which reveals the values that depend on the clock.
const OtherDate = 398*24*time.Hour - 14*time.Hour - 17*time.Minute - 23*time.Second

// runCalibration executes a fault-free calibration run for the oracle.
func (t *Runner) runCalibration(
	ctx context.Context,
	s config.Setting,
	pl *plan.Plan,
	e oracle.CalibrationRun,
) (*Observation, error) {
	if e.Refuse == scenario.CallName(scenario.StripeName, scenario.BillCall) {
		return t.Run(ctx, s, (*plan.Script).OpenUnpaid, nil)
	}
	if known := knownResult(pl, e); known != nil {
		return known, nil
	}
	return t.Run(ctx, s, stepsOf(pl, e), func(built *scenario.Scenario) {
		built.Clock.Slower = e.Later
		if e.Refuse != "" {
			rejectPermanently(built, e.Refuse)
		}
		if e.Later && pl.Calibration.OneSetup {
			built.Clock.Pause = pl.Baseline().Start.Sub(pl.Calibration.Later.Start).Abs()
		} else if e.Later && !s.Date.IsZero() {
			built.Clock.Start = built.Clock.Start.Add(OtherDate)
		}
	})
}

// knownResult returns the result of a calibration run that is impossible or equals an existing run. It returns nil if
// the run must be executed.
func knownResult(pl *plan.Plan, e oracle.CalibrationRun) *Observation {
	// Only client requests can be withheld or delayed.
	lacksRequests := len(e.Withheld) > 0 && len(pl.Requests) == 0 || e.Late > len(pl.Requests)
	switch {
	case isOrder(e) || e.Refuse != "":
	case lacksRequests:
		return &Observation{}
	case withholdsWholeJob(pl, e) && e.Lasts == 0 && !pl.Job.HasPredecessor():
		return observed(pl.Calibration.Start)
	case e.Jobs != nil && !pl.Job.IsAdded(): // each program start is one job, so all jobs are identical
		return observed(pl.Calibration.Two)
	}
	return nil
}

// isOrder reports whether a calibration run serializes the job with another job or with a background task.
func isOrder(e oracle.CalibrationRun) bool { return e.With != "" || e.At != 0 }

// withholdsWholeJob reports whether the job consists only of client requests, and the calibration run e delivers none
// of them.
func withholdsWholeJob(pl *plan.Plan, e oracle.CalibrationRun) bool {
	if len(e.Withheld) == 0 || e.Jobs != nil {
		return false
	}
	arrives := func(r *planner.ClientRequest) bool {
		return !slices.Contains(e.Withheld, oracle.Request{Worker: r.Worker, Nth: r.Sending})
	}
	return pl.Job.Requests && !pl.Job.HasSQL() && !slices.ContainsFunc(pl.Requests, arrives)
}

func stepsOf(pl *plan.Plan, e oracle.CalibrationRun) func(*plan.Script) {
	return func(s *plan.Script) {
		s.Steps = append(s.Steps, sequenceRequests(e).Step())
		s.Thorough, s.Until, s.ForTwo = e.Lasts > 0, e.Lasts, len(e.Jobs) == 2 && !e.Apart && !e.Next
		if e.Renumbered {
			s.BeforeJob = []scenario.Step{Probe(SkipIDs).Step()}
		}
		if e.Delay > 0 && !e.Next {
			s.Add("advance", &step.Advance{By: e.Delay, Pause: true})
		}
		switch {
		case isOrder(e):
			pl.WriteOrder(s, e)
		case e.Next:
			s.OpenWithNextJob(e.Delay)
		case e.Punctual:
			s.OpenPunctual()
		case len(e.Jobs) == 1:
			s.Open(e.Jobs[0])
		case e.Late > 0:
			plan.SendLate(s, pl.RequestPoint(pl.Requests[e.Late-1]))
		case e.Swap > 0:
			plan.Swap(s, pl.RequestPoint(pl.Requests[e.Swap-1]))
		case e.Jobs == nil:
			s.Open(1)
		case e.Apart:
			s.Open(e.Jobs[0])
			s.Settle()
			s.Open(e.Jobs[1])
		case e.Order != nil:
			s.Open(1)
			s.AddJob(2)
		default:
			s.OpenInTurn(e.Jobs[0], e.Jobs[1])
		}
	}
}

// rejectPermanently makes the fake service answer the named call, such as "stripe.pay", with a permanent error.
func rejectPermanently(s *scenario.Scenario, call string) {
	answer := &scenario.Answer{Status: http.StatusBadRequest}
	if plan.ServiceOf(call) == scenario.MailName {
		answer.Status = 550 // RFC 5321, section 4.2.2
	}
	var entries []scenario.ScriptEntry
	for i := range fixture.MaxRefusals {
		entries = append(entries, scenario.ScriptEntry{Request: i + 1, Accept: new(false), Answer: answer})
	}
	s.Services.Entries = slices.Clone(s.Services.Entries)
	yaml.Set(&s.Services, call, entries)
}

// sequenceRequests returns an internal step that drops the client requests in e.Withheld and sends those in e.Order one
// at a time.
//
// A worker may still be busy after it responds to another client, which would put a race into a run that must be
// serial. So a request from a different client waits at least once, until all programs are idle.
func sequenceRequests(e oracle.CalibrationRun) Probe {
	return func(_ context.Context, fx *fixture.Fixture) error {
		var asked sync.Map
		fx.Turn = func(worker string, nth int) fakes.Turn {
			request := oracle.Request{Worker: worker, Nth: nth}
			at := slices.Index(e.Order, request)
			_, hasWaited := asked.LoadOrStore(request, true)
			answersPrevious := func(op *history.Operation) bool {
				previous := e.Order[at-1]
				return op.Worker == previous.Worker && op.Sending == previous.Nth && op.Replied()
			}
			switch {
			case slices.Contains(e.Withheld, request):
				return fakes.Withhold
			case at > 0 && e.Order[at-1].Worker != worker && !hasWaited:
				return fakes.Wait
			case at > 0 && !fx.History().Any(answersPrevious):
				return fakes.Wait
			}
			return fakes.Send
		}
		return nil
	}
}

// observed wraps an existing history as the observation of a completed run.
func observed(h history.History) *Observation {
	h.Invariants = nil // already checked for the original run, or irrelevant without a job
	return &Observation{Observation: verdict.Observation{History: h, Complete: true}}
}
