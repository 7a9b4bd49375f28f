package fakes

import (
	"cmp"
	"net/http"
	"slices"
	"strconv"
	"time"

	"lostreply/harness/history"
	"lostreply/harness/scenario"
)

// This file has what all requests have in common that lostreply sends to a program, for a `send` step or for a job.

// ClientReply is an HTTP response whose body has been read.
type ClientReply struct {
	*http.Response
	Content []byte
	// StandsFor is the status that a GraphQL response with errors counts as, or 0.
	StandsFor int
}

func newClientReply(response *http.Response, content []byte, sent *history.Sent) *ClientReply {
	reply := &ClientReply{Response: response, Content: content}
	if sent != nil {
		reply.StandsFor = graphQLStatus(sent, response, content)
	}
	return reply
}

// EffectiveStatus returns the status that the response counts as.
func (r *ClientReply) EffectiveStatus() int { return cmp.Or(r.StandsFor, r.StatusCode) }

// retryDelays are the delays before the retries of a request. The last one also applies to all further retries. The first
// five outlast an outage of five minutes.
var retryDelays = []time.Duration{
	time.Second, 4 * time.Second, 16 * time.Second, time.Minute, 5 * time.Minute, 15 * time.Minute, 45 * time.Minute,
}

// maxRetryAfter is the longest Retry-After for which a client waits.
const maxRetryAfter = time.Hour

// RetryPolicy says which responses to a request are retried, and when.
type RetryPolicy struct {
	MaxRetries int
	// IsWebhook is set for a request that a provider would retry until it gets a 2xx.
	IsWebhook bool
	// Expected lists the statuses that the sender expects.
	Expected []int
	// IsAfterFault is set once a fault has been injected. Before that, the sender's own checks may expect any 4xx.
	IsAfterFault bool
	// Now is the time of the run, for a Retry-After with a date.
	Now time.Time
}

// Delay returns how long to wait before the next retry, given the number of earlier retries, or false if there is none.
// reply is nil if no response has come.
func (p RetryPolicy) Delay(reply *ClientReply, earlier int) (_ time.Duration, isRetried bool) {
	if earlier >= p.MaxRetries {
		return 0, false
	}
	delay := retryDelays[min(earlier, len(retryDelays)-1)]
	if reply == nil || reply.EffectiveStatus() >= http.StatusInternalServerError {
		return delay, true
	}
	if !p.IsAfterFault {
		return 0, false
	}
	if asked, isBusy := parseRetryAfter(reply.Response, p.Now); isBusy && !slices.Contains(p.Expected, reply.StatusCode) {
		return max(delay, asked), true
	}
	return delay, p.IsWebhook && !scenario.IsSuccess(reply.StatusCode)
}

// parseRetryAfter returns the delay of a 409 or 429 with the header Retry-After (RFC 9110, section 10.2.3), which is how a
// server says that an idempotency key is still in use. It returns false for any other response.
func parseRetryAfter(response *http.Response, now time.Time) (time.Duration, bool) {
	if response.StatusCode != http.StatusConflict && response.StatusCode != http.StatusTooManyRequests {
		return 0, false
	}
	value := response.Header.Get("Retry-After")
	if seconds, err := strconv.ParseUint(value, 10, 16); err == nil {
		delay := time.Duration(seconds) * time.Second
		return delay, delay <= maxRetryAfter
	}
	date, err := http.ParseTime(value)
	return date.Sub(now), err == nil && date.Sub(now) <= maxRetryAfter
}
