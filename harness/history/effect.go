package history

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"time"
)

// Effect is a durable change: a committed row, a key of a store, a message in a queue, an object in a bucket, a call
// that a fake accepted, or a file.
//
// Before and After are generic JSON values, as encoding/json decodes them with UseNumber: nil, bool, string,
// json.Number, []any or map[string]any. So an effect survives a JSON round trip, and 64-bit numbers stay exact. [Plain]
// converts a value to this form.
type Effect struct {
	// Place is the name of the affected store or service in system.yaml, such as "main" or "stripe".
	Place string     `json:"place"`
	Kind  EffectKind `json:"kind"`
	// Object is the table, the key, the queue, the name of the call, or the path of the file.
	Object string `json:"object"`
	// OtherSpelling also selects a table of PostgreSQL. It is public.orders for orders, and job for pgboss.job. It equals
	// Object if only that tells the table from another. It is empty for other stores, and is never serialized.
	OtherSpelling string `json:"-"`
	// ID identifies the changed item within Object: a row's primary key, or a call's idempotency key. It may be empty.
	ID string `json:"id,omitempty"`
	// Verb is the command that changed a key, as the server has logged it, such as "lpop" for BLPOP. It may be empty.
	Verb string `json:"verb,omitempty"`
	// Before is nil if the target did not exist, and After is nil if it was removed.
	Before any `json:"before,omitempty"`
	After  any `json:"after,omitempty"`
	// Transaction numbers the transactions of one Place in commit order, from 1. Effects with the same number were
	// applied atomically.
	Transaction int `json:"transaction"`
	// Committed is the commit timestamp by the server's clock, or zero if it is unknown.
	Committed time.Time `json:"committed,omitzero"`
	// Roughly means that Committed may be off by seconds.
	Roughly bool `json:"roughly,omitempty"`
	// Session is that of the operation which has committed the effect, or 0 if the server's log does not say that.
	Session uint32 `json:"session,omitempty"`
	// Operation is the ID of the operation that caused the effect, or 0 if it is unknown.
	Operation int `json:"operation,omitempty"`
}

// Action returns "insert", "update" or "delete".
func (e Effect) Action() string {
	switch {
	case e.Before == nil:
		return "insert"
	case e.After == nil:
		return "delete"
	}
	return "update"
}

// Evicted is the Effect.Verb of a key that a scenario's step has deleted. No operation has caused that effect.
const Evicted = "evict"

// EffectKind says what an [Effect] changed.
type EffectKind string

// The kinds of effects.
const (
	RowEffect  EffectKind = "row"
	KeyEffect  EffectKind = "key"
	CallEffect EffectKind = "call"
	FileEffect EffectKind = "file"
	// ObjectEffect changes an object in an S3 bucket. Its value has the fields key, size and sha256.
	ObjectEffect EffectKind = "object"
	// MessageEffect adds a message to a queue, or removes one permanently. Its value has the field BodyField.
	MessageEffect EffectKind = "message"
)

// Field names in the value of a MessageEffect.
const (
	BodyField = "body"
	DeadField = "dead" // true if the broker has dead-lettered the message
)

// Plain converts v to a generic JSON value by encoding and decoding it. See [Effect].
func Plain(v any) (plain any, err error) {
	data, err := json.Marshal(v)
	if err == nil {
		err = decode(data, &plain)
	}
	if err != nil {
		return nil, fmt.Errorf("make a plain JSON value: %w", err)
	}
	return plain, nil
}

// Parse decodes text into a generic JSON value, with numbers as json.Number.
func Parse(text string) (plain any, err error) {
	data := []byte(text)
	if !json.Valid(data) { // a decoder would stop after the first value
		return nil, errors.New("the text is not JSON")
	}
	err = decode(data, &plain)
	return plain, err
}

// decode reads JSON with exact numbers. It refuses unknown keys: they mean that another version wrote the text.
func decode(data []byte, into any) error {
	decoder := json.NewDecoder(bytes.NewReader(data))
	decoder.UseNumber()
	decoder.DisallowUnknownFields()
	return decoder.Decode(into)
}
