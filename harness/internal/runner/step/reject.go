package step

import (
	"context"

	"lostreply/harness/history"
	"lostreply/harness/internal/report"
	"lostreply/harness/internal/runner/fixture"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// Reject is the step that makes a service return a permanent error for matching calls, as a mail server does for an
// unknown address. Other calls are unaffected. The scenario is inconclusive if no call matches.
type Reject struct {
	// Call is the name of the call, such as smtp.send.
	Call yaml.Text
	// With is a word in the call's path or fields, such as ann@example.com. If it is empty, every call matches.
	With yaml.Text
}

// Traits returns the step's properties.
func (*Reject) Traits() scenario.Traits { return 0 }

// Plan checks the call and the word.
func (s *Reject) Plan(p *scenario.Plan) {
	if call, found := p.System.Call(s.Call.Value); !found {
		p.Problemf(s.Call.At, "%s", yaml.Unknown("call", s.Call.Value, p.System.CallNames()))
	} else if call.IsRead() {
		p.Problemf(s.Call.At, "%s only reads: name a call that changes something", s.Call.Value)
	}
	if words := history.WordsOf(s.With.Value); s.With.Value != "" && (len(words) != 1 || words[0] != s.With.Value) {
		p.Problemf(s.With.At, "with takes one word of letters, digits and _@+.-, such as ann@example.com")
	}
}

// Do configures the fake to reject matching calls.
func (s *Reject) Do(_ context.Context, fx *fixture.Fixture) ([]report.Entry, error) {
	fx.Reject(s.Call, s.With.Value)
	return nil, nil
}
