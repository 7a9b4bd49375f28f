package redis

import (
	"context"
	"strconv"
	"sync"
	"time"

	"lostreply/harness/internal/store"
	"lostreply/harness/realtime"
)

const (
	tick     = 100 * time.Millisecond // Redis's default, hz 10
	slowTick = time.Second
	// calm is how long the ticks stay fast after a worker has needed them, or after the first command.
	calm = 5 * time.Second
)

// ticker slows down the server's periodic tick, which on the virtual clock causes most of a run's wake-ups. A worker can
// notice it in two ways: it ends blocking commands, and it announces expired keys. So it is slow only while no worker waits
// briefly, and none listens for expiry. The methods of a nil *ticker do nothing.
type ticker struct {
	time store.Time
	do   func(ctx context.Context, command ...string) (any, error)

	mutex       sync.Mutex
	neededAt    time.Time // zero before the first command
	hasListener bool
	isSlow      bool
	slowUntil   time.Time // a tick that is already scheduled stays slow
}

// noteCommand slows the ticks down if they have not been needed for a while.
func (t *ticker) noteCommand() {
	if t == nil {
		return
	}
	t.mutex.Lock()
	defer t.mutex.Unlock()
	switch now := t.time.Now(); {
	case t.neededAt.IsZero():
		t.neededAt = now
	case !t.isSlow && !t.hasListener && now.Sub(t.neededAt) > calm:
		t.isSlow = true
		t.setPeriod(slowTick)
	}
}

// hurry makes the ticks fast: for a while, or for good if a worker listens for expiry.
func (t *ticker) hurry(forGood bool) {
	if t == nil {
		return
	}
	t.mutex.Lock()
	defer t.mutex.Unlock()
	t.neededAt = t.time.Now()
	if t.isSlow {
		t.isSlow, t.slowUntil = false, t.neededAt.Add(slowTick)
		t.setPeriod(tick)
	}
	if !forGood || t.hasListener {
		return
	}
	t.hasListener = true
	for wait := tick; t.neededAt.Add(wait).Before(t.slowUntil); wait += tick { // SCAN deletes the expired keys that it meets
		t.time.After(wait, func() { t.send("SCAN", "0", "COUNT", "1000000") })
	}
}

// mayBeLate reports whether the next tick may be a slow one.
func (t *ticker) mayBeLate() bool {
	if t == nil {
		return false
	}
	t.mutex.Lock()
	defer t.mutex.Unlock()
	return t.isSlow || t.time.Now().Before(t.slowUntil)
}

// wake stands in for a late tick. Any command makes the server end the blocking commands that have timed out.
func (t *ticker) wake() {
	if t.mayBeLate() {
		t.send("PING")
	}
}

func (t *ticker) setPeriod(period time.Duration) {
	t.send("CONFIG", "SET", "hz", strconv.Itoa(int(time.Second/period)))
}

func (t *ticker) send(command ...string) {
	ctx, cancel := realtime.WithDeadline(context.Background(), time.Second)
	defer cancel()
	_, _ = t.do(ctx, command...) // the server may be down, and then comes back with fast ticks
}
