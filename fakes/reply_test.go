package fakes_test

import (
	"encoding/json"
	"fmt"
	"reflect"
	"testing"

	"lostreply/harness/history"
)

func expectReply(t *testing.T, got result, status int, body string) {
	t.Helper()
	if got.err != nil || got.status != status || got.body != body {
		t.Errorf("got %d %q, error %v; want %d %q", got.status, got.body, got.err, status, body)
	}
}

func expectCounts(t *testing.T, got, want counts) {
	t.Helper()
	if got != want {
		t.Errorf("totals\n got %+v\nwant %+v", got, want)
	}
}

// Only a call that does something new is an effect: no replay, no refusal and no read.
func TestAnAcceptedCallIsAnEffectWithItsBody(t *testing.T) {
	s := newTestService(t, "push", push, "send: [{key: refused, accept: false, answer: {status: 503}}]", nil)
	for range 2 {
		s.call("POST", "/send?now=1", `{"amount":9007199254740993}`, "Idempotency-Key", "k1")
	}
	s.send("refused")
	s.call("GET", "/send", "")
	s.call("POST", "/send", `[1, 2]`)
	fields := map[string]any{"now": json.Number("1"), "amount": json.Number("9007199254740993")}
	want := []history.Effect{{
		Place: "push", Kind: history.CallEffect, Object: "send", ID: "k1", Transaction: 1, Operation: 1,
		After: map[string]any{"method": "POST", "path": "/send", "fields": fields},
	}, {
		Place: "push", Kind: history.CallEffect, Object: "send", Transaction: 2, Operation: 5,
		After: map[string]any{
			"method": "POST", "path": "/send", "body": "[1, 2]",
			"fields": map[string]any{"items": []any{json.Number("1"), json.Number("2")}},
		},
	}}
	if got := s.gate.History().Effects; !reflect.DeepEqual(got, want) {
		t.Errorf("effects\n got %+v\nwant %+v", got, want)
	}
}

func TestPushReplaysAKnownKey(t *testing.T) {
	s := newTestService(t, "push", push, "", nil)
	expectReply(t, s.send("k1"), 200, `{"id":"push-msg-0001","replayed":false}`)
	expectReply(t, s.send("k2"), 200, `{"id":"push-msg-0002","replayed":false}`)
	expectReply(t, s.send("k1"), 200, `{"id":"push-msg-0001","replayed":true}`)
	expectCounts(t, s.Counts(), counts{Requests: 3, Acceptances: 3, Effects: 2})

	record := s.Journal()[2]
	want := journalRecord{
		WorkerID: history.WorkerID{
			Worker:      "a",
			Incarnation: 1,
		},
		Command: history.Command{Verb: "POST", Object: "/send"},
		Call: history.Call{
			Number: 3, Kind: history.RequestCall, Nth: 3, Name: "send", Key: "k1", Body: "{}", Fields: map[string]any{},
			Accepted: true, Replayed: true, ID: "push-msg-0001", Status: 200, Outcome: history.Replied, IsComplete: true,
			Reply: `{"id":"push-msg-0001","replayed":true}`,
		},
	}
	if !reflect.DeepEqual(record, want) {
		t.Errorf("record\n got %+v\nwant %+v", record, want)
	}
}

func TestSMSHasNoKeysButCanBeQueried(t *testing.T) {
	s := newTestService(t, "sms", sms, "", nil)
	expectReply(t, s.query("task-1"), 200, `{"ref":"task-1","count":0,"ids":[]}`)
	expectReply(t, s.sendRef("task-1"), 200, `{"id":"sms-msg-0001"}`)
	expectReply(t, s.sendRef("task-2"), 200, `{"id":"sms-msg-0002"}`)
	expectReply(t, s.sendRef("task-1"), 200, `{"id":"sms-msg-0003"}`)
	expectReply(t, s.query("task-1"), 200,
		`{"ref":"task-1","count":2,"ids":["sms-msg-0001","sms-msg-0003"]}`)
	expectCounts(t, s.Counts(), counts{Requests: 3, Acceptances: 3, Effects: 3, Reads: 2})
}

func TestAServiceCanIgnoreKeys(t *testing.T) {
	s := newTestService(
		t,
		"letter",
		"calls: {send: {post: /send, key: {header: Idempotency-Key, replays: false}}}",
		"",
		nil,
	)
	s.send("k1")
	expectReply(t, s.send("k1"), 200, `{"id":"letter-msg-0002"}`)
}

func TestTheDefaultReplyRepeatsTheCallAndAddsAnID(t *testing.T) {
	s := newTestService(t, "shop", `calls:
  order: {post: /orders, id: ord_, answer: {body: {state: new}}}
  pay: {post: "/orders/{id}/pay", answer: {body: {state: paid}}}
  read: {get: "/orders/{id}"}`, "", nil)
	const form, json = "application/x-www-form-urlencoded", "application/json; charset=utf-8"
	for _, each := range []struct{ method, path, kind, body, want string }{
		{"POST", "/orders", json, `{"sum":12345678901234567890,"to":{"city":"Bern"}}`,
			`{"id":"ord_1","state":"new","sum":12345678901234567890,"to":{"city":"Bern"}}`},
		{"POST", "/orders/ord_1/pay", json, `{"by":"card"}`,
			`{"by":"card","id":"ord_1","state":"paid","sum":12345678901234567890,"to":{"city":"Bern"}}`},
		{"GET", "/orders/ord_1?expand=x", "", "",
			`{"by":"card","expand":"x","id":"ord_1","state":"paid","sum":12345678901234567890,"to":{"city":"Bern"}}`},
		{"GET", "/orders/ord_7", "", "", `{"id":"ord_7"}`},
		{"POST", "/orders", form, "sum=4900&now=true&zip=007&meta[nr]=7&items[0][sku]=a&items[1][sku]=b&tags[]=x&tags[]=y",
			`{"id":"ord_2","items":[{"sku":"a"},{"sku":"b"}],"meta":{"nr":"7"},"now":true,"state":"new",` +
				`"sum":4900,"tags":["x","y"],"zip":"007"}`},
		{"POST", "/orders", "text/plain", "no fields", `{"id":"ord_3","state":"new"}`},
	} {
		expectReply(t, s.call(each.method, each.path, each.body, "Content-Type", each.kind), 200, each.want)
	}
}

func TestAKeyThatIsUsedForAnotherRequestIsRefused(t *testing.T) {
	for key, status := range map[string]int{
		"Idempotency-Key": 422, "{header: Idempotency-Key, reused: 400}": 400, "{header: Idempotency-Key, reused: 409}": 409,
	} {
		s := newTestService(t, "pay", "calls: {charge: {post: /charges, key: "+key+"}}", "", nil)
		charge := func(body string) result {
			return s.call("POST", "/charges", body, "Idempotency-Key", "k1", "Content-Type", "application/json")
		}
		expectReply(t, charge(`{"sum":1,"to":"a"}`), 200, `{"id":"pay-msg-0001","sum":1,"to":"a"}`)
		expectReply(t, charge(`{"sum":2,"to":"a"}`), status,
			`{"error":{"message":"the key k1 was used before, for another request",`+
				`"type":"idempotency_error"}}`+"\n")
		expectReply(t, charge(`{"to":"a", "sum":1}`), 200, `{"id":"pay-msg-0001","sum":1,"to":"a"}`) // reordered fields
		expectCounts(t, s.Counts(), counts{Requests: 3, Acceptances: 2, Effects: 1})
	}
}

func TestFirstMatchingCallWins(t *testing.T) {
	s := newTestService(t, "api", `calls:
  pay: {post: /v1/intents, with: {confirm: true, card.kind: visa}}
  intent: {post: /v1/intents}
  other: {post: ["/v1/*", "/v2/{kind}"]}`, "", nil)
	for body, want := range map[string]string{
		`{"confirm":true,"card":{"kind":"visa"}}`: "pay", `{"confirm":true}`: "intent", `{}`: "intent",
	} {
		s.call("POST", "/v1/intents", body)
		if journal := s.Journal(); journal[len(journal)-1].Name != want {
			t.Errorf("%s is %q, want %q", body, journal[len(journal)-1].Name, want)
		}
	}
	for path, want := range map[string]string{"/v1/a/b": "other", "/v2/a": "other", "/v2/a/b": "", "/v3": ""} {
		s.call("POST", path, "")
		if journal := s.Journal(); journal[len(journal)-1].Name != want {
			t.Errorf("%s is %q, want %q", path, journal[len(journal)-1].Name, want)
		}
	}
}

func TestStatusBeforeAndAfterAcceptance(t *testing.T) {
	s := newTestService(t, "push", push, `send:
  - {request: 1, accept: false, answer: {status: 503, headers: {retry-after: "7"}}}
  - {request: 2, accept: true, answer: {status: 503, headers: {retry-after: "7"}}}`, nil)
	for range 2 {
		got := s.send("k1")
		expectReply(t, got, 503, `{"error":{"message":"Service Unavailable"}}`+"\n")
		if after := got.header.Get("Retry-After"); after != "7" {
			t.Errorf("Retry-After is %q", after)
		}
	}
	expectReply(t, s.send("k1"), 200, `{"id":"push-msg-0001","replayed":true}`)
	journal := s.Journal()
	if journal[0].Accepted || !journal[1].Accepted || journal[1].Status != 503 {
		t.Errorf("before acceptance: %+v\nafter: %+v", journal[0], journal[1])
	}
	expectCounts(t, s.Counts(), counts{Requests: 3, Acceptances: 2, Effects: 1})
}

func TestSystemYAMLCanDefineTheWholeAnswer(t *testing.T) {
	s := newTestService(t, "sms", `calls:
  send:
    post: /send
    ref: ref
    answer: {status: 202, headers: {Content-Type: text/plain, X-Own: "${id}"}, body: "${id} ${ref} ${call.to.city}"}
  query: {get: /messages, ref: X-Ref, answer: {body: "${count} of ${ref}: ${ids}"}}`, "", nil)
	got := s.call("POST", "/send", `{"ref":"task-1","to":{"city":"Bern"}}`)
	expectReply(t, got, 202, "sms-msg-0001 task-1 Bern")
	if got.header.Get("Content-Type") != "text/plain" || got.header.Get("X-Own") != "sms-msg-0001" {
		t.Errorf("headers %v", got.header)
	}
	expectReply(t, s.call("GET", "/messages", "", "X-Ref", "task-1"), 200, `1 of task-1: ["sms-msg-0001"]`)
}

func TestOnlyARefusalReplacesTheUsualAnswer(t *testing.T) {
	s := newTestService(
		t,
		"push",
		`calls: {send: {post: /send, answer: {status: 202, headers: {X-Own: "yes"}}}}`,
		`send:
  - {request: 1, accept: false, answer: {status: 500}}
  - {request: 2, accept: false, answer: {body: "accepted, trust me"}}
  - {request: 3, accept: false, answer: {status: 402, body: {error: {code: declined}}}}`,
		nil,
	)
	refused, changed := s.send("k"), s.send("k")
	expectReply(t, refused, 500, `{"error":{"message":"Internal Server Error"}}`+"\n")
	expectReply(t, changed, 202, "accepted, trust me")
	if refused.header.Get("X-Own") != "" || changed.header.Get("X-Own") != "yes" {
		t.Errorf("headers of a refusal %v, of a changed answer %v", refused.header, changed.header)
	}
	expectReply(t, s.send("k"), 402, `{"error":{"code":"declined"}}`)
	expectCounts(t, s.Counts(), counts{Requests: 3})
}

func TestAScriptsAnswerReplacesAUsualAnswerWithoutAReply(t *testing.T) {
	for _, usual := range []string{"reset", "hang"} {
		s := newTestService(t, "push", "calls: {send: {post: /send, answer: "+usual+"}}",
			"send: [{answer: {body: here}}]", nil)
		expectReply(t, s.send("k"), 200, "here")
	}
}

func TestScriptsChooseByKeyAndRef(t *testing.T) {
	s := newTestService(
		t,
		"sms",
		`calls: {send: {post: /send, ref: ref, key: {header: Idempotency-Key, replays: false}}}`,
		`send:
  - {request: 2, key: k1, ref: r1, answer: {body: 2nd of k1 and r1}}
  - {request: 2, key: k1, answer: {body: 2nd of k1}}
  - {request: 5, answer: {body: 5th of all}}
  - {key: k2, answer: {body: k2}}
  - {ref: r1, answer: {body: r1}}
  - {answer: {body: the rest}}`,
		nil,
	)
	for i, step := range []struct{ key, ref, want string }{
		{"k1", "r1", "r1"}, {"k1", "r2", "2nd of k1"}, {"k1", "r1", "2nd of k1 and r1"},
		{"k2", "r1", "k2"}, {"k2", "r9", "5th of all"}, {"k3", "r3", "the rest"},
	} {
		got := s.call("POST", "/send", `{"ref":"`+step.ref+`"}`, "Idempotency-Key", step.key)
		if got.body != step.want {
			t.Errorf("request %d (%s %s) got %q, want %q", i+1, step.key, step.ref, got.body, step.want)
		}
	}
	if unused := s.Unused(); len(unused) != 0 {
		t.Errorf("unused entries: %+v", unused)
	}
}

func TestAnswersAreFilledSafely(t *testing.T) {
	s := newTestService(t, "sms", sms, "", nil)
	// The quotes in the ref must not end the JSON string. The ${count} in the ref must stay as it is.
	s.call("POST", "/send", `{"ref":"a\"b${count}\n"}`)
	expectReply(t, s.call("GET", "/messages?ref=a%22b%24%7Bcount%7D%0A", ""), 200,
		`{"ref":"a\"b${count}\n","count":1,"ids":["sms-msg-0001"]}`)
}

func TestScriptedBodies(t *testing.T) {
	s := newTestService(t, "push", push, `send:
  - {request: 1, answer: {body: "<not json"}}
  - {request: 2, answer: {status: 201, body: "${id}"}}
  - {request: 3, answer: {status: 204}}
  - {request: 4, accept: false, answer: {status: 302, headers: {Location: /elsewhere}}}
  - {request: 5, answer: {body: ""}}`, nil)
	expectReply(t, s.send("k"), 200, "<not json")
	expectReply(t, s.send("k"), 201, "push-msg-0001")
	expectReply(t, s.send("k"), 204, "")
	ownRedirect := do(t.Context(), noRedirect(), newRequest(t, "POST", s.url+"/send", "{}",
		"Idempotency-Key", "k"))
	expectReply(t, ownRedirect, 302, `{"error":{"message":"Found"}}`+"\n")
	expectReply(t, s.send("k"), 200, "")
	expectCounts(t, s.Counts(), counts{Requests: 5, Acceptances: 4, Effects: 1})
}

func TestQueriesAreScriptedByNumberAndRef(t *testing.T) {
	s := newTestService(t, "sms", sms, `query:
  - {request: 1, answer: {status: 503}}
  - {request: 2, ref: task-1, answer: {body: '{"ref":"${ref}","count":0,"ids":[]}'}}`, nil)
	s.sendRef("task-1")
	expectReply(t, s.query("task-1"), 503, `{"error":{"message":"Service Unavailable"}}`+"\n")
	expectReply(t, s.query("task-2"), 200, `{"ref":"task-2","count":0,"ids":[]}`)
	expectReply(t, s.query("task-1"), 200, `{"ref":"task-1","count":0,"ids":[]}`)
	expectReply(t, s.query("task-1"), 200, `{"ref":"task-1","count":1,"ids":["sms-msg-0001"]}`)
	if nth := s.Journal()[4].Nth; nth != 4 {
		t.Errorf("the last query is the %dth", nth)
	}
}

func TestAReplyHasNoDate(t *testing.T) {
	s := newTestService(t, "push", push, "", nil)
	want := "map[Content-Length:[39] Content-Type:[application/json]]"
	if got := fmt.Sprint(s.send("k").header); got != want {
		t.Errorf("headers %s, want %s", got, want)
	}
}
