package search

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"time"

	"lostreply/harness/check"
	"lostreply/harness/internal/items"
	"lostreply/harness/internal/known"
	"lostreply/harness/internal/report"
	"lostreply/harness/internal/runner"
	"lostreply/harness/internal/search/plan"
)

// State is all that the result of a search depends on, without secrets. It can be saved as JSON, so that a search can
// be continued or joined from shards. [State.Result] judges it, and needs neither the scenario nor the programs.
type State struct {
	// Header names the scenario, and has the entries of its run without a fault.
	Header report.Result
	// At is the position of the key `faults`.
	At      string
	Start   time.Time
	Horizon time.Duration
	// SkipsTime is true if the steps make a run longer than its horizon.
	SkipsTime bool
	// Checks has the positions of the scenario's checks, as in report.Entry.At. Those from FirstExpected on judge the runs
	// with a fault.
	Checks        []string
	FirstExpected int
	MustFail      runner.ExpectedFailures

	// Known has the accepted failures, which KnownFile lists for the Case of the scenario's matrix.
	Known           []known.Entry
	KnownFile, Case string
	// Respelled has the Trial.Name for each fault that the file has under one of its OtherNames. Known has only the former.
	Respelled map[string]string
	// Redated has the name in the file for each fault of Known whose date has moved. The file keeps that name, and its day.
	Redated map[string]string
	// IsVariant is true if the programs are not those that the scenario is about. CanAccept is true if they are, and the
	// result is saved for `accept`.
	IsVariant, CanAccept bool

	// Races has the position of each `concurrently` step that gets faults. A complete search must have tested them
	// all, and each kind that the Selection names.
	Races     []string
	Selection Selection
	// SinglePrograms lists the programs that have `one_instance`.
	SinglePrograms []string
	// Notes say what the plan leaves out, and Problems why it is not what the scenario asks for.
	Notes    []string
	Problems []report.Entry
	// Unchecked lists the effects that no check would miss.
	Unchecked []report.Entry
	// Omitted is that of report.Search.
	Omitted []string
	// IsNarrowed is true if the command line has excluded faults.
	IsNarrowed bool
	// IsQuick is true if the search has only the quick faults. Quick counts those, and Total all faults, before the
	// command line narrows or shards them.
	IsQuick      bool
	Quick, Total int
	// Pairs counts the further faults that the runs of this search have shown.
	Pairs int
	// Excluded has the faults that the scenario's `at` and `not_at` leave out, and UnselectedKinds the kinds that it
	// does not ask for.
	Excluded        []*Trial
	UnselectedKinds []string
	// Unselected has the other faults that the command line leaves out.
	Unselected []*Trial
	// Groups has the Trial.Group of the faults of all shards, as this one has planned them.
	Groups []string
	// Shard is the part of the faults that this state has.
	Shard Shard

	Baseline Trial
	// Trials has the faults. It is empty if the run without a fault did not pass.
	Trials []*Trial
}

// Shard is the part Index of Count parts, from 1. The zero value is the whole.
type Shard struct{ Index, Count int }

// Trial is one fault of a search, and the outcome of its run.
type Trial struct {
	// ID and Group are those of plan.Planned. Order is the fault's index in plan.InTableOrder.
	ID, Group string
	Order     int
	// Kind, Target and Text are those of report.SearchedFault. Site is the part of Text that describes the point.
	Kind, Target, Text, Site string
	// Name is that of plan.Planned, with a number if an earlier fault has it too.
	Name known.Fault
	// OtherNames are those of plan.Planned, numbered likewise, and AllData is that of plan.Place. They matter only until the
	// faults begin.
	OtherNames []known.Fault `json:"-"`
	AllData    []string      `json:"-"`
	// Predecessors has the names of the known faults that may have moved here, and MovedFrom those of them that excuse
	// its failures: see moves.go.
	Predecessors, MovedFrom []string `json:",omitempty"`
	// Names are those of plan.Place. Race is the position of the `concurrently` step of which the fault holds a side.
	Names []string
	Race  string
	// IsQuick is true if a quick search injects the fault: see plan.Planned.IsQuick. A known failure's faults are too.
	IsQuick bool
	// Data is that of plan.Place, and Turn is the fault's index in plan.RunOrder. They matter only until the faults begin.
	Data []string `json:"-"`
	Turn int      `json:"-"`

	Judgment
}

// Judgment is the outcome of a trial. Known failures count as failures here, because the entries may change meanwhile.
type Judgment struct {
	Outcome  report.FaultOutcome
	Failures []Failure `json:",omitempty"`
	// Vacuous has the lines that have passed although their `of` had no rows.
	Vacuous []Vacuity `json:",omitempty"`
	// Alternatives names the outcomes of `any` that have held.
	Alternatives []string `json:",omitempty"`
	// Problem says why the fault was not injected or is impossible, or why its run is inconclusive.
	Problem report.Entry `json:",omitzero"`
	// ShorterHold is the length of a hold that would not have made a side time out. It is 0 if none has.
	ShorterHold time.Duration `json:",omitempty"`
	// AddedInstance is the program of which the fault has started a second instance. It is empty if the run has passed.
	AddedInstance string `json:",omitempty"`
	// LongHold is the hold for a rival, if it may have outlasted a lease. It is zero if the run has passed.
	LongHold plan.LongHold `json:",omitzero"`
	// SpareServices lists the built-in services that the run has called, although system.yaml lacks them.
	SpareServices []string `json:",omitempty"`
	// FailingCommands lists the workers of `run` steps that have failed at each restart.
	FailingCommands []string `json:",omitempty"`
	// Took is the real time of all runs of the fault.
	Took time.Duration `json:",omitempty"`
	// LacksTimers is true if the run has gone without exact timers, although a check failed: see search.needOf.
	LacksTimers bool `json:",omitempty"`
	// NewWork has the keys of the work that the run shows, and the baseline lacks: see recovery.go.
	NewWork []string `json:",omitempty"`
	// IsRestored is true if a program has started from an image: see starts.go.
	IsRestored bool `json:",omitempty"`
	// Explanation is set only for the runs that the result shows.
	Explanation *Explanation `json:",omitempty"`
}

// Vacuity is a line whose check did not apply to a run, and the reason.
type Vacuity struct {
	Line LineID
	Why  string
}

// Explanation is what a result shows of a run: see report.Cause.
type Explanation struct {
	Story, Notes []string
	Recording    *report.Recording
}

// Failure is a line of a check that has failed in a run.
type Failure struct {
	Line LineID
	// Check names the line as known.Entry does.
	Check string
	Value known.Value
	Entry report.Entry
}

// LineID identifies the line of a check in all runs of a scenario.
type LineID struct {
	// Check is the index in State.Checks, or -1 for an entry that belongs to no check of the scenario.
	Check int
	Title string
	Nth   int // among the lines of the check with that title
}

// lineIDs returns an ID for each entry of a run.
func (s *State) lineIDs(entries []report.Entry) []LineID {
	ids, seen := make([]LineID, len(entries)), map[LineID]int{}
	for i, entry := range entries {
		id := LineID{Check: -1}
		if entry.Kind == report.Check {
			id.Check = slices.Index(s.Checks, entry.At)
			id.Title = entry.Line.Title
		}
		seen[id]++
		ids[i] = LineID{id.Check, id.Title, seen[id]}
	}
	return ids
}

// nameOf returns the title of a line, with a number if it is not the first of a run's lines that have this title. The
// checks under `expect` are counted first, since a run with a fault has no others.
func (s *State) nameOf(id LineID, all []LineID) string {
	alike := items.Filter(all, func(other LineID) bool { return other.Title == id.Title && other.Check >= 0 })
	isExpected := func(other LineID) bool { return other.Check >= s.FirstExpected }
	if at := slices.Index(append(items.Filter(alike, isExpected), items.Without(alike, isExpected)...), id); at > 0 {
		return fmt.Sprintf("%s (%d)", id.Title, at+1)
	}
	return id.Title
}

// outcomeOf returns the outcome of a trial, given the known entries.
func (s *State) outcomeOf(t *Trial) report.FaultOutcome {
	if t.Outcome == report.FaultFailed && !s.hasNewFailure(t, t.Judgment) {
		return report.FaultKnown
	}
	return t.Outcome
}

// with returns the trials that have one of the outcomes.
func (s *State) with(outcomes ...report.FaultOutcome) (trials []*Trial) {
	for _, t := range s.Trials {
		if slices.Contains(outcomes, s.outcomeOf(t)) {
			trials = append(trials, t)
		}
	}
	return trials
}

// passesWithoutFault reports whether the run without a fault allows a search.
func (s *State) passesWithoutFault() bool {
	outcome := s.outcomeOf(&s.Baseline)
	return outcome == report.FaultPassed || outcome == report.FaultKnown
}

// IsValid reports whether a state that was read from a file is one that a search can have saved. The other methods may
// panic if it is not.
func (s *State) IsValid() bool {
	isInvalid := func(t *Trial) bool { return !s.isValidTrial(t) }
	isSkipped := s.Header.Skipped != "" && s.Baseline.Outcome == "" && len(s.Baseline.Failures) == 0
	all := slices.Concat(s.Trials, s.Excluded, s.Unselected)
	return (isSkipped || s.isValid(s.Baseline.Judgment)) && !slices.ContainsFunc(all, isInvalid)
}

func (s *State) isValidTrial(t *Trial) bool {
	return t != nil && len(t.Names) > 0 && s.isValid(t.Judgment)
}

// isValid reports whether a run that was read from a file has an outcome that fits its failures, and the state's checks.
func (s *State) isValid(r Judgment) bool {
	hasNoCheck := func(f Failure) bool { return f.Line.Check < 0 || f.Line.Check >= len(s.Checks) }
	switch r.Outcome {
	case report.FaultFailed:
		return len(r.Failures) > 0 && !slices.ContainsFunc(r.Failures, hasNoCheck)
	case report.FaultPassed, report.FaultImpossible, report.FaultInconclusive, report.FaultNotInjected, report.FaultNotRun:
		return len(r.Failures) == 0
	}
	return false
}

// isFinal reports whether --continue keeps the outcome. It makes the other runs again.
func (r Judgment) isFinal() bool {
	return r.Outcome == report.FaultPassed || r.Outcome == report.FaultFailed || r.Outcome == report.FaultImpossible
}

// ErrShards is wrapped by the errors of [Merge].
var ErrShards = errors.New("the shards don't fit together")

// Merge returns the state of a whole search, given that of each of its shards.
func Merge(shards []*State) (*State, error) {
	shards = slices.SortedFunc(slices.Values(shards), func(a, b *State) int { return a.Shard.Index - b.Shard.Index })
	first := shards[0].Header
	for i, each := range shards {
		switch {
		case each.Shard != Shard{i + 1, len(shards)}:
			return nil, fmt.Errorf("%w: %s has %d of %d shards", ErrShards, first.Scenario, len(shards), each.Shard.Count)
		case each.IsQuick != shards[0].IsQuick:
			return nil, fmt.Errorf("%w: only one of shards 1 and %d ran with --quick", ErrShards, i+1)
		case each.Header.Version != first.Version || len(each.Checks) != len(shards[0].Checks) ||
			each.Header.Variant != first.Variant:
			return nil, fmt.Errorf("%w: shards 1 and %d ran different versions of %s", ErrShards, i+1, first.Scenario)
		}
	}
	isSkipped := func(s *State) bool { return s.Header.Skipped != "" }
	ran := items.Without(shards, isSkipped)
	if len(ran) == 0 {
		return shards[0], nil
	}
	failed := slices.IndexFunc(ran, func(s *State) bool { return !s.passesWithoutFault() })
	merged := *ran[max(0, failed)]
	merged.Shard, merged.Trials, merged.Pairs = Shard{}, nil, 0
	if failed >= 0 {
		return &merged, nil
	}
	planned := map[string]bool{}
	for _, each := range ran {
		merged.Trials = append(merged.Trials, each.Trials...)
		merged.Pairs += each.Pairs
		merged.IsNarrowed = merged.IsNarrowed || each.IsNarrowed
		for _, problem := range each.Problems {
			if !slices.ContainsFunc(merged.Problems, problem.HasSameText) {
				merged.Problems = append(slices.Clip(merged.Problems), problem)
			}
		}
		merged.Header.Duration = max(merged.Header.Duration, each.Header.Duration)
		for _, group := range each.Groups {
			planned[group] = true
		}
	}
	slices.SortStableFunc(merged.Trials, inOrder)
	merged.matchMoves()
	for _, t := range merged.Trials {
		delete(planned, t.Group)
	}
	for _, each := range items.Filter(shards, isSkipped) {
		text := fmt.Sprintf("shard %d was skipped: %s", each.Shard.Index, each.Header.Skipped)
		problem := report.Entry{Kind: report.Inconclusive, At: merged.At, Text: text}
		merged.Problems = append(slices.Clip(merged.Problems), problem)
		merged.IsNarrowed = true
	}
	if len(planned) > 0 && len(ran) == len(shards) {
		merged.addUncovered(ran, planned)
	}
	return &merged, nil
}

// addUncovered reports the groups of faults that a shard has planned, but not the shard to which they belong. If the
// whole plan of some shard was injected, the search is as complete as one without shards, which has only one plan.
func (s *State) addUncovered(shards []*State, uncovered map[string]bool) {
	text := fmt.Sprintf("no shard injected %d faults, because their runs without a fault differ", len(uncovered))
	isCovered := func(shard *State) bool {
		return !slices.ContainsFunc(shard.Groups, func(group string) bool { return uncovered[group] })
	}
	if slices.ContainsFunc(shards, isCovered) {
		s.Notes = append(slices.Clip(s.Notes), text)
		return
	}
	s.IsNarrowed = true
	s.Problems = append(slices.Clip(s.Problems), report.Entry{
		Kind: report.Inconclusive, At: s.At, Text: text,
		Context: []string{"give all shards the same environment, or run this search without --shard"},
	})
}

func inOrder(a, b *Trial) int { return cmp.Or(a.Order-b.Order, cmp.Compare(a.ID, b.ID)) }

// hasFailure reports whether the run has failed in the same line with the same value.
func (r Judgment) hasFailure(f Failure) bool {
	return slices.ContainsFunc(r.Failures, func(own Failure) bool { return own.Line == f.Line && own.Value == f.Value })
}

// reason says why a fault was not injected, or why its run is inconclusive. It is empty for other outcomes.
func (r Judgment) reason() string {
	if r.Problem.Kind == report.Check {
		return r.Problem.Line.Title
	}
	return r.Problem.Text
}

func isPassed(e report.Entry) bool {
	return e.Kind == report.Check && e.Line.Verdict == check.Pass && e.Line.Known == ""
}
