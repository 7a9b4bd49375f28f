package rabbitmq

import (
	"bytes"
	"context"
	"errors"
	"maps"
	"slices"
	"sync"

	"lostreply/harness/check"
	"lostreply/harness/history"
	"lostreply/harness/internal/items"
	"lostreply/harness/internal/store"
)

// broker is the RabbitMQ store of one run. RabbitMQ has no readable log, so a message is known to be in a queue only
// once the server delivers it, or syncEffects finds it there.
type broker struct {
	spec store.Spec
	keep func() // leaves the server for the slot's next run

	mutex  sync.Mutex // guards the fields below, and the protocols
	server *server
	topology
	log          store.Messages
	acknowledged []*entry // by the last acknowledgement
	gap          error    // why the queues may not be as they should
}

var _ store.Broker = (*broker)(nil)

// message is a published message.
type message struct {
	origin
	content
}

// origin is the exchange and routing key that a delivery reports.
type origin struct {
	redelivered   bool
	exchange, key string
}

// entry is a message that is known to be in a queue.
type entry struct {
	message
	queue  *queue
	effect int      // its number in the log; 0 once it is gone
	holder *channel // has the unacknowledged delivery; nil if the message is ready
}

var errDown = errors.New("RabbitMQ is down")

func newBroker(spec store.Spec, s *server, keep func()) *broker {
	return &broker{spec: spec, server: s, keep: keep, topology: newTopology(), log: store.Messages{Place: spec.Name}}
}

// enter returns the tracked entry for message m in queue q. It reuses a ready entry with the same body from among, or
// else records a newly enqueued message.
func (b *broker) enter(q *queue, m message, among []*entry) *entry {
	isReadyMatch := func(e *entry) bool { return e.holder == nil && bytes.Equal(e.body, m.body) }
	if at := slices.IndexFunc(among, isReadyMatch); at >= 0 {
		among[at].message = m
		return among[at]
	}
	isDead := bytes.Contains(m.header, []byte("\x07x-death")) // the server adds this header to a dead letter
	e := &entry{message: m, queue: q, effect: b.log.Add(q.name, string(m.body), isDead)}
	q.entries = append(q.entries, e)
	return e
}

func (b *broker) remove(e *entry) {
	if e.effect != 0 {
		b.log.Remove(e.effect)
	}
	e.effect, e.queue.entries = 0, slices.DeleteFunc(e.queue.entries, func(other *entry) bool { return other == e })
}

// release marks the unacknowledged messages of the closed channels as ready again.
func (b *broker) release(isEnded func(*channel) bool) {
	for _, q := range b.queues {
		for _, e := range q.entries {
			if e.holder != nil && isEnded(e.holder) {
				e.holder = nil
			}
		}
	}
}

// put publishes a message directly to one queue. Its delivery will still show the original exchange and routing key.
func (b *broker) put(q *queue, m message) error {
	if b.server.admin == nil {
		return errDown
	}
	q.origins[string(m.body)] = append(q.origins[string(m.body)], m.origin)
	return b.server.admin.put(q.name, m.content)
}

// lasting returns the existing queues that are not temporary (exclusive, auto-delete or server-named), sorted by name.
func (b *broker) lasting() (queues []*queue) {
	for _, name := range slices.Sorted(maps.Keys(b.queues)) {
		if q := b.queues[name]; !q.temporary && q.exists {
			queues = append(queues, q)
		}
	}
	return queues
}

// syncEffects reads each queue whose message count differs from the number of known ready messages.
func (b *broker) syncEffects() error {
	if b.server.admin == nil {
		return errDown
	}
	for _, q := range b.lasting() {
		waiting := items.Filter(q.entries, func(e *entry) bool { return e.holder == nil })
		count, err := b.server.admin.count(q.name)
		var found []message
		if err == nil && count == len(waiting) {
			continue
		} else if err == nil {
			found, err = b.server.admin.read(q.name, true)
		}
		if err != nil {
			return err
		}
		for _, m := range found {
			known := b.enter(q, m, waiting)
			waiting = slices.DeleteFunc(waiting, func(e *entry) bool { return e == known })
		}
		for _, gone := range waiting {
			b.remove(gone)
		}
	}
	return b.gap
}

func (b *broker) Effects(_ context.Context, after int) ([]history.Effect, error) {
	b.mutex.Lock()
	defer b.mutex.Unlock()
	err := b.syncEffects()
	return b.log.After(after), err
}

func (b *broker) Query(_ context.Context, query ...string) (check.Table, error) {
	b.mutex.Lock()
	defer b.mutex.Unlock()
	err := b.syncEffects()
	return b.log.Remaining(query[0]), err
}

func (b *broker) Redeliver(context.Context) (done bool, err error) {
	b.mutex.Lock()
	defer b.mutex.Unlock()
	for _, e := range b.acknowledged {
		e.redelivered = true
		done, err = true, errors.Join(err, b.put(e.queue, e.message))
	}
	b.acknowledged = nil
	return done, err
}

// Reorder reverses the ready messages in each queue, as competing consumers or a requeue can. It also reverses the
// messages whose queue has not been declared yet.
func (b *broker) Reorder(context.Context) (done bool, err error) {
	b.mutex.Lock()
	defer b.mutex.Unlock()
	if b.server.admin == nil {
		return false, errDown
	}
	done, b.reversed = len(b.early) > 1, len(b.early)
	for _, q := range b.lasting() {
		if q.keepsOrder {
			continue
		}
		waiting, err := b.server.admin.read(q.name, false)
		for _, m := range slices.Backward(waiting) {
			m.origin = q.originOf(m)
			err = errors.Join(err, b.put(q, m))
		}
		if done = done || len(waiting) > 1; err != nil {
			return false, err
		}
	}
	return done, nil
}

func (b *broker) Crash(ctx context.Context) error {
	b.mutex.Lock()
	defer b.mutex.Unlock()
	return b.server.crash(ctx)
}

func (b *broker) Restart(ctx context.Context) error {
	b.mutex.Lock()
	defer b.mutex.Unlock()
	if err := b.server.crash(ctx); err != nil {
		return err
	}
	b.release(func(*channel) bool { return true })
	for _, q := range b.lasting() {
		for !q.isDurable && len(q.entries) > 0 {
			b.remove(q.entries[0])
		}
		q.exists = q.isDurable
	}
	return b.server.start(ctx)
}

// Close deletes the run's queues and exchanges. If that fails, the next run gets a new server.
func (b *broker) Close(ctx context.Context) error {
	b.mutex.Lock()
	defer b.mutex.Unlock()
	if b.server.admin == nil || b.deleteAll() != nil {
		return b.server.crash(ctx)
	}
	b.keep()
	return nil
}

// Health implements store.Process.
func (b *broker) Health(ctx context.Context) error {
	b.mutex.Lock()
	defer b.mutex.Unlock()
	return store.HealthOf(ctx, b.spec.Kind.Name, b.server.group, b.server.dial)
}
