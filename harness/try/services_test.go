package try

import (
	"testing"

	"lostreply/harness/history"
	"lostreply/harness/sandbox/secret"
)

func TestAnAnswerIsForAPathWithOrWithoutItsID(t *testing.T) {
	t.Parallel()
	for _, path := range []string{"/charges/{id}", "/charges/17"} {
		var shop service
		shop.add("GET", "/charges/17", "", map[string]string{"GET " + path: "[]"}, secret.Of(nil))
		if shop.calls[0].answer != "[]" {
			t.Errorf("--answer 'GET %s=[]' does not answer GET /charges/17", path)
		}
	}
}

func TestAReadAndItsWriteHaveTheSameRef(t *testing.T) {
	t.Parallel()
	records := []*history.Operation{
		httpCall("GET", "/messages", map[string]any{"tag": "receipt-1"}),
		httpCall("POST", "/email", map[string]any{"Tag": "receipt-1"}),
	}
	var mail service
	for _, each := range records {
		mail.add(each.Verb, each.Object, "", nil, secret.Of(nil))
	}
	mail.findRefs(records)
	if mail.calls[0].ref != "tag" || mail.calls[1].ref != "Tag" {
		t.Errorf("got the refs %q and %q, want tag and Tag", mail.calls[0].ref, mail.calls[1].ref)
	}
}
