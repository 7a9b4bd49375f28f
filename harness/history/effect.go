package history

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"time"
)

// Effect is a lasting change: a committed row, a key of a store, a message in a queue, an object in a bucket, a call that a fake
// accepted, or a file.
//
// Before and After are plain JSON values, as encoding/json gives them with UseNumber: nil, bool, string, json.Number,
// []any or map[string]any. So an effect is the same after it was saved and read back, and 64-bit numbers stay exact.
// [Plain] makes such a value.
type Effect struct {
	// Place is the name of the store or the service where it happened.
	Place string     `json:"place"`
	Kind  EffectKind `json:"kind"`
	// Object is the table, the key, the queue, the name of the call, or the path of the file.
	Object string `json:"object"`
	// ID tells this effect's target from the others of its Object: a row's primary key, a call's idempotency key. It is
	// empty if there is none.
	ID string `json:"id,omitempty"`
	// Before is nil if the target did not exist, and After is nil if it was removed.
	Before any `json:"before,omitempty"`
	After  any `json:"after,omitempty"`
	// Transaction is the same for the effects that happened at once at one Place. It starts at 1, and grows in the order
	// of the commits there.
	Transaction int `json:"transaction"`
	// Committed is the date of the commit by the server's own clock; zero if that is not known.
	Committed time.Time `json:"committed,omitzero"`
	// Roughly means that Committed may be off by seconds.
	Roughly bool `json:"roughly,omitempty"`
	// Operation is the ID of the operation that caused it; 0 if that is not known.
	Operation int `json:"operation,omitempty"`
}

// EffectKind says what an [Effect] changed.
type EffectKind string

// The kinds of effects.
const (
	RowEffect  EffectKind = "row"
	KeyEffect  EffectKind = "key"
	CallEffect EffectKind = "call"
	FileEffect EffectKind = "file"
	// An ObjectEffect is about an object in a bucket. Its value has the fields key, size and sha256.
	ObjectEffect EffectKind = "object"
	// A MessageEffect adds a message to a queue, or removes it for good. Its value has the field BodyField.
	MessageEffect EffectKind = "message"
)

// The fields of a message.
const (
	BodyField = "body"
	DeadField = "dead" // true if the broker has given up on it, and has moved it here
)

// Plain returns v as it is after it was written as JSON and read back. See [Effect].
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

// Parse returns the plain value of a JSON text.
func Parse(text string) (plain any, err error) {
	data := []byte(text)
	if !json.Valid(data) { // a decoder would stop after the first value
		return nil, errors.New("the text is no JSON")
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
