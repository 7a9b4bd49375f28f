package try

import (
	"slices"
	"testing"
	"time"

	"lostreply/harness/run"
)

func TestEachRequestHasItsTurnAndWindowsComeFirst(t *testing.T) {
	t.Parallel()
	login, capture, refund := &request{}, &request{}, &request{}
	at := func(name string, r *request, turn, dullness int) planned {
		p := planned{fault: fault{name: name}, point: point{request: r, dullness: dullness}, turn: turn}
		if name == "window" {
			p.window, p.isBeforeCall = isBeforeCall, true
		}
		return p
	}
	var got []string
	for _, p := range inTurn([]planned{
		at("refund 2", refund, 1, 0), at("refund 1", refund, 0, 0), at("window", refund, 2, 0), at("capture 1", capture, 3, 0),
		at("login 1", login, 0, dull), at("login 2", login, 1, dull), at("upkeep", nil, 2, dull),
	}) {
		got = append(got, p.name)
	}
	if want := []string{"window", "capture 1", "login 1", "refund 1", "refund 2", "upkeep", "login 2"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestFailedFaultsComeFirst(t *testing.T) {
	var all []planned
	for _, name := range []string{"a", "b", "c"} {
		all = append(all, planned{fault: fault{name: name, at: atJob}})
	}
	count := failedFirst(all, []string{all[2].key(), "a fault that is gone"})
	if order := all[0].name + all[1].name + all[2].name; count != 1 || order != "cab" {
		t.Errorf("%d faults were moved, and the order is %s; want 1 and cab", count, order)
	}
}

func TestLimits(t *testing.T) {
	const gb = 1 << 30
	for _, row := range []struct {
		needs    run.Needs
		free     int64
		parallel int
		deadline time.Duration
	}{
		{run.Needs{Memory: gb / 10}, 16 * gb, 5, 2 * time.Minute},
		{run.Needs{Wait: 150 * time.Second, Memory: gb}, 16 * gb, 4, 16 * time.Minute},
		{run.Needs{Wait: 20 * time.Second, Memory: 2 * gb}, 9 * gb, 2, 2 * time.Minute},
		{run.Needs{Memory: 8 * gb}, 4 * gb, 1, 2 * time.Minute},
	} {
		m := meter{needs: row.needs}
		if got := parallelFor(row.needs, 4, row.free); got != row.parallel || m.deadline() != row.deadline {
			t.Errorf("%+v: %d runs at once and a deadline of %s", row, got, m.deadline())
		}
	}
}
