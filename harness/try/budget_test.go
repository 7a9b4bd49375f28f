package try

import (
	"slices"
	"testing"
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
