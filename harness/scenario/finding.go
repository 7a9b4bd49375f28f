package scenario

import (
	"errors"
	"slices"

	"lostreply/harness/scenario/yaml"
)

// Finding is the body of a regression test saved by `try`. It lists fault kinds rather than exact injection points or
// counts, since a fix changes both. Package retest plans the faults against the current code, and evaluates each run as
// `try` does.
type Finding struct {
	At          yaml.Position `key:"-"`
	Job         string        `key:"job" doc:"The name of the affected job, if it has one."`
	Inferred    bool          `key:"inferred" doc:"try has inferred the job, and the test does so too, unless system.yaml has the job named job."`
	Needs       []string      `key:"needs" doc:"Further jobs whose baselines are needed."`
	Pair        string        `key:"pair" doc:"Injects only the interleavings of these two jobs, such as pay-beside-cancel."`
	Request     string        `key:"request" doc:"Injects faults only from this request on, such as POST /checkout. If the job no longer sends it, all requests get them."`
	Faults      []string      `key:"faults" doc:"The kinds of fault that have exposed the bug. Each is injected wherever it applies. The fault-free runs are always evaluated."`
	Anomalies   []string      `key:"anomalies" doc:"What the bug causes, such as 'stripe.pay: more'. The test fails on these, and on any others that no other saved test or accept entry covers."`
	Baseline    yaml.Map[int] `key:"baseline" doc:"What the job must still do without a fault: at least this many different calls, new rows or written values, by name."`
	First       string        `key:"first" doc:"The fault that exposed the bug. It runs first if it still exists."`
	ExactlyOnce bool          `key:"exactly_once" doc:"The bug was found with --exactly-once."`
	OneInstance bool          `key:"one_instance" doc:"Sends no request to a second instance of a server, as with --skip second-worker."`
}

// ErrSavedTestInVariant is the error if system.yaml or a mutation links a variant to a saved test.
var ErrSavedTestInVariant = errors.New("a saved test can't be named under `fails` or `pre_fix`: run it with " +
	"--variant, or make a scenario of it with `lostreply show --scenario`")

// savedTestKeys are the only keys that a saved test can have. Any other would silently have no effect.
var savedTestKeys = []string{"scenario", "title", "system", "tags", "limits", "finding"}

func (s *Scenario) validateSavedTest(problems *problemList) {
	for i := 0; i < len(s.document.Content); i += 2 {
		if key := s.document.Content[i]; !slices.Contains(savedTestKeys, key.Value) {
			const format = "a saved test can't have `%s`: remove it, or begin a scenario of your own with " +
				"`lostreply show --scenario %s`"
			at := yaml.Position{File: s.File, Line: key.Line, Column: key.Column}
			problems.addf(at, format, key.Value, s.ID.Value)
		}
	}
	// Its evidence lists the kinds of fault, and stays comparable when a later try session adds one.
	s.Version = ""
	s.Prepare()
}
