package dispatcher

import (
	"io"
	"net/http"
	"strings"
	"testing"
	"time"
)

func answer(status int, body string) *http.Response {
	return &http.Response{StatusCode: status, Body: io.NopCloser(strings.NewReader(body)),
		Header: http.Header{"Retry-After": {"90"}}}
}

func TestObserveSend(t *testing.T) {
	contract := Contract{BeforeAcceptance: []int{503, 400, 429}, RetryAfter: true}
	for _, row := range []struct {
		status int
		body   string
		want   Outcome
	}{
		{200, `{"id": "m-1"}`, Accepted},
		{201, `{"id": "m-1", "replayed": true}`, AcceptedReplay},
		{503, "", HTTP5xx}, {429, "", Throttled}, {400, "", Rejected},
		{500, "", Unpromised}, {404, "", Unpromised}, {302, "", Unpromised},
		{204, "", Unpromised}, {200, "<html>", Unpromised}, {200, `{"id": "m-`, Unpromised},
		{200, `{"replayed": true}`, Unpromised}, {200, `{"id": "m-1"} {"id": "m-2"}`, Unpromised},
		{200, `{"id": 5}`, Unpromised},
	} {
		seen := observeSend(contract, answer(row.status, row.body))
		if seen.Outcome != row.want {
			t.Errorf("%d %s: %+v, want %s", row.status, row.body, seen, row.want)
		}
	}
	if seen := observeSend(contract, answer(429, "")); seen.RetryAfter != 90*time.Second {
		t.Errorf("Retry-After of 90 seconds: %+v", seen)
	}
	contract.RetryAfter = false
	if seen := observeSend(contract, answer(429, "")); seen.RetryAfter != 0 {
		t.Errorf("a Retry-After that the contract does not speak of: %+v", seen)
	}
}

// Only a complete reply about this ref can mean "not found".
func TestObserveQuery(t *testing.T) {
	for body, want := range map[string]Outcome{
		`{"ref": "task-1", "count": 0, "ids": []}`:      QueryNotFound,
		`{"ref": "task-1", "count": 1, "ids": ["m-1"]}`: QueryFound,
		``:                        QueryFailed,
		`{}`:                      QueryFailed,
		`{"ref": "task-1"}`:       QueryFailed,
		`{"count": 0, "ids": []}`: QueryFailed,
		`{"ref": "task-2", "count": 0, "ids": []}`: QueryFailed,
		`{"ref": "task-1", "count": 1, "ids": []}`: QueryFailed,
		`{"ref": "task-1", "count": 0, "ids": [`:   QueryFailed,
	} {
		if seen := observeQuery("task-1", answer(200, body)); seen.Outcome != want {
			t.Errorf("%s: %+v, want %s", body, seen, want)
		}
	}
}

func TestContractsThatCantBeKept(t *testing.T) {
	for _, change := range []func(*Contract){
		func(c *Contract) { c.URL = "/send" },
		func(c *Contract) { c.Mode = "" },
		func(c *Contract) { c.SeesAtOnce = false },
		func(c *Contract) { c.SettleSeconds = 1 },
	} {
		contract := SMS("http://sms.test")
		if err := contract.validate(); err != nil {
			t.Error(err)
		}
		change(&contract)
		if contract.validate() == nil {
			t.Errorf("%+v was taken", contract)
		}
	}
}
