package model

import (
	"encoding/json"
	"strings"
	"testing"
)

// The official clients test the formats: see examples/recipes/services/tools.yaml.
func TestTurns(t *testing.T) {
	script := Script{Tools: []Tool{{Name: "search"}, {Name: "book"}}, Text: "Booked."}
	const (
		both     = `"tools": [{"name": "search"}, {"function": {"name": "book"}}]`
		user     = `{"role": "user", "content": "Hi"}`
		result   = `{"role": "tool"}`
		toolUsed = `{"role": "user", "content": [{"type": "tool_result"}]}`
	)
	for name, row := range map[string]struct{ path, request, want string }{
		"the first tool":          {"/chat/completions", both + `, "messages": [` + user + `]`, `"search"`},
		"the second tool":         {"/chat/completions", both + `, "messages": [` + user + `,` + result + `]`, `"book"`},
		"the answer":              {"/chat/completions", both + `, "messages": [` + user + `,` + result + `,` + result + `]`, "Booked."},
		"the next question":       {"/chat/completions", both + `, "messages": [` + result + `,` + result + `,` + user + `]`, `"search"`},
		"no tool is offered":      {"/chat/completions", `"messages": [` + user + `]`, "Booked."},
		"one tool is offered":     {"/chat/completions", `"tools": [{"name": "book"}]`, `"book"`},
		"tools are forbidden":     {"/chat/completions", both + `, "tool_choice": "none"`, "Booked."},
		"a result is no question": {"/v1/messages", both + `, "messages": [` + user + `,` + toolUsed + `]`, `"book"`},
		"only the last result":    {"/v1/responses", both + `, "input": [{"type": "function_call_output", "call_id": "call_2_r"}]`, "Booked."},
	} {
		var request object
		if err := json.Unmarshal([]byte("{"+row.request+"}"), &request); err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		api, _ := APIAt(row.path)
		if got := encode(api.Reply("1", request, script).Fields); !strings.Contains(got, row.want) {
			t.Errorf("%s: got %s, want %s", name, got, row.want)
		}
	}
}

// Faults come after half of a stream's events. They would show less if that had none of the content, or all of it.
func TestHalfOfAStreamHasHalfOfTheContent(t *testing.T) {
	scripts := []Script{{Text: "first second last"}, {Tools: []Tool{{Name: "t", Arguments: object{"a": "first second last"}}}}}
	for _, path := range []string{"/chat/completions", "/responses", "/messages"} {
		for _, script := range scripts {
			for _, includesUsage := range []bool{false, true} {
				api, _ := APIAt(path)
				request := object{"tools": []any{object{"name": "t"}}, "stream_options": object{"include_usage": includesUsage}}
				events := strings.Split(strings.TrimSpace(api.Reply("1", request, script).Stream), "\n\n")
				half := strings.Join(events[:len(events)/2], "\n")
				if !strings.Contains(half, "first") || strings.Contains(half, "last") {
					t.Errorf("%s, %+v: the first half is\n%s", path, script, half)
				}
			}
		}
	}
}

func TestUsageIn(t *testing.T) {
	for body, want := range map[string]Usage{
		`{"usage": {"prompt_tokens": 7, "completion_tokens": 3}}`:                   {7, 3},
		`data: {"input_tokens":10,"output_tokens":1}` + "\n" + `"output_tokens":25`: {10, 25},
		`{"text": "{\"input_tokens\": 9}"}`:                                         {},
	} {
		if got, isReported := UsageIn(body); got != want || isReported != (want != Usage{}) {
			t.Errorf("%s: got %v, %t; want %v", body, got, isReported, want)
		}
	}
}
