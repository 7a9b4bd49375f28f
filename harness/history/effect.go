package history

// Effect is a lasting change: a committed row, a key of a store, a call that a fake accepted, or a file.
//
// Before and After are plain JSON values, as encoding/json gives them with UseNumber: nil, bool, string, json.Number,
// []any or map[string]any. So an effect is the same after it was saved and read back, and 64-bit numbers stay exact.
// [Plain] makes such a value.
type Effect struct {
	// Place is the name of the store or the service where it happened.
	Place string     `json:"place"`
	Kind  EffectKind `json:"kind"`
	// Object is the table, the key, the name of the call, or the path of the file.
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
}

// EffectKind says what an [Effect] changed.
type EffectKind string

// The kinds of effects.
const (
	RowEffect  EffectKind = "row"
	KeyEffect  EffectKind = "key"
	CallEffect EffectKind = "call"
	FileEffect EffectKind = "file"
)
