package story_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"lostreply/harness/history"
	"lostreply/harness/internal/historytest"
	"lostreply/harness/internal/report/story"
)

type fields = historytest.Fields

const legend = "(+ marks what happens only with the fault)"

// failureOf records a program with and without its fault. The failed check reads the column status, and counts calls.
func failureOf(program func(b *historytest.Builder, hasFault bool)) story.Failure {
	record := func(hasFault bool) history.History {
		b := historytest.New()
		program(b, hasFault)
		b.Step("check", "")
		return b.History()
	}
	return story.Failure{
		Run: record(true), Baseline: new(record(false)), Since: "ready", AllChanges: "show",
		Redact: strings.NewReplacer("se+cret", "***").Replace,
		Reads: func(e history.Effect, column string) bool {
			return column == "status" || column == "" && e.Object == "jobs"
		},
		Counts: func(op *history.Operation) bool { return op.Call != nil },
	}
}

// told returns a story with single spaces.
func told(f story.Failure) (lines []string) {
	for _, line := range story.Text(story.Explain(f).Lines) {
		lines = append(lines, strings.Join(strings.Fields(line), " "))
	}
	return lines
}

func expectLines(t *testing.T, f story.Failure, want ...string) {
	t.Helper()
	if difference := cmp.Diff(want, told(f)); difference != "" {
		t.Errorf("-want +got:\n%s", difference)
	}
}

func expectTexts(t *testing.T, f story.Failure, counts map[string]int) {
	t.Helper()
	text := strings.Join(told(f), "\n")
	for part, want := range counts {
		if got := strings.Count(text, part); got != want {
			t.Errorf("the story has %q %d times, want %d:\n%s", part, got, want, text)
		}
	}
}

func TestStuckWorkShowsThePollAndTheMissingWrite(t *testing.T) {
	f := failureOf(func(b *historytest.Builder, hasFault bool) {
		worker := b.Start("worker")
		worker.Insert("jobs", 1, fields{"status": "todo"})
		b.Mark("ready")
		if claim := worker.Update("jobs", 1, fields{"status": "doing"}); hasFault {
			worker.Kill(claim)
			worker = b.Start("worker")
		} else {
			worker.Update("jobs", 1, fields{"status": "done"})
		}
		for i := range 23 {
			b.Wait(time.Hour)
			worker.Insert("heartbeats", i, fields{"at": i})
			poll := historytest.Statement("select", "jobs", "select (select 1 where a = b) from jobs where \"jobs\".\"status\" = $1 limit 1\n$1 = todo")
			poll.Reply.Idle = true
			worker.Do(poll)
		}
	})
	f.Step = "step 2"
	expectLines(t, f,
		"the fault comes in or after step 2",
		"worker saves jobs.status: todo → doing ✓ saved",
		"✗ killed before it hears that this is saved",
		"… 1 h later",
		"restarted 23 times: finds no row in jobs where status = todo",
		"… the work makes no further progress for 23 h",
		"only without the fault: worker saves jobs.status: doing → done",
	)
}

func TestARaceShowsWhatEachSideRead(t *testing.T) {
	expectLines(t, failureOf(func(b *historytest.Builder, hasFault bool) {
		server, client := b.Start("web"), b.Start("client")
		server.Insert("seats", 1, fields{"status": "free"})
		b.Mark("ready")
		read := func(status string) *history.Operation {
			server.Do(historytest.Statement("select", "settings", "select * from settings"))
			lock := historytest.Statement("select", "guests", "select from guests for update")
			lock.Access = history.Locks
			server.Do(lock)
			op := historytest.Statement("select", "seats", "select * from seats")
			op.Reply.Table = &history.Table{Columns: []string{"a", "b", "c", "Seat_status"}, Rows: [][]string{{"1", "2", "3", status}}}
			return server.Do(op)
		}
		first := client.Request("web", "POST /book")
		held := read("free")
		if !hasFault {
			server.Update("seats", 1, fields{"status": "ann"})
			b.Respond(first, 200, "")
			second := client.Request("web", "POST /book")
			read("ann")
			b.Respond(second, 409, "")
			return
		}
		second := client.Request("web", "POST /book")
		read("free")
		server.Update("seats", 1, fields{"status": "bob"})
		b.Respond(second, 200, "")
		b.StepAt("release", held.At(history.Reply))
		server.Update("seats", 1, fields{"status": "ann"})
		b.Respond(first, 200, "")
	}),
		"client [A] sends POST /book",
		"web [A] locks guests",
		"web [A] reads seats, and gets Seat_status free",
		"✗ its reply is withheld while others run",
		"client [B] sends POST /book",
		"web [B] locks guests",
		"+ web [B] reads seats, and gets Seat_status free",
		"+ web [B] saves seats.status: free → bob ✓ saved",
		"client [B] gets 200",
		"+ web [A] saves seats.status: bob → ann ✓ saved",
		"+ client [A] gets 200",
		"only without the fault: web saves seats.status: free → ann",
		"only without the fault: client gets 409 for POST /book",
		legend,
	)
}

func TestDuplicatesSurviveWhatBothRunsHave(t *testing.T) {
	expectTexts(t, failureOf(func(b *historytest.Builder, hasFault bool) {
		worker := b.Start("worker")
		worker.Call("stripe.pay", "a", fields{"amount": 4900})
		var last *history.Operation
		for letter := 'a'; letter <= 'z'; letter++ {
			last = worker.Insert(string(letter), fmt.Sprint("id7", hasFault), fields{"token": fmt.Sprint("x9", hasFault)})
		}
		if hasFault {
			worker.Kill(last)
			restarted := b.Start("worker")
			for i := range 5 {
				restarted.Call("stripe.pay", fmt.Sprint(i), fields{"amount": 4900})
			}
		}
	}), map[string]int{"at stripe": 2, "+ restarted 5 times: ": 1, "row in a ": 0, "+ worker": 0, "only without": 0})
}

func TestManyCheckedChangesKeepTheFirstAndTheLast(t *testing.T) {
	f := failureOf(func(b *historytest.Builder, hasFault bool) {
		worker := b.Start("worker")
		if first := worker.Insert("jobs", 1, fields{"status": "new"}); hasFault {
			b.Inject("sever", first)
			for letter := 'a'; letter <= 'z'; letter++ {
				worker.Update("jobs", 1, fields{"status": string(letter)})
			}
		}
	})
	expectTexts(t, f, map[string]int{"new → a": 1, "y → z": 1, "m → n": 0, "16 more of the checked changes and calls: show": 1})
	f.AllChanges = ""
	expectTexts(t, f, map[string]int{"→": 26})
	f.Baseline = nil
	expectTexts(t, f, map[string]int{"→": 26, "+": 0})
}

func TestALongStoryKeepsTheLastCheckedCall(t *testing.T) {
	f := failureOf(func(b *historytest.Builder, hasFault bool) {
		worker := b.Start("worker")
		if first := worker.Insert("feeds", 1, fields{"state": "new"}); hasFault {
			b.Inject("blackhole", first)
			for table := range strings.FieldsSeq("a b c d e f g h i j") {
				worker.Insert(table, 1, fields{"state": "new"})
			}
		}
		worker.Call("hooks.announce", "", fields{})
	})
	expectTexts(t, f, map[string]int{"hooks": 1, "more of the checked": 0})
}

func TestADeletionIsNamed(t *testing.T) {
	f := failureOf(func(b *historytest.Builder, hasFault bool) {
		worker := b.Start("worker")
		worker.Insert("jobs", 1, fields{"status": "todo"})
		if deletion := worker.Delete("jobs", 1); hasFault {
			worker.Kill(deletion)
		}
	})
	expectTexts(t, f, map[string]int{"saves the deletion of a row in jobs (status todo)": 1})
}

func TestLogsShowTheirMessage(t *testing.T) {
	for want, output := range map[string][]string{
		"job 1 timed out":                         {"job 1 begins", `\x1b[?25l\x1b[31m2027-01-12 23:50:01,123 job 1 timed out\x1b[0m`},
		"KeyError: 'options'":                     {"Traceback (most recent call last):", `  File "app.py", line 3`, "KeyError: 'options'"},
		"bad key ***":                             {`{"msg":"bad key se\u002Bcret"}`},
		"error: job failed: socket hang up":       {`{"level":50,"time":1,"pid":7,"msg":"job failed","err":{"message":"socket hang up"}}`},
		"http: panic serving a: nil":              {"2027/01/12 23:50:01 http: panic serving a: nil", "goroutine 7 [running]:"},
		"thread 'a' panicked at m.rs:2:5: no row": {"thread 'a' panicked at m.rs:2:5:", "no row"},
	} {
		f := failureOf(func(b *historytest.Builder, hasFault bool) {
			if write := b.Start("worker").Insert("jobs", 1, fields{"status": "doing"}); hasFault {
				b.Inject("blackhole", write)
			}
		})
		f.Baseline.Workers[0].Output = []string{"job 7 begins"}
		f.Run.Workers[0].Output, f.Run.Workers[0].OutputAfter = output, []int{2, 2, 2}
		expectLines(t, f,
			"worker saves a new row in jobs (status doing) ✓ saved",
			"✗ gets no more replies, although this is saved",
			"+ worker logs "+want,
			legend,
		)
	}
}

func TestAKeyThatOnlyThisRunKeepsIsShown(t *testing.T) {
	f := failureOf(func(b *historytest.Builder, _ bool) { b.Start("worker") })
	key := func(name string, transaction int, value any) history.Effect {
		return history.Effect{Place: "redis", Kind: history.KeyEffect, Object: name, Transaction: transaction, After: value}
	}
	f.Run.Effects = []history.Effect{key("heartbeat", 1, "7"), key("unacked:w1", 2, []any{"job"})}
	f.Baseline.Effects = []history.Effect{key("heartbeat", 1, "8"), key("unacked:w2", 2, []any{"job"}), key("unacked:w2", 3, nil)}
	expectLines(t, f, "in the end, unacked:w1: 1 item")
}

func TestDifferentValuesAreNotToldAsARepeat(t *testing.T) {
	expectTexts(t, failureOf(func(b *historytest.Builder, hasFault bool) {
		worker := b.Start("worker")
		if first := worker.Insert("jobs", 1, fields{"status": 100}); hasFault {
			b.Inject("sever", first)
			for _, left := range []int{90, 80, 70, 60} {
				worker.Update("jobs", 1, fields{"status": left})
			}
		}
	}), map[string]int{"100 → 90 (and 2 more like it)": 1, "70 → 60": 1, "times": 0})
}

func TestTheSurplusQueryIsThatOfTheRetry(t *testing.T) {
	expectTexts(t, failureOf(func(b *historytest.Builder, hasFault bool) {
		worker, skipped := b.Start("worker"), historytest.Statement("insert", "jobs", "insert into jobs")
		skipped.Reply = history.Message{Idle: true, EmptyWrite: true}
		if first := worker.Insert("jobs", 1, fields{"status": "new"}); hasFault {
			b.Inject("sever", first)
			worker.Do(skipped)
		}
		b.Wait(time.Hour)
		worker.Do(skipped)
	}), map[string]int{"+ worker inserts no row into jobs": 1, "later": 0})
}

func TestAMissingCallNamesTheWorkerThatLacksIt(t *testing.T) {
	expectTexts(t, failureOf(func(b *historytest.Builder, hasFault bool) {
		first, second := b.Start("first"), b.Start("second")
		if claim := first.Insert("jobs", 1, fields{"status": "new"}); hasFault {
			b.Inject("blackhole", claim)
		} else {
			first.Call("stripe.pay", "a", fields{"order": 1})
		}
		second.Call("stripe.pay", "b", fields{"order": 1})
	}), map[string]int{"only without the fault: first calls": 1, "fault: second": 0})
}

func TestARetryThatBothRunsHaveIsNotMarked(t *testing.T) {
	for isUsual, marks := range map[bool]int{true: 0, false: 1} {
		expectTexts(t, failureOf(func(b *historytest.Builder, hasFault bool) {
			web, client := b.Start("web"), b.Start("client")
			request := client.Request("web", "POST /orders")
			if hasFault || isUsual {
				b.Respond(request, 500, "")
				request = client.Retry(request)
			}
			if saved := web.Insert("jobs", 1, fields{"status": "new"}); hasFault {
				b.Inject("sever", saved)
			}
			b.Respond(request, 200, "")
		}), map[string]int{"client sends POST /orders again": 1, "+ client sends POST /orders again": marks})
	}
}

func TestOnlyTheSameWriteIsDoneAgain(t *testing.T) {
	for key, repeats := range map[string]int{"a": 1, "b": 0} {
		expectTexts(t, failureOf(func(b *historytest.Builder, hasFault bool) {
			worker := b.Start("worker")
			if first := worker.Redis("set", "a", "1"); hasFault {
				b.StepAt("sever", history.Event{Operation: first, Phase: history.Reply, Message: &first.Reply})
				worker.Redis("set", key, "1")
			}
		}), map[string]int{"done again": repeats})
	}
}

func TestAReadWithManyRowsSaysThatItShowsOnlySome(t *testing.T) {
	expectTexts(t, failureOf(func(b *historytest.Builder, hasFault bool) {
		worker := b.Start("worker")
		if first := worker.Insert("jobs", 1, fields{"status": "new"}); hasFault {
			b.Inject("sever", first)
			read := worker.Select("jobs")
			read.Reply.Table = &history.Table{Columns: []string{"status"}, Rows: [][]string{{"a"}, {"b"}, {"c"}}}
		}
	}), map[string]int{"status c in its first rows": 1})
}

func TestAnUncaughtExceptionIsShownHoweverLongTheStoryIs(t *testing.T) {
	for want, output := range map[string][]string{
		`Exception in thread "scheduler" java.lang.NullPointerException`: {
			`Exception in thread "scheduler" java.lang.NullPointerException`, "\tat Scheduler.run(Scheduler.java:7)",
		},
		"Exception in thread Thread-1: KeyError: 'id'": {"Exception in thread Thread-1:", `  File "app.py", line 3`, "KeyError: 'id'"},
	} {
		f := failureOf(func(b *historytest.Builder, hasFault bool) {
			worker := b.Start("worker")
			if write := worker.Insert("jobs", 1, fields{"status": "doing"}); hasFault {
				b.Inject("blackhole", write)
				for name := range strings.FieldsSeq("a b c d e f g h i j k l m n o p q r s t") {
					worker.Insert(name, 1, fields{"status": "new"})
					worker.Insert("log_"+name, 1, fields{"text": "new"})
				}
			}
		})
		output = append([]string{"IOError: first", "IOError: second"}, output...)
		f.Run.Workers[0].Output, f.Run.Workers[0].OutputAfter = output, []int{2, 2, 9, 9, 9}
		expectTexts(t, f, map[string]int{"logs " + want: 1})
	}
}

func TestARowThatIsUpdatedBeforeItsCommitIsShownAsItIsSaved(t *testing.T) {
	expectTexts(t, failureOf(func(b *historytest.Builder, hasFault bool) {
		worker := b.Start("worker")
		worker.Begin()
		worker.Insert("jobs", 1, fields{"status": "blank"})
		worker.Update("jobs", 1, fields{"status": "filled"})
		if commit := worker.Commit(); hasFault {
			b.Inject("kill", commit)
		}
	}), map[string]int{"blank": 0, "a new row in jobs (status filled)": 1})
}

func TestAChangeInALongValueIsNotShownAsARepeatedWrite(t *testing.T) {
	long := strings.Repeat("a long text ", 5)
	expectTexts(t, failureOf(func(b *historytest.Builder, hasFault bool) {
		b.Seed("jobs", 1, fields{"status": "new", "usage": long + "one"})
		worker := b.Start("worker")
		worker.Update("jobs", 1, fields{"status": "sent"})
		if write := worker.Update("jobs", 1, fields{"status": "sent", "usage": long + "two"}); hasFault {
			b.Inject("kill", write)
		}
	}), map[string]int{"once more": 0})
}
