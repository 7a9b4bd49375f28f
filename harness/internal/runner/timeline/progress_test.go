package timeline

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"lostreply/harness/history"
)

// Each row is a second write, five seconds after the first. The run began at 1798761600 in Unix time.
func TestWhatIsNews(t *testing.T) {
	text := func(text string) history.Message { return history.Message{Text: text} }
	values := func(values string) history.Message { return history.Message{Values: values} }
	for _, row := range []struct {
		name          string
		first, second history.Message
		want          string
	}{
		{"the same", text("set seen = now()"), text("set seen = now()"), "a repeat"},
		{"another time", text("set seen = 1798761600"), text("set seen = 1798761605"), "a repeat"},
		{"an id as long as a time", text("where id = 1000000001"), text("where id = 1000000002"), "alike"},
		{"another id", text("where id = 1"), text("where id = 2"), "alike"},
		{"a number with a fraction", text("set load = 0"), text("set load = 0.25"), "alike"},
		{"another word", text("set state = 'due'"), text("set state = 'paid'"), "new"},
		{"no text", history.Message{}, history.Message{}, "alike"},
		{"values with another time", values("beat 1798761600.25"), values("beat 1798761605.5"), "a repeat"},
		{"other values", values("job ann"), values("job bob"), "alike"},
	} {
		news := ProgressTracker{Start: time.Unix(1798761600, 0)}
		for i, request := range []history.Message{row.first, row.second} {
			op := &history.Operation{Kind: history.Query, Command: history.Command{Verb: "update"}, Request: request}
			op.Reply = history.Message{Values: "OK", Time: time.Duration(i) * 5 * time.Second}
			news.classify(op.At(history.Reply))
		}
		got := "a repeat"
		if news.seen.NewAt > 0 {
			got = "new"
		} else if news.seen.SimilarAt > 0 {
			got = "alike"
		}
		if got != row.want {
			t.Errorf("%s: it is %s, want %s", row.name, got, row.want)
		}
	}
}

func TestARepeatedKindIsProgressOnlyAFewTimes(t *testing.T) {
	var tracker ProgressTracker
	write := func(id int, countsRepeats bool) Activity {
		op := &history.Operation{Kind: history.Query, Request: history.Message{Text: fmt.Sprint("where id = ", id)}}
		tracker.classify(op.At(history.Reply))
		return tracker.TakeActivity(countsRepeats)
	}
	got := []Activity{write(0, true), write(0, true)}
	want := []Activity{NewKindOfWrite, NoActivity}
	for id := 1; id <= 20; id++ { // a backlog with small steps leaves all counts for its later rest
		got, want = append(got, write(id, false)), append(want, Routine)
	}
	for id := 1; id <= maxCounted; id++ {
		got, want = append(got, write(20+id, true)), append(want, Progressed)
	}
	got, want = append(got, write(99, true)), append(want, Routine)
	if !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}
