package wire

import "sync/atomic"

// Refusal makes listeners refuse new connections (FATAL 57P03, "cannot connect now") until a channel is closed. The
// listeners of all incarnations of a worker can share one.
type Refusal struct {
	until <-chan struct{}
	count atomic.Int64
}

// NewRefusal makes a refusal that lasts until the channel is closed.
func NewRefusal(until <-chan struct{}) *Refusal { return &Refusal{until: until} }

// Count counts the connections that were refused.
func (r *Refusal) Count() int { return int(r.count.Load()) }

// Ended reports whether the refusal has ended.
func (r *Refusal) Ended() bool { return isClosed(r.until) }

// Refuse makes the listener refuse new connections while the refusal lasts. Open connections go on.
func (l *Listener) Refuse(refusal *Refusal) {
	l.mutex.Lock()
	defer l.mutex.Unlock()
	l.refusals = append(l.refusals, refusal)
}

// refuses reports whether new connections are refused now. If they are, it counts this one.
func (l *Listener) refuses() bool {
	l.mutex.Lock()
	defer l.mutex.Unlock()
	refused := false
	for _, refusal := range l.refusals {
		if !refusal.Ended() {
			refusal.count.Add(1)
			refused = true
		}
	}
	if refused {
		l.attempts++
	}
	return refused
}
