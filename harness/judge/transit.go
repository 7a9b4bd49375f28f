package judge

import (
	"slices"

	"lostreply/harness/history"
)

// isInTransit reports whether a row is a message on its way between other databases. Its own database has nothing else
// of the job. One program adds the row and another one finishes it, and each saves its real work elsewhere. No
// transaction spans these, so the first can only deliver at least once. What counts is what the second makes of that.
func (n *Norm) isInTransit(r *Record) bool {
	place := r.Group[:len(r.Group)-len(r.object)-1]
	writers, elsewhere := map[string]bool{}, map[string]bool{}
	for _, op := range n.reference.Operations {
		switch program := programOf(n.reference, op.Worker); {
		case !op.Transactional || len(op.Writes) == 0 || op.Reply.Idle:
		case op.To != place:
			elsewhere[program] = true
		case slices.Equal(op.Writes, []string{r.object}):
			writers[program] = true
		default:
			return false
		}
	}
	return r.kind == history.RowEffect && r.added && len(r.states) > 1 && len(writers) > 1 &&
		!slices.ContainsFunc(keysOf(writers), func(program string) bool { return !elsewhere[program] })
}
