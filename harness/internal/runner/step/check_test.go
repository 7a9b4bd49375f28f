package step

import (
	"slices"
	"testing"

	"lostreply/harness/check"
	"lostreply/harness/internal/sandbox/process"
	"lostreply/harness/scenario"
)

// stdout and stderr may be read in either order. Checks must not depend on that.
func TestTextsAreInTheSameOrderWhicheverStreamWasReadFirst(t *testing.T) {
	out := func(text string) process.Line { return process.Line{Stream: process.Stdout, Text: text} }
	failed := process.Line{Stream: process.Stderr, Text: "failed"}
	want := []string{"one", "two", "failed"}
	for _, read := range [][]process.Line{
		{out("one"), out("two"), failed}, {out("one"), failed, out("two")},
		{failed, out("one"), out("two")},
	} {
		if got := texts(read); !slices.Equal(got, want) {
			t.Errorf("%v gives %q, want %q", read, got, want)
		}
	}
}

func TestFinalChecksStart(t *testing.T) {
	run, plain := scenario.Step{Kind: "run", Action: &Run{}}, scenario.Step{Kind: "check", Action: &Check{}}
	named, either := scenario.Step{Kind: "check", Action: &Check{As: "before"}}, scenario.Step{Kind: "any", Action: &Any{}}
	for name, c := range map[string]struct {
		steps []scenario.Step
		want  int
	}{
		"after the last other step":   {[]scenario.Step{run, plain, run, plain, plain}, 3},
		"any is a check":              {[]scenario.Step{run, either, plain}, 1},
		"a named check reads at once": {[]scenario.Step{run, named, plain}, 2},
		"there are none":              {[]scenario.Step{plain, run}, 2},
	} {
		if got := FinalChecksStart(c.steps); got != c.want {
			t.Errorf("%s: got %d, want %d", name, got, c.want)
		}
	}
}

func TestTruncatedOutputProvesNothing(t *testing.T) {
	for stream, want := range map[process.Stream]check.Verdict{process.Stdout: check.Pass, process.Note: check.Inconclusive} {
		if got := inconclusiveIfTruncated([]process.Line{{Stream: stream}}, check.Line{Verdict: check.Pass}); got.Verdict != want {
			t.Errorf("after a line of %s: got %v, want %v", stream, got.Verdict, want)
		}
	}
}
