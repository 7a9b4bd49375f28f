package scenario

// Traits is a set of properties of a kind of step.
type Traits uint8

// The traits of steps.
const (
	// Reports marks a step that only reads the run, and adds to its report. It may stand under `expect`.
	Reports Traits = 1 << iota
	// Passive marks a step that does nothing to the workers that it names.
	Passive
	// AwaitsWorker marks a step that waits until a worker does something by itself.
	AwaitsWorker
	// NeedsProgress marks a step that a fault may keep from completing, although the program is correct. For example,
	// an awaited line is never printed, or an UPDATE finds no row.
	NeedsProgress
	// GivesWork marks a step that gives the programs input.
	GivesWork
	// PlacesFault marks a step that places a fault by hand. It relies on the exact state of a worker, which an earlier
	// fault would change.
	PlacesFault
	// Untraced marks a step that a trace omits: it only observes the run, or starts a worker, which has its own line.
	Untraced
)

// Has reports whether the step has a trait. A step that could not be decoded has none.
func (s Step) Has(trait Traits) bool {
	action, hasTraits := s.Action.(interface{ Traits() Traits })
	return hasTraits && action.Traits()&trait != 0
}
