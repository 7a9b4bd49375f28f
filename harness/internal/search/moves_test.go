package search

import (
	"slices"
	"strings"
	"testing"

	"lostreply/harness/internal/known"
	"lostreply/harness/internal/report"
)

// movedState returns a search whose known faults have the value [a]. Each trial is "ROW: SITE | DATA | RESULT", and
// then its other names.
func movedState(faults []string, trials ...string) *State {
	s := stateOf(nil)
	for _, fault := range faults {
		s.Known = append(s.Known, known.Entry{Check: "orders", Was: "[a]", Fault: fault, Reason: "#1"})
	}
	for _, each := range trials {
		parts := strings.Split(each, " | ")
		name := known.ParseFault(parts[0])
		t := &Trial{
			ID: each, Name: name, Kind: kindOf(known.Entry{Fault: parts[0]}),
			Names: []string{name.Place}, AllData: strings.Fields(parts[1]), Judgment: runOf(parts[2]),
		}
		for _, other := range parts[3:] {
			t.OtherNames = append(t.OtherNames, known.ParseFault(other))
		}
		s.Trials = append(s.Trials, t)
	}
	s.followKnown(s.Trials)
	s.matchMoves()
	return s
}

func TestKnownFaultsMove(t *testing.T) {
	const (
		old   = "crash-after-commit: web, at commit of users.quota"
		moved = "crash-after-commit: web, at commit of new audit | audit users | [a]"
		green = "ok orders; known orders [a] ×1"
		red   = "FAIL orders [a] ×1"
	)
	one := []string{old}
	mail := []string{"crash-after-call: web, at POST /send of mail"}
	for name, row := range map[string]struct {
		state *State
		want  string
	}{
		"a further table": {movedState(one, moved), green},
		"another spelling": {
			movedState([]string{"crash-after-call: web, at POST /send"}, mail[0]+" | mail | [a] | crash-after-call: web, at POST /send"), green,
		},
		"a state that is spelled like a table": {
			movedState([]string{"crash-after-commit: web, at commit of orders.status → audit"}, moved), red,
		},
		"one more": {
			movedState(one, moved, "crash-after-commit: web, at commit of users.plan | users | [a]"),
			"known orders [a] ×1; FAIL orders [a] ×1",
		},
		"the old point is still there": {movedState(one, moved, "store-outage: web, at commit of users.quota | users | passed"), red},
		"the new point has an entry": {
			movedState([]string{old, "store-outage: web, at commit of new audit"},
				moved, "store-outage: web, at commit of new audit | audit users | [a]"),
			"known orders [a] ×1; FAIL orders [a] ×1",
		},
		"another row of the kind": {movedState(one, "crash-before-commit: web, at commit of new audit | audit users | [a]"), red},
		"another program":         {movedState(one, "crash-after-commit: worker, at commit of users.plan | users | [a]"), red},
		"another table":           {movedState(one, "crash-after-commit: web, at commit of new user | user | [a]"), red},
		"another route":           {movedState(mail, "crash-after-call: web, at POST /v2/send of mail | mail | [a]"), green},
		"another service":         {movedState(mail, "crash-after-call: web, at POST /send of sms | sms | [a]"), red},
		"another order":           {movedState(one, "crash-after-commit: web, at commit of users; swapped | users | [a]"), red},
		"another value":           {movedState(one, "crash-after-commit: web, at commit of users | users | [b]"), "FAIL orders [b] ×1"},
		"it passes at the new point": {
			movedState(one, "crash-after-commit: web, at commit of users | users | passed"), "ok orders; FAIL this is fixed: orders was [a] (#1)",
		},
		"the first choice is needed by a later fault": {
			movedState([]string{old, "crash-after-commit: web, at commit of codes.used"},
				"crash-after-commit: web, at commit of new audit | audit users codes | [a]",
				"crash-after-commit: web, at commit of users | users | [a]"),
			"ok orders; known orders [a] ×2",
		},
	} {
		if got := brief(row.state.Result()); got != row.want {
			t.Errorf("%s: got %s, want %s", name, got, row.want)
		}
	}
}

func TestShardsShareTheMoves(t *testing.T) {
	var shards []*State
	for i, site := range []string{"commit of users.plan", "commit of users.name"} {
		shard := movedState([]string{"crash-after-commit: web, at commit of users.quota"},
			"crash-after-commit: web, at "+site+" | users | [a]")
		shard.Shard = Shard{i + 1, 2}
		shards = append(shards, shard)
	}
	merged, err := Merge(shards)
	if err != nil {
		t.Fatal(err)
	}
	if got, want := brief(merged.Result()), "known orders [a] ×1; FAIL orders [a] ×1"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestAReasonIsReusedOnlyForItsKind(t *testing.T) {
	s := movedState([]string{"crash-after-commit: web, at commit of users"},
		"crash-after-commit: web, at commit of users | users | [a]",
		"crash-before-commit: web, at commit of users | users | [a]",
		"side-during-side: web, at commit of users | users | [a]")
	result := s.Result()
	if add := result.Known.Add; add[0].Reason != "#1" || add[0].NeedsReason || add[1].Reason != "" || !add[1].NeedsReason {
		t.Errorf("got %+v", add)
	}
	want := "known (#1) under crash (crash right after the commit); now also under race (delay while the other side runs)"
	if hint := result.Entries[1].Hint; !strings.Contains(hint, want) {
		t.Errorf("got %q, want %q", hint, want)
	}
}

func TestOnlyAWholeSearchRenamesAMove(t *testing.T) {
	const old, moved = "crash-after-commit: web, at commit of users.quota", "crash-after-commit: web, at commit of users"
	s := movedState([]string{old}, moved+" | users | [a]")
	if got := s.Result().Known.Rename; got[old] != moved {
		t.Errorf("a whole search renames %v", got)
	}
	s.IsNarrowed = true
	if got := s.Result().Known.Rename; len(got) > 0 {
		t.Errorf("a narrowed search renames %v", got)
	}
}

func TestMovesKeepTheirOrder(t *testing.T) {
	const old, moved = "crash-after-commit: web, at commit of users.quota", "crash-after-commit: web, at commit of users.plan"
	s := movedState([]string{old, old + " (2nd time)"}, moved+" | users | [a]", moved+" (2nd time) | users | [a]")
	if got := s.Result().Known.Rename; got[old] != moved {
		t.Errorf("got %v", got)
	}
}

func TestWhatAKnownFaultAddsToTheQuickSet(t *testing.T) {
	plan := []string{
		"deadlock: web, at update users.plan | users | passed",
		"deadlock: web, at commit of new audit | audit users | passed",
		"deadlock: web, at update codes | codes | passed",
		"deadlock: worker, at update users.plan | users | passed",
		"lock-timeout: web, at update users.plan | users | passed",
		"lock-timeout: web, at delete users | users | passed",
	}
	for fault, want := range map[string][]int{
		"deadlock: web, at update users.plan":  {0},
		"deadlock: web, at update users.quota": {0, 1},
		"deadlock: web, at delete users":       nil,
		"deadlock: web, at update orders":      nil,
		known.WithoutFault:                     nil,
	} {
		s := movedState([]string{fault}, plan...)
		s.markKnownAsQuick(s.Trials)
		var got []int
		for i, trial := range s.Trials {
			if trial.IsQuick {
				got = append(got, i)
			}
		}
		if !slices.Equal(got, want) {
			t.Errorf("%s: got %v, want %v", fault, got, want)
		}
	}
}

func TestAKnownFaultThatIsLeftOutIsNotFixed(t *testing.T) {
	const (
		old   = "deadlock: web, at update users.quota"
		first = "declined-call: web, at POST /pay of bank"
	)
	exclude := func(s *State, last *Trial) { s.Excluded = []*Trial{last} }
	for name, row := range map[string]struct {
		fault, last string
		leaveOut    func(s *State, last *Trial)
		note        string
	}{
		"its point":           {old, old + " | users", exclude, "`at` or `not_at` leaves out the known fault `" + old + "`:"},
		"its new point":       {old, "deadlock: web, at commit of users | users", exclude, "which may now be at `commit of users`"},
		"the fault before it": {old + "; after " + first, first + " | bank", exclude, "`at` or `not_at` leaves out"},
		"its kind": {
			old, old + " | users", func(s *State, _ *Trial) { s.UnselectedKinds = []string{"store-error"} }, "`only` or `skip` leaves out",
		},
		"in a narrowed search": {
			old, old + " | users", func(s *State, last *Trial) { exclude(s, last); s.IsNarrowed = true }, "leaves out the known fault",
		},
		"--quick lacks another table": {
			old, "deadlock: web, at update codes | codes", func(s *State, last *Trial) { s.IsQuick, s.Unselected = true, []*Trial{last} },
			"1 of its 1 known faults no longer fail like that or are not injected",
		},
	} {
		s := movedState([]string{row.fault}, "crash-after-commit: web, at insert log | log | passed", row.last+" | not run")
		last := s.Trials[1]
		s.Trials, last.MovedFrom = s.Trials[:1], last.Predecessors
		row.leaveOut(s, last)
		result := s.Result()
		hasNote := slices.ContainsFunc(result.Entries, func(e report.Entry) bool { return strings.Contains(e.Text, row.note) })
		if got := brief(result); got != "ok orders" || !hasNote {
			t.Errorf("%s: got %s, and %+v", name, got, result.Entries)
		}
	}
}

func TestAKnownFaultAtThisMonthsPartitionFollowsTheMonth(t *testing.T) {
	const written, planned = "crash-after-commit: w, at insert events_2027_01", "crash-after-commit: w, at insert events_2028_06"
	trial := &Trial{Kind: "crash", Name: known.ParseFault(planned), Judgment: Judgment{Outcome: report.FaultPassed}}
	s := &State{Known: []known.Entry{{Check: "events", Was: "2", Fault: written}}, Trials: []*Trial{trial}, CanAccept: true}
	s.Header.Day = "2028-06-06"
	s.followKnown(s.Trials)
	if changes := s.changes(); !trial.owns(s.Known[0]) || len(changes.Rename) > 0 || changes.Remove[0].Fault != written {
		t.Errorf("the entries are %v, and accept would change %v", s.Known, changes)
	}
}
