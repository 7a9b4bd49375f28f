package history

import (
	"bytes"
	"encoding/json"
	"fmt"
)

// Plain returns v as it is after it was written as JSON and read back. See [Effect].
func Plain(v any) (any, error) {
	data, err := json.Marshal(v)
	if err != nil {
		return nil, fmt.Errorf("write a value as JSON: %w", err)
	}
	decoder := json.NewDecoder(bytes.NewReader(data))
	decoder.UseNumber()
	var plain any
	if err := decoder.Decode(&plain); err != nil {
		return nil, fmt.Errorf("read a value back from JSON: %w", err)
	}
	return plain, nil
}
