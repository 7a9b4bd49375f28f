package dispatcher

import (
	"errors"
	"fmt"
	"net/url"
	"slices"
	"time"
)

// Mode says how a caller can recover if it doesn't know whether the channel accepted a request.
type Mode string

// The three modes.
const (
	Idempotent Mode = "IDEMPOTENT" // a repeat under the same key sends nothing new
	Queryable  Mode = "QUERYABLE"  // accepted requests can be looked up by ref
	Neither    Mode = "NEITHER"
)

// Contract holds a channel's guarantees. Every decision about an unknown outcome depends on them, so list only those
// that the channel documents.
type Contract struct {
	Channel string `json:"channel"` // as in channel_pref
	Mode    Mode   `json:"mode"`
	URL     string `json:"url"` // base URL of /send and /messages
	// BeforeAcceptance lists the statuses that guarantee that the request was not accepted. 5xx and 429 are retryable;
	// any other 4xx is permanent. An unlisted error status leaves the outcome unknown.
	BeforeAcceptance []int `json:"before_acceptance"`
	// RetryAfter makes the worker honour the Retry-After header of such replies.
	RetryAfter bool `json:"retry_after"`
	// SeesAtOnce means that queries see every acceptance immediately.
	SeesAtOnce bool `json:"sees_at_once"`
	// SettleSeconds is how long queries may lag behind an acceptance. A QUERYABLE channel sets either this or
	// SeesAtOnce.
	SettleSeconds int `json:"settle_seconds"`
}

// ErrContract reports an invalid contract.
var ErrContract = errors.New("unusable channel contract")

// Push returns the contract of the built-in push channel, which honours idempotency keys.
func Push(url string) Contract {
	return Contract{Channel: "push", Mode: Idempotent, URL: url, BeforeAcceptance: []int{503, 400}}
}

// SMS returns the contract of the built-in SMS channel, which ignores keys but can be queried.
func SMS(url string) Contract {
	return Contract{
		Channel: "sms", Mode: Queryable, URL: url, BeforeAcceptance: []int{503, 400}, SeesAtOnce: true,
	}
}

func (c Contract) validate() error {
	base, err := url.Parse(c.URL)
	switch {
	case err != nil || base.Host == "":
		return fmt.Errorf("%w: %q is no URL of channel %q", ErrContract, c.URL, c.Channel)
	case !slices.Contains([]Mode{Idempotent, Queryable, Neither}, c.Mode):
		return fmt.Errorf("%w: channel %q has no mode %q", ErrContract, c.Channel, c.Mode)
	case c.Mode == Queryable && c.SeesAtOnce == (c.SettleSeconds > 0):
		return fmt.Errorf("%w: a query of channel %q either sees acceptances at once or has a settle time",
			ErrContract, c.Channel)
	}
	return nil
}

func (c Contract) settle() time.Duration { return time.Duration(c.SettleSeconds) * time.Second }

// refusal maps a non-2xx status to an outcome.
func (c Contract) refusal(status int) Outcome {
	switch {
	case !slices.Contains(c.BeforeAcceptance, status):
		return Unpromised
	case status == 429:
		return Throttled
	case status >= 500:
		return HTTP5xx
	}
	return Rejected
}
