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

// explained returns the story of a run whose failed check reads the column status, with single spaces.
func explained(h history.History, f story.Failure) (lines []string) {
	f.IsEvidence = true
	f.Checked = story.RelevantEffects(h, func(_ history.Effect, column string) bool { return column == "status" })
	for _, line := range story.Text(story.Explain(h, f)) {
		lines = append(lines, strings.Join(strings.Fields(line), " "))
	}
	return lines
}

func expectLines(t *testing.T, got []string, want ...string) {
	t.Helper()
	if difference := cmp.Diff(want, got); difference != "" {
		t.Errorf("-want +got:\n%s", difference)
	}
}

func TestStuckWorkEndsTheStory(t *testing.T) {
	b := historytest.New()
	worker := b.Start("worker")
	worker.Insert("jobs", 1, historytest.Fields{"status": "todo"})
	b.Mark("ready")
	b.Wait(time.Minute)
	worker.Kill(worker.Update("jobs", 1, historytest.Fields{"status": "doing"}))
	restarted := b.Start("worker")
	for i := range 23 {
		b.Wait(time.Hour)
		restarted.Insert("heartbeats", i, historytest.Fields{"at": i})
	}
	b.Step("check", "")
	h := b.History()
	expectLines(t, explained(h, story.Failure{Since: h.Marked("ready").After, IsUnfinished: true}),
		"worker saves jobs.status: todo → doing ✓ saved",
		"✗ killed before it hears that this is saved",
		"… worker is restarted, and the work makes no further progress for 23 h",
	)
}

func TestAWorkerThatHangsIsNotRestarted(t *testing.T) {
	b := historytest.New()
	b.Inject("blackhole", b.Start("worker").Insert("jobs", 1, historytest.Fields{"status": "doing"}))
	b.Wait(2 * time.Hour)
	b.Start("worker").Exit(0)
	b.Step("check", "")
	h := b.History()
	h.Workers[0].Output, h.Workers[0].OutputAfter = []string{"job 1 begins", "job 1 timed out"}, []int{2, 2}
	baseline := history.History{Workers: []history.Worker{{Output: []string{"job 7 begins"}}}}
	expectLines(t, explained(h, story.Failure{IsUnfinished: true, Baseline: baseline}),
		"worker saves a new row in jobs (status doing) ✓ saved",
		"✗ gets no more replies, although this is saved",
		"worker logs job 1 timed out",
		"… the work makes no further progress for 2 h",
	)
}

func TestARaceShowsBothSides(t *testing.T) {
	b := historytest.New()
	server, client := b.Start("web"), b.Start("client")
	do := func(session uint32, verb, table string, reply history.Message) *history.Operation {
		op := historytest.Statement(verb, table, verb+" "+table)
		op.Session, op.Reply = session, reply
		return server.Do(op)
	}
	first := client.Request("web", "POST /grants")
	do(1, "select", "settings", history.Message{})
	held := do(1, "select", "oauth2_grant", history.Message{Idle: true})
	second := client.Request("web", "POST /grants")
	do(2, "select", "settings", history.Message{})
	do(2, "select", "oauth2_grant", history.Message{Idle: true})
	do(2, "insert", "oauth2_grant", history.Message{})
	b.Respond(second, 201, "")
	b.StepAt("release", held.At(history.Reply))
	failed := do(1, "insert", "oauth2_grant", history.Message{ErrorCode: "23505"})
	b.Respond(first, 500, "")
	h := b.History()
	h.Workers[0].Output = []string{"ERROR in handler", "Traceback:", "db.IntegrityError: duplicate key"}
	h.Workers[0].OutputAfter = []int{failed.Reply.Sequence, failed.Reply.Sequence, failed.Reply.Sequence}
	expectLines(t, explained(h, story.Failure{}),
		"client [A] sends POST /grants",
		"web [A] reads oauth2_grant, and finds nothing",
		"✗ its reply is withheld while others run",
		"client [B] sends POST /grants",
		"web [B] reads oauth2_grant, and finds nothing",
		"web [B] saves oauth2_grant ✓ saved",
		"client [B] gets 201",
		"web [A] sends insert oauth2_grant to PostgreSQL refused: 23505 (unique violation)",
		"web logs db.IntegrityError: duplicate key",
		"client [A] gets 500",
	)
}

func TestALongStoryKeepsItsResponses(t *testing.T) {
	b := historytest.New()
	server, client := b.Start("web"), b.Start("client")
	server.Kill(server.Insert("orders", 1, historytest.Fields{"status": "new"}))
	b.Start("web").Update("orders", 1, historytest.Fields{"status": "paid"})
	for i := range story.MaxLines {
		b.Respond(client.Request("web", fmt.Sprint("POST /", i)), 200, "")
	}
	text := strings.Join(explained(b.History(), story.Failure{}), "\n")
	if strings.Count(text, "gets 200") != story.MaxLines || !strings.Contains(text, "restarted web saves orders") {
		t.Errorf("the story is:\n%s", text)
	}
}

func TestALongStoryKeepsTheFirstOfTwoCharges(t *testing.T) {
	b := historytest.New()
	first, second, client := b.Start("first"), b.Start("second"), b.Start("client")
	order := historytest.Fields{"amount": 4900}
	first.Call("stripe.pay", "a", order)
	for i := range story.MaxLines {
		b.Respond(client.Request("first", fmt.Sprint("POST /", i)), 200, "")
	}
	second.Kill(second.Call("stripe.pay", "b", order))
	text := strings.Join(explained(b.History(), story.Failure{}), "\n")
	if strings.Count(text, "at stripe") != 2 {
		t.Errorf("the story is:\n%s", text)
	}
}
