package fakes_test

import (
	"net/http"
	"testing"
	"time"

	"lostreply/fakes"
)

func TestRetryPolicy(t *testing.T) {
	const never = -1
	for _, c := range []struct {
		name              string
		status, standsFor int // status is 0 for no response
		retryAfter        string
		earlier           int
		isWebhook         bool
		isBeforeFault     bool
		expected          []int
		want              time.Duration
	}{
		{name: "success", status: 200, want: never},
		{name: "no response", want: time.Second},
		{name: "5xx", status: 503, earlier: 4, want: 5 * time.Minute},
		{name: "5xx without a fault", status: 503, isBeforeFault: true, want: time.Second},
		{name: "GraphQL error", status: 200, standsFor: 500, want: time.Second},
		{name: "many retries", status: 503, earlier: 9, want: 45 * time.Minute},
		{name: "no retry left", status: 503, earlier: 10, want: never},
		{name: "conflict", status: 409, want: never},
		{name: "key in use", status: 409, retryAfter: "30", want: 30 * time.Second},
		{name: "key in use without a fault", status: 409, retryAfter: "30", isBeforeFault: true, want: never},
		{name: "Retry-After is a date", status: 429, retryAfter: "Mon, 04 Mar 2030 12:01:00 GMT", want: time.Minute},
		{name: "Retry-After is too long", status: 429, retryAfter: "7200", want: never},
		{name: "Retry-After is invalid", status: 429, retryAfter: "soon", want: never},
		{name: "Retry-After of a 400", status: 400, retryAfter: "30", want: never},
		{name: "expected status", status: 409, retryAfter: "30", expected: []int{201, 409}, want: never},
		{name: "webhook", status: 404, isWebhook: true, want: time.Second},
		{name: "webhook without a fault", status: 404, isWebhook: true, isBeforeFault: true, want: never},
	} {
		policy := fakes.RetryPolicy{
			MaxRetries: 10, IsWebhook: c.isWebhook, Expected: c.expected, IsAfterFault: !c.isBeforeFault,
			Now: time.Date(2030, time.March, 4, 12, 0, 0, 0, time.UTC),
		}
		var reply *fakes.ClientReply
		if c.status != 0 {
			response := &http.Response{StatusCode: c.status, Header: http.Header{"Retry-After": {c.retryAfter}}}
			reply = &fakes.ClientReply{Response: response, StandsFor: c.standsFor}
		}
		got, isRetried := policy.Delay(reply, c.earlier)
		if !isRetried {
			got = never
		}
		if got != c.want {
			t.Errorf("%s: got %s, want %s", c.name, got, c.want)
		}
	}
}
