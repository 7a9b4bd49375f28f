package main

import (
	"slices"
	"testing"
)

func TestParseSeeds(t *testing.T) {
	for text, want := range map[string][]int{
		"7": {7}, "1-3": {1, 2, 3}, "9,2-3,3": {2, 3, 9},
		"": nil, "0": nil, "-1": nil, "3-1": nil, "1-": nil, "1,": nil, "one": nil, "1-99999999": nil,
	} {
		if got, err := parseSeeds(text); !slices.Equal(got, want) || (err != nil) != (want == nil) {
			t.Errorf("%q: got %v, %v; want %v", text, got, err, want)
		}
	}
}
