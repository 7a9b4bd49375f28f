package search

import (
	"cmp"
	"slices"

	"lostreply/harness/internal/report"
)

// This file acts on a new failure as soon as it is found.

// isUnexpected reports whether a failure of a trial is neither known, nor one that a variant must have.
func (s *State) isUnexpected(t *Trial, f Failure) bool {
	return len(s.entriesFor(t, f)) == 0 && !slices.Contains(s.MustFail.Titles, f.Line.Title)
}

// announce passes the failures of a trial to Options.OnFailure, unless another has had their values. It needs x.mutex
// while runs are in progress.
func (x *search) announce(t *Trial) {
	found := x.state.Header
	found.Entries = nil
	for _, f := range t.Failures {
		f.Value.Text = cmp.Or(f.Was, f.Value.Text)
		shape, earlier := f.Value.Shape(x.start), x.announced[f.Line]
		if x.state.isUnexpected(t, f) && !slices.Contains(earlier, shape) && len(earlier) < maxGroups {
			x.announced[f.Line] = append(earlier, shape)
			f.Entry.Cause = &report.Cause{ID: t.ID, Kind: t.Kind, Text: t.Text}
			found.Entries = append(found.Entries, f.Entry)
		}
	}
	if len(found.Entries) > 0 && x.options.OnFailure != nil {
		x.options.OnFailure(found)
	}
}
