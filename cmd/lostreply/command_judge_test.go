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

func TestAsk(t *testing.T) {
	answers := judge.Answers(judge.Harm{})
	questions := []tell.Question{
		{Subjects: []tell.Subject{{Name: "a.x", Answers: answers}, {Name: "a.y", Answers: answers}}},
		{Subjects: []tell.Subject{{Name: "b", Answers: answers}}},
	}
	for typed, want := range map[string]core.Roles{
		"1\n2\n1\n":      {"a.x": core.Result, "a.y": core.Ignore, "b": core.Result},
		"\nyes\n 2 \n\n": {"a.y": core.Ignore},
		"2\n":            {"a.x": core.Ignore}, // the input ends, and the answer is kept
	} {
		if got := ask(
			t.Context(),
			questions,
			bufio.NewScanner(strings.NewReader(typed)),
			io.Discard,
		); !maps.Equal(
			got,
			want,
		) {
			t.Errorf("%q: got %v, want %v", typed, got, want)
		}
	}
}
