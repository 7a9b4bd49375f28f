package main

import (
	"bufio"
	"io"
	"maps"
	"strings"
	"testing"

	"lostreply/harness/judge"
	"lostreply/harness/judge/core"
	"lostreply/harness/try/tell"
)

func TestReview(t *testing.T) {
	answers := judge.Answers(judge.Harm{})
	questions := []tell.Question{
		{Subjects: []tell.Subject{{Name: "a", Answers: answers}, {Name: "b", Answers: answers}}},
		{Subjects: []tell.Subject{{Name: "unfinished", Answers: answers}}, NeedsTime: true},
		{Subjects: []tell.Subject{{Name: "c", Answers: answers}}},
	}
	for _, c := range []struct {
		typed      string
		want       core.Roles
		isComplete bool
	}{
		{"n\ny\n", core.Roles{"a": core.Ignore, "b": core.Ignore, "c": core.Result}, true},
		{"s\nyes\nNo\nl\n", core.Roles{"a": core.Result, "b": core.Ignore}, false},
		{"\nnot sure\nl\ns\n n \n", core.Roles{"c": core.Ignore}, false}, // there is no default
		{"s\ny\nq\nn\n", core.Roles{"a": core.Result}, false},
		{"y\n", core.Roles{"a": core.Result, "b": core.Result}, false}, // the input ends
	} {
		got, isComplete := review(t.Context(), questions, bufio.NewScanner(strings.NewReader(c.typed)), io.Discard)
		if !maps.Equal(got, c.want) || isComplete != c.isComplete {
			t.Errorf("%q: got %v, %t; want %v, %t", c.typed, got, isComplete, c.want, c.isComplete)
		}
	}
}
