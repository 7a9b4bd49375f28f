package dispatcher

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"strconv"
	"time"
)

const maxAnswerBytes = 1 << 20

// Observation is what one call saw.
type Observation struct {
	Outcome   Outcome
	MessageID string // empty if the channel returned none
	Found     int    // how many acceptances a query found
	Detail    string // human-readable
	// RetryAfter is the delay that the channel requested, if its contract allows that.
	RetryAfter time.Duration
}

// observeFailure classifies a send that got no reply.
func observeFailure(err error) Observation {
	if timedOut(err) {
		return Observation{Outcome: Timeout, Detail: err.Error()}
	}
	return Observation{Outcome: IOError, Detail: err.Error()}
}

func timedOut(err error) bool {
	var network net.Error
	return errors.Is(err, os.ErrDeadlineExceeded) || errors.As(err, &network) && network.Timeout()
}

// observeSend classifies the reply to a send.
func observeSend(contract Contract, response *http.Response) Observation {
	status := response.StatusCode
	if status >= 200 && status <= 299 {
		return observeAcceptance(response)
	}
	observation := Observation{Outcome: contract.refusal(status), Detail: fmt.Sprintf("HTTP %d", status)}
	if seconds, err := strconv.Atoi(response.Header.Get("Retry-After")); err == nil && contract.RetryAfter {
		observation.RetryAfter = min(time.Duration(max(seconds, 0))*time.Second, maxRetryAfter)
	}
	return observation
}

// maxRetryAfter keeps a bogus Retry-After from delaying a task forever.
const maxRetryAfter = 24 * time.Hour

// observeAcceptance reads the body of a 2xx reply. An unreadable body leaves the outcome unknown.
func observeAcceptance(response *http.Response) Observation {
	var answer struct {
		ID       string `json:"id"`
		Replayed bool   `json:"replayed"`
	}
	err := decode(response.Body, &answer)
	switch {
	case err != nil && timedOut(err):
		return Observation{Outcome: Timeout, Detail: err.Error()}
	case err != nil:
		detail := fmt.Sprintf("HTTP %d: %v", response.StatusCode, err)
		return Observation{Outcome: Unpromised, Detail: detail}
	case answer.ID == "":
		return Observation{Outcome: Unpromised, Detail: "an answer without a message id"}
	case answer.Replayed:
		return Observation{Outcome: AcceptedReplay, MessageID: answer.ID}
	}
	return Observation{Outcome: Accepted, MessageID: answer.ID}
}

// observeQuery classifies the reply to a query. Only a complete reply about this ref can mean "not found": a missing
// count must not read as 0.
func observeQuery(ref string, response *http.Response) Observation {
	if response.StatusCode != http.StatusOK {
		return queryFailed("HTTP %d", response.StatusCode)
	}
	var answer struct {
		Ref   *string  `json:"ref"`
		Count *int     `json:"count"`
		IDs   []string `json:"ids"`
	}
	if err := decode(response.Body, &answer); err != nil {
		return queryFailed("%v", err)
	}
	switch {
	case answer.Ref == nil || answer.Count == nil:
		return queryFailed("an answer without ref or count")
	case *answer.Ref != ref:
		return queryFailed("an answer about %q", *answer.Ref)
	case *answer.Count != len(answer.IDs):
		return queryFailed("a count of %d with %d ids", *answer.Count, len(answer.IDs))
	case *answer.Count == 0:
		return Observation{Outcome: QueryNotFound}
	}
	return Observation{Outcome: QueryFound, MessageID: answer.IDs[0], Found: *answer.Count}
}

func queryFailed(format string, arguments ...any) Observation {
	return Observation{Outcome: QueryFailed, Detail: fmt.Sprintf(format, arguments...)}
}

// decode reads one JSON value and rejects trailing data.
func decode(body io.Reader, into any) error {
	text, err := io.ReadAll(io.LimitReader(body, maxAnswerBytes))
	if err != nil {
		return fmt.Errorf("read the answer: %w", err)
	}
	if err := json.Unmarshal(text, into); err != nil {
		return fmt.Errorf("decode the answer: %w", err)
	}
	return nil
}
