package step

import (
	"encoding/json"
	"testing"

	"lostreply/harness/internal/runner/fixture"
	"lostreply/harness/scenario/yaml"
)

func TestValueInAResponse(t *testing.T) {
	t.Parallel()
	const order = `{"id": 9007199254740993, "paid": false, "note": null, "items": [{"sku": "a"}, {"sku": "b"}]}`
	regex := func(expression string) Source { return Source{Regex: yaml.Text{Value: expression}} }
	for _, each := range []struct {
		source Source
		body   string
		want   any // nil if the response lacks the value
	}{
		{Source{JSON: "id"}, order, json.Number("9007199254740993")},
		{Source{JSON: "paid"}, order, false},
		{Source{JSON: "items.1.sku"}, order, "b"},
		{Source{JSON: "$.items[0].sku"}, order, "a"},
		{Source{JSON: "items.2.sku"}, order, nil},
		{Source{JSON: "items"}, order, nil},
		{Source{JSON: "note"}, order, nil},
		{Source{JSON: "id"}, "Bad Gateway", nil},
		{Source{Header: "Location"}, order, nil},
		{regex(`href="(.*)"`), `<a href="/use?a=1&amp;copy=2&copy=3">`, "/use?a=1&copy=2&copy=3"},
		{regex(`\d+`), "code 4711", "4711"},
		{regex(`\d+`), "no code", nil},
	} {
		got, isFound := each.source.valueIn(fixture.Reply{Body: each.body})
		if isFound != (each.want != nil) || isFound && got != each.want {
			t.Errorf("%+v in %s: got %#v, %t, want %#v", each.source, each.body, got, isFound, each.want)
		}
	}
}
