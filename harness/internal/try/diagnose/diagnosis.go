package diagnose

import (
	"slices"

	"lostreply/harness/history"
)

// Diagnosis explains one anomaly of a run. The zero value means that no mistake was identified.
type Diagnosis struct {
	// Mistake is the name of the bug pattern, such as "dual-write".
	Mistake string
	// Operations lists the IDs of the run's operations that match the pattern. A developer should start at the first.
	Operations []int
	// Subject and Other are those of the Operations that the mistake's Why mentions. Either may be nil.
	Subject, Other *history.Operation
	// Missing is the operation of the baseline that the run has left out, if the mistake's Fix names it.
	Missing *history.Operation
	// Column is the overwritten column of a lost update, such as "products.stock".
	Column string
	// KeyName is the header or field for Subject's idempotency key. It is empty if that is the usual one, or unknown.
	KeyName string
}

// matched starts a diagnosis from the operations that match a pattern. It skips nil and repeated operations.
func matched(operations ...*history.Operation) *Diagnosis {
	d := &Diagnosis{}
	for _, op := range operations {
		d.add(op)
	}
	return d
}

func (d *Diagnosis) add(op *history.Operation) {
	if op != nil && !slices.Contains(d.Operations, op.ID) {
		d.Operations = append(d.Operations, op.ID)
	}
}

func (d *Diagnosis) about(subject *history.Operation) *Diagnosis { return d.between(subject, nil) }

func (d *Diagnosis) between(subject, other *history.Operation) *Diagnosis {
	d.Subject, d.Other = subject, other
	d.add(subject)
	d.add(other)
	return d
}
