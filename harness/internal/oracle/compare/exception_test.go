package compare

import (
	"strings"
	"testing"
)

func TestShortSyntax(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]Exception{
		"orders.status: other words":          {Class: Class{"orders.status", "", OtherWords}, Limit: 1},
		"smtp.send (Re: tips (new)): more x3": {Class: Class{"smtp.send", "Re: tips (new)", More}, Limit: 3},
		"paid (or refunded): violated x2":     {Class: Class{"paid (or refunded)", "", Violated}, Limit: 2},
		"orders.status:review: unfinished":    {Class: Class{"orders.status:review", "", Unfinished}, Limit: 1},
	} {
		if got, isValid := ParseException(text); !isValid || got != want || got.String() != text {
			t.Errorf("%q is %#v, and is written as %q", text, got, got)
		}
	}
	for _, text := range []string{"orders", "orders.status:review", "orders: many"} {
		if _, isValid := ParseException(text); isValid {
			t.Errorf("%q is valid", text)
		}
	}
}

func TestSharesSubject(t *testing.T) {
	t.Parallel()
	for pair, want := range map[string]bool{
		"pay: more|pay: fewer":                           true,
		"orders: more|orders.status: unfinished":         true,
		"pay: more|pay:key: more":                        true,
		"mail (Welcome): fewer|mail: more":               true,
		"mail (Welcome): fewer|mail (Tips): fewer":       false,
		"orders.status: unfinished|orders.tries: higher": false,
		"orders: more|orders_log: more":                  false,
	} {
		first, second, _ := strings.Cut(pair, "|")
		a, _ := ParseException(first)
		b, _ := ParseException(second)
		if a.SharesSubject(b.Class) != want || b.SharesSubject(a.Class) != want {
			t.Errorf("%s: want %t", pair, want)
		}
	}
}
