package plan

import "testing"

func TestIsDocument(t *testing.T) {
	for body, want := range map[string]bool{
		`{"id": 1}`: true, " []\n": true, `<?xml version="1.0"?><a/>`: true, "<Response></Response>": true,
		"": false, "ok": false, "17": false, "[info] done": false, "<!DOCTYPE html><p>": false, "<html></html>": false,
	} {
		if got := isDocument(body); got != want {
			t.Errorf("isDocument(%q) is %t", body, got)
		}
	}
}
