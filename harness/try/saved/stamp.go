package saved

import (
	"context"
	"fmt"
	"slices"
	"time"

	"lostreply/harness/prepare"
	"lostreply/harness/realtime"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
	"lostreply/harness/try/config"
	"lostreply/harness/try/plan"
	"lostreply/harness/try/project"
)

// Stamp says what a try's runs depend on.
type Stamp struct {
	Project prepare.Stamp
	// These are checksums: of the commands with the day, and of system.yaml without what the user accepts.
	Commands, System string
	Ended            time.Time
}

// CommandsOf returns Stamp.Commands. All runs of a try must have the same date, or the judge would take that for a
// difference.
func CommandsOf(o config.Options, today time.Time) string {
	given, day := yaml.Print(yaml.Encode(o.Given)), today.UTC().Format(time.DateOnly)
	return project.Checksum(fmt.Sprint(given, o.Programs, o.Setup, o.Selected, o.Skips(plan.Stripe), day))
}

// SystemIn returns the system.yaml that a try has written into a folder, and Stamp.System. It returns nil if there is
// none.
func SystemIn(folder string) (*scenario.System, string) {
	system, err := project.Earlier(folder)
	if system == nil || err != nil {
		return nil, ""
	}
	bare := *system
	bare.Accept = yaml.Map[scenario.Acceptance]{}
	return system, project.Checksum(yaml.Print(yaml.Encode(bare)))
}

// justNow is how long a try's result stands for the tests of its known bugs. No baseline runs then, to show a change
// outside the project.
const justNow = 5 * time.Minute

// MarkShown sets Scenario.WasShown for the tests whose accepted finding a try has just shown. A test that the user has
// changed may check more, and so does the case that guards against a wrong fix. Those run.
func MarkShown(ctx context.Context, shared *prepare.Shared, tests []*scenario.Scenario) {
	shown := map[*scenario.System][]string{}
	for _, s := range tests {
		if !s.IsAccepted() || s.IsGuard() || !project.IsAsWritten(s.File) {
			continue
		}
		if _, isKnown := shown[s.System]; !isKnown {
			shown[s.System] = justShown(ctx, shared, s.System)
		}
		s.WasShown = slices.Contains(shown[s.System], s.Finding.Name)
	}
}

// justShown returns the accepted findings that a try of this very project has just shown.
func justShown(ctx context.Context, shared *prepare.Shared, system *scenario.System) (names []string) {
	last, err := LastIn(system.Folder)
	if err != nil {
		return nil
	}
	then := last.Stamp()
	_, now := SystemIn(system.Folder)
	if now != then.System || realtime.Since(then.Ended) > justNow || !shared.Holds(ctx, then.Project, system) {
		return nil
	}
	for _, s := range last.jobs {
		names = append(names, s.Index.Accepted...)
	}
	return names
}

// Stamp returns what its runs depend on. It is the zero value if no later try may use them.
func (l *Last) Stamp() Stamp { return l.jobs[0].Index.Stamp }
