package provider

import (
	"testing"
	"time"

	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

func TestFilters(t *testing.T) {
	t.Parallel()
	const file = `
calls:
  pay: {post: /pay, creates: {p: paid}}
  list: {get: /pay, lists: {of: p, where: {status: status, id: id}}, returns: {data: "${objects}"}}
objects:
  p: {fields: {id: "${id}", status: "${state}"}, states: {paid: {}, failed: {}}}
`
	var service scenario.Service
	if problems := yaml.Load("acme.yaml", []byte(file), &service); len(problems) > 0 {
		t.Fatal(problems)
	}
	for _, row := range []struct {
		filters          map[string]any
		isFound, isGuess bool
	}{
		{map[string]any{"status": "paid"}, true, false},
		{map[string]any{"status": "failed"}, false, false},
		{map[string]any{"status": "pending,paid"}, true, false},
		{map[string]any{"status": []any{"failed", "paid"}}, true, false},
		{map[string]any{"status": "any"}, false, true},
		{map[string]any{"status": map[string]any{"not": "failed"}}, false, true},
		{map[string]any{"status": "any", "id": "p_9"}, false, false},
	} {
		account := New("acme", service)
		account.Do(time.Time{}, Request{Call: service.Calls.Entries[0].Value})
		result := account.Do(
			time.Time{},
			Request{Call: service.Calls.Entries[1].Value, Fields: row.filters, Sent: row.filters},
		)
		if isFound := Field(result.Body, "data.0") != nil; isFound != row.isFound || result.IsGuess != row.isGuess {
			t.Errorf("%+v: got %v, a guess: %t", row, result.Body, result.IsGuess)
		}
	}
}
