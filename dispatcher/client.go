package dispatcher

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
)

// idempotencyHeader carries the key (draft-ietf-httpapi-idempotency-key-header).
const idempotencyHeader = "Idempotency-Key"

type client struct{ transport *http.Client }

// call performs the claim's action. It reports errors as observations.
func (c client) call(ctx context.Context, contract Contract, claim *claim) Observation {
	if claim.Action == Query {
		return c.query(ctx, contract, claim)
	}
	return c.send(ctx, contract, claim)
}

func (c client) send(ctx context.Context, contract Contract, claim *claim) Observation {
	request, err := sendRequest(ctx, contract, claim)
	if err != nil {
		return Observation{Outcome: IOError, Detail: err.Error()}
	}
	response, err := c.transport.Do(request)
	if err != nil {
		return observeFailure(err)
	}
	defer response.Body.Close()
	return observeSend(contract, response)
}

func (c client) query(ctx context.Context, contract Contract, claim *claim) Observation {
	target := contract.URL + "/messages?" + url.Values{"ref": {ref(claim)}}.Encode()
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, target, nil)
	if err != nil {
		return Observation{Outcome: QueryFailed, Detail: err.Error()}
	}
	response, err := c.transport.Do(request)
	if err != nil {
		return Observation{Outcome: QueryFailed, Detail: err.Error()}
	}
	defer response.Body.Close()
	return observeQuery(ref(claim), response)
}

// ref identifies the task to the channel.
func ref(claim *claim) string { return fmt.Sprintf("task-%d", claim.TaskID) }

// idempotencyKey is the same for every attempt of a task, so the channel can detect repeats.
func idempotencyKey(claim *claim) string { return "ntf-" + ref(claim) }

func sendRequest(ctx context.Context, contract Contract, claim *claim) (*http.Request, error) {
	body, err := json.Marshal(struct {
		Ref  string `json:"ref"`
		To   string `json:"to"`
		Body string `json:"body"`
	}{ref(claim), claim.Address, claim.Body})
	if err != nil {
		return nil, fmt.Errorf("request for task %d: %w", claim.TaskID, err)
	}
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, contract.URL+"/send", bytes.NewReader(body))
	if err != nil {
		return nil, fmt.Errorf("request for task %d: %w", claim.TaskID, err)
	}
	request.GetBody = nil // keeps net/http from resending it
	request.Header.Set("Content-Type", "application/json")
	request.Header.Set(idempotencyHeader, idempotencyKey(claim))
	return request, nil
}
