package outbox

import (
	"encoding/json"
	"errors"
	"fmt"
)

// Message has an id, which stays the same across resends, and a JSON payload with a string "contract" and a number
// "amount".
type Message struct {
	ID      string
	Payload string
}

// NewMessage returns the message for a contract. The amount is a decimal number.
func NewMessage(id, contract, amount string) (Message, error) {
	payload, err := json.Marshal(struct {
		Contract string      `json:"contract"`
		Amount   json.Number `json:"amount"`
	}{contract, json.Number(amount)})
	if err != nil {
		return Message{}, fmt.Errorf("payload of message %s: %w", id, err)
	}
	return Message{ID: id, Payload: string(payload)}, nil
}

// ErrUnreadable reports a malformed payload. A retry can't help.
var ErrUnreadable = errors.New("unreadable payload")

// check returns ErrUnreadable if the message is malformed.
func (m Message) check() error {
	var told struct {
		Contract *string
		Amount   *float64 // only validated here; PostgreSQL parses the exact value
	}
	err := json.Unmarshal([]byte(m.Payload), &told)
	if err != nil || m.ID == "" || told.Contract == nil || told.Amount == nil {
		return fmt.Errorf("%w: an id, a text contract and a number amount are needed: %v", ErrUnreadable, err)
	}
	return nil
}

// ErrConflict means that a known id arrived with a different payload. Such a message is never booked or acknowledged.
var ErrConflict = errors.New("payload conflict")
