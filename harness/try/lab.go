package try

import (
	"context"
	"net/http"
	"slices"
	"sync"

	"lostreply/fakes"
	"lostreply/harness/history"
	"lostreply/harness/judge"
	"lostreply/harness/run"
	"lostreply/harness/scenario"
)

// lab returns what makes the runs without a fault that the judge asks for. Each is made once.
func (t *trial) lab(ctx context.Context) judge.Lab {
	var made sync.Map // by the experiment, a func() history.History
	return func(e judge.Experiment) history.History {
		once, _ := made.LoadOrStore(e.String(), sync.OnceValue(func() history.History {
			r, err := t.saved.remember(experimentKey+e.String(), func() (*observation, error) { return t.experiment(ctx, e) })
			if err != nil || !r.complete {
				return history.History{}
			}
			return r.History
		}))
		return once.(func() history.History)()
	}
}

func (t *trial) experiment(ctx context.Context, e judge.Experiment) (*observation, error) {
	nothingArrives := e.Jobs == nil && t.job.requests && t.job.sql[0] == "" && !slices.ContainsFunc(t.requests, func(r *request) bool {
		return !slices.Contains(e.Withheld, judge.Request{Worker: r.Worker, Nth: r.Sending})
	})
	switch {
	case e.Refuse != "":
		return t.runValue(ctx, func(s *script) { s.open(1) }, refuseForGood(e.Refuse))
	case len(e.Withheld) > 0 && len(t.requests) == 0: // only a client's requests can be withheld
		return &observation{}, nil
	case len(e.Withheld) > 0 && nothingArrives && e.Lasts == 0:
		return observed(t.baseline.Start), nil
	case e.Jobs != nil && !t.job.isAdded(): // each run is a job, and all are alike
		return observed(t.baseline.Two), nil
	}
	return t.runValue(ctx, func(s *script) {
		s.steps = append(s.steps, inTurns(e).step())
		s.thorough, s.until = e.Lasts > 0, e.Lasts
		switch {
		case e.Swap > 0:
			first := t.requestPoint(t.requests[e.Swap-1])
			s.holdAt(first, string(history.Request))
			sendNext(s, first)
		case e.Jobs == nil:
			s.open(1)
		case e.Apart:
			s.open(e.Jobs[0])
			s.settle()
			s.open(e.Jobs[1])
		case e.Order != nil:
			s.open(1)
			s.addJob(2)
		default:
			s.openInTurn(e.Jobs[0], e.Jobs[1])
		}
	}, nil)
}

func refuseForGood(call string) func(*scenario.Scenario) {
	answer := &scenario.Answer{Status: http.StatusBadRequest}
	if serviceOf(call) == scenario.MailName {
		answer.Status = 550 // RFC 5321, section 4.2.2
	}
	return func(s *scenario.Scenario) {
		var entries []scenario.ScriptEntry
		for i := range run.MaxRefusals {
			entries = append(entries, scenario.ScriptEntry{Request: i + 1, Accept: new(false), Answer: answer})
		}
		s.Services.Entries = slices.Clone(s.Services.Entries)
		s.Services.Set(call, entries)
	}
}

// inTurns makes the clients withhold some requests, and send each of the others when the one before it has its reply.
func inTurns(e judge.Experiment) probe {
	return func(_ context.Context, fx *run.Fixture) error {
		fx.Turn = func(worker string, nth int) fakes.Turn {
			request := judge.Request{Worker: worker, Nth: nth}
			at := slices.Index(e.Order, request)
			switch {
			case slices.Contains(e.Withheld, request):
				return fakes.Withhold
			case at > 0 && !fx.History().Any(func(op *history.Operation) bool {
				return op.Worker == e.Order[at-1].Worker && op.Sending == e.Order[at-1].Nth && op.Replied()
			}):
				return fakes.Wait
			}
			return fakes.Send
		}
		return nil
	}
}
