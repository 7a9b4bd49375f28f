package history

import (
	"fmt"
	"slices"
	"sync/atomic"
)

// Record is an append-only log of the operations and effects of a run. The zero value is empty. It is not safe for
// concurrent use.
//
// Workers are blocked while the record is locked, so reads must be cheap. Updating an operation therefore appends a new
// version. A Snapshot only captures the log's length, and can be processed without the lock.
type Record struct {
	now    Snapshot
	events int
	texts  []*evictableText // of the latest events, as a ring
}

// Snapshot is an immutable view of a Record. It can be read while the Record is written.
type Snapshot struct {
	versions   []*Operation // a later one replaces an earlier one with the same ID
	operations int
	effects    []Effect
}

// Put adds an operation or, if op already has an ID, replaces its earlier version. It returns the recorded version.
func (r *Record) Put(op Operation) *Operation {
	if op.ID == 0 {
		r.now.operations++
		op.ID = r.now.operations
	}
	r.now.versions = append(r.now.versions, &op)
	return &op
}

// AddEvent is like Put, but also gives the operation's request or reply the next sequence number.
func (r *Record) AddEvent(op Operation, phase Phase) Event {
	r.events++
	message, text := op.At(phase).Message, new(evictableText)
	text.raw.Store(new(message.Raw))
	message.Sequence, message.Raw = r.events, text
	switch at := (r.events - 1) % keptTexts; {
	case r.events <= keptTexts:
	case at < len(r.texts):
		r.texts[at].raw.Store(nil)
		r.texts[at] = text
	default:
		r.texts = append(r.texts, text)
	}
	return r.Put(op).At(phase)
}

// AddEffects adds effects.
func (r *Record) AddEffects(effects ...Effect) { r.now.effects = append(r.now.effects, effects...) }

// Events returns the number of events so far.
func (r *Record) Events() int { return r.events }

// Snapshot returns the record as it is now. It copies nothing.
func (r *Record) Snapshot() Snapshot { return r.now }

// History returns the latest version of each operation, and the effects.
func (s Snapshot) History() History {
	h := History{Operations: make([]*Operation, s.operations), Effects: slices.Clip(s.effects)}
	for _, op := range s.versions {
		h.Operations[op.ID-1] = op
	}
	return h
}

// keptTexts is how many of the first events and of the latest keep their Message.Raw. The first have the work and the
// fault, which hours of polls may follow. The others drop it to save memory, so reports show them without their Text.
const keptTexts = 16 << 10

// evictableText is a Message.Raw that the record can drop while other goroutines read it.
type evictableText struct{ raw atomic.Pointer[fmt.Stringer] }

func (p *evictableText) load() fmt.Stringer {
	if raw := p.raw.Load(); raw != nil {
		return *raw
	}
	return nil
}

// String returns the text, or "" if there is none.
func (p *evictableText) String() string {
	text, _ := (&Message{Raw: p}).Content()
	return text
}
