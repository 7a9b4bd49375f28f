package plan

import (
	"strings"
	"testing"

	"lostreply/harness/history"
	"lostreply/harness/internal/planner"
)

func TestWhichRequestsAreSwapped(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		reply  string
		second history.Sent
		want   bool
	}{
		"another body":  {"200 OK\n\n[accepted]", history.Sent{Body: "do=refund"}, true},
		"the same body": {"200 OK\n\n", history.Sent{Body: "do=pay&ref=a7"}, false},
		"an id from the reply": {
			"200 OK\n\n" + `{"payment": {"id": 17}}`, history.Sent{Body: "do=refund&of=17"}, false,
		},
		"a cookie from the reply": {
			"200 OK\nSet-Cookie: s=x1\n\n", history.Sent{Header: map[string][]string{"Cookie": {"s=x1"}}}, false,
		},
		"a value that is only echoed": {
			"200 OK\n\n" + `{"ref": "a7", "refund": false}`, history.Sent{Body: "do=refund&ref=a7"}, true,
		},
		"another GraphQL operation": {"200 OK\n\n", history.Sent{Document: "mutation { refund }"}, false},
	} {
		route := history.Command{Verb: "POST", Object: "/events"}
		first := &history.Operation{
			Command: route,
			Sending: 1,
			Sent:    &history.Sent{Body: "do=pay&ref=a7"},
			Reply:   history.Message{Text: c.reply},
		}
		pl := &Plan{}
		pl.Requests = []*planner.ClientRequest{
			{Operation: first, Changes: true},
			{Operation: &history.Operation{Command: route, Sending: 2, Sent: &c.second}},
		}
		var p Point
		p.Operation, p.ClientRequest = first, pl.Requests[0]
		if got := hasLaterRequest(pl, p); got != c.want {
			t.Errorf("%s: swapped is %t, want %t", name, got, c.want)
		}
	}
}

func TestACleanupDoesNotLookForWork(t *testing.T) {
	for text, want := range map[string]bool{
		"select * from outbox":                             true,
		"delete from outbox where due < now() RETURNING *": true,
		"delete from codes where expires < now()":          false,
	} {
		op := &history.Operation{Transactional: true, Request: history.Message{Text: text}}
		op.Verb, op.Reply.Idle = strings.Fields(text)[0], true
		if looksForWork(op) != want {
			t.Errorf("%s: want %v", text, want)
		}
	}
}
