package verdict

import (
	"fmt"
	"strings"
	"testing"

	"lostreply/harness/internal/oracle"
	"lostreply/harness/internal/oracle/compare"
)

func TestGroupQuestions(t *testing.T) {
	for name, c := range map[string]struct {
		runs []string // each has its classes, between commas
		want string
	}{
		"the rows of one sign-up": {[]string{"users: more,teams: more"}, "[[users: more teams: more]]"},
		"rows that also occur apart": {
			[]string{"users: more,teams: more", "users: more"}, "[[users: more] [teams: more]]",
		},
		"two directions of one name": {[]string{"codes: more", "codes: fewer"}, "[[codes: more] [codes: fewer]]"},
		"an extra and a missing row": {[]string{"log: more,codes: fewer"}, "[[log: more] [codes: fewer]]"},
		"a counter and a balance": {
			[]string{"a.tries: higher,a.cents: higher"}, "[[a.tries: higher] [a.cents: higher]]",
		},
		"texts of one table": {
			[]string{"a.by: unfinished,a.at: unfinished"}, "[[a.by: unfinished a.at: unfinished]]",
		},
	} {
		outcomes := make([]Outcome, len(c.runs))
		for i, run := range c.runs {
			for class := range strings.SplitSeq(run, ",") {
				parsed, _ := compare.ParseException(class)
				table, column, _ := strings.Cut(parsed.Subject, ".")
				anomaly := oracle.Anomaly{
					Topic:   oracle.AboutValue,
					Class:   parsed.Class,
					Subject: table,
					Table:   table,
					Field:   column,
				}
				outcomes[i].Anomalies = append(outcomes[i].Anomalies, anomaly)
			}
		}
		var got [][]string
		for i, q := range groupQuestions(outcomes) {
			got = append(got, nil)
			for _, s := range q.Subjects {
				got[i] = append(got[i], s.AnswerKey())
			}
		}
		if fmt.Sprint(got) != c.want {
			t.Errorf("%s: got %v, want %s", name, got, c.want)
		}
	}
}

func TestAQuestionIsAskedOnceForAllFaults(t *testing.T) {
	got := Decide(shopInput(extraRow, correct, extraRow), nil).Questions()
	if len(got) != 1 || got[0].Faults != 2 {
		t.Errorf("got %d questions, want one that two faults raise", len(got))
	}
}

func TestAFindingListsTheQuestionsOfItsRun(t *testing.T) {
	v := Decide(shopInput(shopRun(charge, crash, logRetry, charge, markPaid)), nil)
	wantStatus(t, v, Failed)
	if listed := v.Findings()[0].Anomalies(); len(v.Questions()) != 0 || len(listed) != 2 {
		t.Errorf("got %d questions and %d listed anomalies, want 0 and 2", len(v.Questions()), len(listed))
	}
}
