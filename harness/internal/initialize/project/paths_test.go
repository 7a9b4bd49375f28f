package project

import (
	"strings"
	"testing"
	"time"

	"lostreply/harness/history"
	"lostreply/harness/internal/sandbox/secret"
	"lostreply/harness/scenario/yaml"
)

func TestRunsShowTheIDsInPaths(t *testing.T) {
	t.Parallel()
	for _, row := range []struct{ name, read, baseline, other, want string }{
		{"a part of a segment", "pm-one, pm-two", "/m/pm-one:pay", "/m/pm-one:pay /m/pm-two:pay", "/m/{path_id}:pay"},
		{"two ids", "Ann Lee, Bob, red, blue", "/ann-lee/red", "/ann-lee/red /bob/blue", "/{path_id}/{next_path_id}"},
		{"only one has a digit", "ann, bob77", "/u/ann", "/u/ann /u/bob77", "/u/{path_id}"},
		{"beside a guess", "ann, bob", "/7/ann/x9f", "/7/ann/x3a /7/bob/x4c", "/{id}/{path_id}/{id2}"},
		{"a batch", "ann, bob, cy, di", "/u/ann /u/bob", "/u/ann /u/bob /u/cy /u/di", "/u/{path_id}"},
		{"the date", "", "/log/monday", "/log/tuesday", "/log/{path_id}"},
		{"a route beside an id", "ann, bob", "/u/ann /u/search", "/u/ann /u/search /u/bob /u/search", "/u/search /u/{path_id}"},
		{"two routes under one guess", "m-1, m-2", "/m-1:hold /m-1:pay", "/m-1:hold /m-1:pay /m-2:hold /m-2:pay", "/{path_id}:hold /{path_id}:pay"},
		{"a guess that is right", "1, 2", "/o/order-1", "/o/order-1 /o/order-2", "/o/{id}"},
		{"the same for both jobs", "", "/a/42/pay", "/a/42/pay /a/42/pay", "/a/{id}/pay"},
		{"another route", "ann, bob", "/o/pay", "/o/pay /o/refund", "/o/pay /o/refund"},
		{"another route with an id", "ann, bob", "/ann:pay", "/ann:pay /bob:refund", "/ann:pay /bob:refund"},
		{"two routes of each job", "create, confirm", "/create /confirm", "/create /confirm /create /confirm", "/create /confirm"},
		{"a further route", "pay, refund", "/pay", "/pay /pay /refund", "/pay /refund"},
	} {
		s := &System{secrets: secret.Of(nil)}
		run := func(paths string, day int) history.History {
			h := history.History{Start: time.Date(2024, 1, day, 0, 0, 0, 0, time.UTC)}
			h.Operations = append(h.Operations,
				&history.Operation{Kind: history.Query, Reply: history.Message{Text: row.read}})
			for path := range strings.FieldsSeq(paths) {
				request := history.Command{Verb: "POST", Object: path}
				s.addCall("shop", request)
				h.Operations = append(h.Operations,
					&history.Operation{To: "shop", Command: request, Call: &history.Call{Kind: history.RequestCall}})
			}
			return h
		}
		s.learnIDs(run(row.baseline, 1), run(row.other, 2))
		service, _ := yaml.Get(s.described.Services, "shop")
		var paths []string
		for _, call := range service.Calls.Entries {
			paths = append(paths, call.Value.Post...)
		}
		if got := strings.Join(paths, " "); got != row.want {
			t.Errorf("%s: the calls are %s, want %s", row.name, got, row.want)
		}
	}
}
