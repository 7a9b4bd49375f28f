package provider

import (
	"testing"
	"time"

	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

func TestAnObjectAddsToTheWebhookBody(t *testing.T) {
	t.Parallel()
	for _, row := range []struct{ service, object, want string }{
		{`{body: {data: "${object}"}}`, `{}`, `{"data":{"id":"p_1"}}`},
		{`{body: {data: "${object}"}}`, `{body: {data: {is: P}}}`, `{"data":{"id":"p_1","is":"P"}}`},
		{`{body: {data: {is: P}}}`, `{body: {data: "${object}"}}`, `{"data":{"id":"p_1","is":"P"}}`},
		{`{body: {is: Q}}`, `{body: {is: P}}`, `{"is":"P"}`},
		{`{}`, `{body: {is: P}}`, `{"id":"p_1","is":"P"}`},
		{`{body: {}}`, `{body: {is: P}}`, `{"is":"P"}`},
	} {
		file := "calls: {pay: {post: /pay, creates: {p: paid}}}\nwebhooks: " + row.service + "\n" +
			`objects: {p: {fields: {id: "${id}"}, states: {paid: {event: paid}}, webhook: ` + row.object + "}}"
		var service scenario.Service
		if problems := yaml.Load("acme.yaml", []byte(file), &service); len(problems) > 0 {
			t.Fatal(problems)
		}
		account := New("acme", service)
		account.Do(time.Time{}, Request{Call: service.Calls.Entries[0].Value})
		if _, body := account.Events()[0].Message("").Signed(nil, nil, "", time.Time{}); string(body) != row.want {
			t.Errorf("%+v: got %s", row, body)
		}
	}
}

func TestADeclineIsReportedToItsObjectsURLWithASignature(t *testing.T) {
	t.Parallel()
	const file = `
calls:
  offer: {post: /offer, creates: {p: open}}
  pay: {post: /pay, object: p, decline: {event: failed}}
objects: {p: {states: {open: {}}}}
webhooks:
  url: "${call.hook}"
  form: true
  body: {type: "${event.type}", id: "${id}"}
  sign: {algorithm: hmac-sha1, encoding: base64, text: "${url}${form}", headers: {Signature: "${signature}"}}`
	var service scenario.Service
	if problems := yaml.Load("acme.yaml", []byte(file), &service); len(problems) > 0 {
		t.Fatal(problems)
	}
	account, calls, now := New("acme", service), service.Calls.Entries, time.Time{}
	for _, fields := range []map[string]any{{}, {"hook": "http://shop/"}} {
		offer := account.Do(now, Request{Call: calls[0].Value, Fields: fields})
		account.Do(now, Request{Call: calls[1].Value, ID: offer.ID, IsDeclined: true})
	}
	events := account.Events()
	if len(events) != 1 {
		t.Fatalf("the events are %+v", events)
	}
	// printf http://shop/idp_2typefailed | openssl sha1 -hmac key -binary | base64
	const want = "UuLqefklUTR8WBqr6cbmAyh+8jQ="
	header, body := events[0].Message("").Signed(service.Webhooks.Sign, []string{"key"}, events[0].URL, now)
	if got := header.Get("Signature"); got != want {
		t.Errorf("%s has the signature %s, want %s", body, got, want)
	}
}
