package step

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"time"

	"lostreply/fakes"
	"lostreply/harness/check"
	"lostreply/harness/history"
	"lostreply/harness/internal/entity"
	"lostreply/harness/internal/items"
	"lostreply/harness/internal/report"
	"lostreply/harness/internal/runner/fixture"
	"lostreply/harness/internal/runner/timeline"
	"lostreply/harness/internal/sandbox/process"
	"lostreply/harness/internal/store"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// Check compares a value with an expectation. It gives one `ok` or `FAIL` line, or one for each named column.
type Check struct {
	At      yaml.Position `key:"-"`
	Title   string        `key:"title" doc:"The check's name in the output. Default: the subject's name."`
	As      string        `key:"as" doc:"A name for unchanged_since and changed_since."`
	Within  time.Duration `key:"within" doc:"Retry until it passes, and fail if that takes longer than this after the previous step."`
	Of      yaml.Text     `key:"of" doc:"A fact that must have rows. Otherwise the check is inconclusive. With never, any table or query. In a search, any one run must have them."`
	Exposes string        `key:"exposes" doc:"In a negative control: the anomaly that this check expects, such as a second charge."`
	scenario.Subject
	scenario.Comparison
	Never      yaml.Text `key:"never" one:"subject" min:"1" doc:"In place of a subject and a comparison: a query over the run, which must return no rows."`
	Invariants yaml.Text `key:"invariants" one:"subject" min:"1" doc:"In place of a subject and a comparison: all, or the name of one invariant of the system."`
}

// Traits returns the step's properties.
func (*Check) Traits() scenario.Traits {
	return scenario.Reports | scenario.Passive | scenario.NeedsProgress | scenario.Untraced
}

// Doc returns the step's description for the language reference.
func (*Check) Doc() string {
	return "Compare a fact, a journal, effects, requests, a worker's exit or a file with what is expected."
}

func (s *Check) extraTime() time.Duration { return s.Within }

// Plan checks the comparison, and tells the plan that the scenario has a check.
func (s *Check) Plan(p *scenario.Plan) {
	p.CountCheck(s.Line != nil)
	if s.Within > 0 && p.Scenario.Faults != nil && slices.Contains(ChecksIn(p.Scenario.Expect), s) {
		p.Problemf(s.At, "a search evaluates `expect` at its horizon, so within would be no deadline: leave it out, and "+
			"set the scenario's horizon, or compare times in a query")
	}
	if s.Invariants.Value != "" {
		s.planInvariants(p)
		return
	}
	if s.Never.Value != "" {
		planNever(p, s.Never, s.Of)
		allowed := Check{At: s.At, Title: s.Title, Within: s.Within, Of: s.Of, Never: s.Never}
		if !reflect.DeepEqual(*s, allowed) {
			p.Problemf(s.At, "never must return no rows: leave out all other keys but title, of, within and known")
		}
		if s.Title == "" {
			p.Problemf(s.At, "a query has no name: add a title that says what must hold")
		}
		return
	}
	if s.Exposes != "" {
		p.MarkExposed()
	}
	if s.Ended != nil && s.Ended.Exit != nil {
		p.ExpectExit(s.At, *s.Ended.Exit, s.Worker)
	}
	p.ValidateComparison(s.At, &s.Subject, &s.Comparison)
	s.lint(p)
	if s.Of.Value != "" {
		p.ValidateFact(s.Of)
	}
	if s.As != "" {
		p.NameCheck(s.At, s.As)
	}
	if s.UnchangedSince.Value != "" && s.Within > 0 {
		p.Problemf(s.At, "unchanged_since holds at once or never: leave within out")
	}
}

// Do compares once, or repeatedly until the comparison holds or Within has passed.
func (s *Check) Do(ctx context.Context, fx *fixture.Fixture) ([]report.Entry, error) {
	compare := evaluate
	if s.Within > 0 {
		compare = evaluateWithRetry
	}
	lines, isLate := fx.MissedDeadlines[s.At]
	if !isLate {
		var err error
		if lines, err = compare(ctx, fx, s); err != nil {
			return nil, err
		}
	}
	entries := make([]report.Entry, 0, len(lines))
	for _, line := range lines {
		entries = append(entries, checkEntry(line, s.At, lastLinesOf(fx, s.Worker)))
	}
	failed := slices.IndexFunc(lines, func(line check.Line) bool { return line.Verdict != check.Pass })
	if failed >= 0 && fx.ShowsFacts() && !isLate { // the facts have changed since then
		entries[failed].Facts = allFacts(ctx, fx, s.fresh())
	}
	return entries, nil
}

// fresh reports whether the check reads the database as it is now. The checks under `expect` share one snapshot, but a
// check that retries would never see a change there.
func (s *Check) fresh() bool { return s.Within > 0 }

// evaluateWithRetry evaluates until the check passes or its time runs out. If the time runs out during a read, the
// previous result counts.
func evaluateWithRetry(ctx context.Context, fx *fixture.Fixture, step *Check) (latest []check.Line, err error) {
	gaveUp := fx.Time.Poll(ctx, step.Within, func(ctx context.Context) (bool, error) {
		// Look for ended workers before evaluate. Otherwise a worker could act and end between the two, unseen.
		lastAttempt := haveEnded(fx, step.Worker)
		lines, evalErr := evaluate(ctx, fx, step)
		if evalErr != nil && ctx.Err() != nil && latest != nil {
			return false, evalErr
		}
		latest, err = lines, evalErr
		return lastAttempt || err != nil || allPass(latest), nil
	})
	if gaveUp != nil && !errors.Is(gaveUp, timeline.ErrWaitExpired) { // its time has not passed
		return nil, fixture.Inconclusive{Reason: fmt.Sprintf("check: %v", gaveUp)}
	}
	return latest, err
}

func allPass(lines []check.Line) bool {
	return !slices.ContainsFunc(lines, func(line check.Line) bool { return line.Verdict != check.Pass })
}

func lastLinesOf(fx *fixture.Fixture, names scenario.Names) []string {
	var lines []string
	for _, name := range names {
		if worker, err := fx.Worker(name.Value); err == nil {
			lines = append(lines, worker.LastLines()...)
		}
	}
	return lines
}

// evaluate reads the subject once, and compares it.
func evaluate(ctx context.Context, fx *fixture.Fixture, step *Check) ([]check.Line, error) {
	expanded, err := withCaptures(fx, step)
	title := cmp.Or(step.Title, subjectName(&step.Subject))
	if err != nil && fx.Supervisor.HasBegun() {
		return []check.Line{withoutValue(fx, title, err)}, nil
	} else if err != nil {
		return nil, err
	}
	if subjectName(&expanded.Subject) != subjectName(&step.Subject) {
		expanded.Title = title // it must be the same in every run
	}
	return evaluateExpanded(ctx, fx, expanded)
}

func evaluateExpanded(ctx context.Context, fx *fixture.Fixture, step *Check) ([]check.Line, error) {
	if step.Invariants.Value != "" {
		return checkInvariants(ctx, fx, step), nil
	}
	if step.Never.Value != "" {
		_, line, err := evaluateNever(ctx, fx, step.Title, step.Never, step.Of, step.fresh())
		return []check.Line{line}, err
	}
	if len(step.Worker) > 0 {
		return evaluateWorkers(fx, step)
	}
	table, err := readSubject(ctx, fx, &step.Subject, step.fresh())
	if err != nil {
		return nil, err
	}
	if step.As != "" {
		fx.Remember(step.As, table)
	}
	return compareTable(ctx, fx, step, table, step.fresh())
}

// compareTable compares the subject of a check, which has been read.
func compareTable(
	ctx context.Context, fx *fixture.Fixture, step *Check, table check.Table, fresh bool,
) ([]check.Line, error) {
	comparison, err := comparisonOf(fx, step.Field, &step.Comparison)
	if err != nil {
		return nil, err
	}
	named := []string{step.Field}
	if step.Row != nil {
		named = yaml.Names(*step.Row)
	}
	table = withColumns(table, items.Filter(named, func(name string) bool { return slices.Contains(table.EmptyColumns, name) }))
	expectation := check.Expectation{Comparison: comparison, Title: step.Title, Exposes: step.Exposes}
	vacuous := ""
	if step.Of.Value != "" {
		existing, err := fx.Fact(ctx, step.Of.Value, fresh)
		if err != nil {
			return nil, err
		}
		// A fault may rightly prevent the work, and another run of a search may reach it.
		if len(existing.Rows) == 0 && (fx.Supervisor.HasBegun() || fx.Scenario().IsRunOfSearch) {
			vacuous = step.Of.Value + " is empty"
		} else if !fx.Supervisor.HasBegun() {
			expectation.Requires = &check.RequiredRows{Name: step.Of.Value, Table: existing}
		}
	}
	name := subjectName(&step.Subject)
	if step.Effects.Value != "" { // the name has values, and reports take titles for public
		name = fx.Scenario().Secrets().Redact(name)
	}
	lines := check.Compare(name, table, expectation)
	for i := range lines {
		lines[i].Vacuous, lines[i].IsOfResponses = vacuous, step.Requests.Value != ""
	}
	return lines, nil
}

func subjectName(subject *scenario.Subject) string {
	switch {
	case subject.Fact.Value != "":
		return subject.Fact.Value
	case subject.Journal.Value != "":
		return subject.Journal.Value
	case subject.Effects.Value != "" && len(subject.With.Entries) > 0:
		var values []string
		for _, entry := range subject.With.Entries {
			values = append(values, entry.Name+" "+cmp.Or(entry.Value, "empty"))
		}
		return fmt.Sprintf("%s effects with %s", subject.Effects.Value, strings.Join(values, ", "))
	case subject.Effects.Value != "":
		return subject.Effects.Value + " effects"
	case subject.Requests.Value != "":
		return "requests of " + subject.Requests.Value
	case subject.File.Value != "":
		return subject.File.Value
	default:
		return strings.Join(subject.Worker.Values(), ", ")
	}
}

// readSubject reads the data that a check compares: a query result, a fake's call log, recorded changes, a worker's
// HTTP requests or a file.
func readSubject(ctx context.Context, fx *fixture.Fixture, subject *scenario.Subject, fresh bool) (check.Table, error) {
	switch {
	case subject.Fact.Value != "":
		return fx.Fact(ctx, subject.Fact.Value, fresh)
	case subject.Journal.Value != "":
		return fakes.Journal(fx.History().Calls(subject.Journal.Value)), nil
	case subject.Effects.Value != "":
		return readEffects(ctx, fx, wantedEffects(subject), subject.Sum)
	case subject.Requests.Value != "":
		table := check.Table{Columns: []string{"request", "outcome", "errors"}}
		isClient := func(id history.WorkerID) bool { return id.Worker == subject.Requests.Value }
		for _, s := range fx.History().ClientRequests(isClient) {
			if len(subject.With.Entries) == 0 || entity.HasResponse(s, wantedEffects(subject).With) {
				table.Rows = append(table.Rows, []any{s[0].Label(), s.Outcome(), int64(s.ServerErrors())})
			}
		}
		return table, nil
	default:
		table, err := fx.Files.Read(subject.File.Value)
		if errors.Is(err, fs.ErrNotExist) {
			table.Missing = "no worker wrote the file " + subject.File.Value // its name may be misspelt
			return table, nil
		}
		return table, err
	}
}

func wantedEffects(subject *scenario.Subject) entity.Selection {
	wanted := entity.Selection{Group: subject.Effects.Value, With: entity.State{}, Expired: subject.Expired}
	for _, entry := range subject.With.Entries {
		wanted.With[entry.Name] = entry.Value
	}
	return wanted
}

// readEffects returns the final state of the changed rows, keys or calls that match wanted, with a column for each
// field, or only the sum of the field summed.
func readEffects(ctx context.Context, fx *fixture.Fixture, wanted entity.Selection, summed string) (check.Table, error) {
	place, name, _ := strings.Cut(wanted.Group, ".")
	h := fx.History()
	inStore, err := fx.Stores.Effects(ctx, place)
	if at := slices.IndexFunc(inStore, func(e history.Effect) bool { return e.OtherSpelling == name }); at >= 0 && name != "" {
		wanted.Group = place + "." + inStore[at].Object
	}
	h.Effects = slices.Concat(h.Effects, inStore)
	records := entity.AllIn(h)
	if err != nil && !slices.ContainsFunc(records, func(r *entity.Entity) bool { return r.Group == wanted.Group }) {
		return check.Table{}, fixture.Inconclusive{
			Reason: fmt.Sprintf("the effects in %s are not known: %v", wanted.Group, err),
		}
	}
	if !slices.ContainsFunc(records, func(r *entity.Entity) bool { return r.Group == wanted.Group }) {
		if err := requireTable(ctx, fx, wanted.Group); err != nil {
			return check.Table{}, err
		}
	}
	if summed != "" {
		return check.Table{Columns: []string{summed}, Rows: [][]any{{wanted.Sum(records, summed)}}}, nil
	}
	records = wanted.In(records)
	table := check.Table{EmptyColumns: emptyColumns(inStore, wanted.Group)}
	for _, r := range records {
		table.Columns = slices.AppendSeq(table.Columns, maps.Keys(r.Final()))
	}
	table.Columns = slices.Compact(slices.Sorted(slices.Values(table.Columns)))
	for _, r := range records {
		row := make([]any, len(table.Columns))
		for i, name := range table.Columns {
			if value, has := r.Final()[name]; has {
				row[i] = value
			}
		}
		table.Rows = append(table.Rows, row)
	}
	return table, nil
}

// emptyColumns returns the columns that are null or empty in a changed row of a group, and so missing from its entity.State.
func emptyColumns(effects []history.Effect, group string) (names []string) {
	for _, e := range effects {
		row, _ := e.After.(map[string]any)
		for name, value := range row {
			if (value == nil || value == "") && e.Place+"."+e.Object == group && !slices.Contains(names, name) {
				names = append(names, name)
			}
		}
	}
	return names
}

// requireTable returns an error if group, such as "main.orders", names a table that its database lacks. Otherwise a
// check for 0 rows would pass for any misspelt name.
func requireTable(ctx context.Context, fx *fixture.Fixture, group string) error {
	place, name, _ := strings.Cut(group, ".")
	if _, isService := yaml.Get(fx.System().Services, place); isService {
		return nil
	}
	database, hasTables := fx.Stores.Get(yaml.Text{Value: place}).(store.Sampler)
	if !hasTables {
		return nil
	}
	tables, err := database.Tables(ctx)
	if err != nil {
		return fmt.Errorf("list the tables of %s: %w", place, err)
	}
	// One of the two may name the table with its schema. Without one, the name must not fit several tables.
	fitting := items.Filter(tables, func(table string) bool {
		return strings.HasSuffix(table, "."+name) || strings.HasSuffix(name, "."+table)
	})
	if slices.Contains(tables, name) || len(fitting) == 1 {
		return nil
	}
	return fixture.Inconclusive{Reason: place + ": " + yaml.Unknown("table", name, tables)}
}

// comparisonOf converts a comparison of a scenario file. Plan has already checked its form. It fails if the value of an
// earlier check is missing.
func comparisonOf(fx *fixture.Fixture, field string, comparison *scenario.Comparison) (check.Comparison, error) {
	switch {
	case comparison.Rows != nil:
		rows, _ := comparison.Rows.Data.([]yaml.Value)
		return check.Rows(list(rows)), nil
	case comparison.Row != nil:
		return check.Row(pairs(*comparison.Row)), nil
	case comparison.Column != nil:
		return check.Column{Field: field, Values: list(*comparison.Column)}, nil
	case comparison.Set != nil:
		return check.Column{Field: field, Values: list(*comparison.Set), AnyOrder: true}, nil
	case comparison.Count != nil:
		return count(comparison.Count), nil
	case comparison.Matches != nil:
		return check.Matches{Field: field, Pattern: regexp.MustCompile(*comparison.Matches)}, nil
	}
	earlier := cmp.Or(comparison.UnchangedSince.Value, comparison.ChangedSince.Value)
	before, err := fx.Recall(earlier)
	return check.Since{
		Field: field, Step: earlier, Before: before, Changed: comparison.ChangedSince.Value != "",
	}, err
}

// count converts the key `count`: either a number of rows, or a journal's counts by name, such as {effects: 1}.
func count(expected *scenario.Count) check.Comparison {
	if expected.ByName == nil {
		return check.RowCount(expected.Amount)
	}
	var totals check.JournalCounts
	for _, entry := range expected.ByName.Entries {
		totals = append(totals, check.ExpectedCount{Name: entry.Name, Number: check.Amount(entry.Value)})
	}
	return totals
}

// literal converts an expected value. Mappings keep the order of their keys.
func literal(value yaml.Value) any {
	switch data := value.Data.(type) {
	case []yaml.Value:
		return list(data)
	case yaml.Map[yaml.Value]:
		return pairs(data)
	default:
		return data
	}
}

func list(values []yaml.Value) []any {
	literals := make([]any, 0, len(values))
	for _, value := range values {
		literals = append(literals, literal(value))
	}
	return literals
}

func pairs(values yaml.Map[yaml.Value]) check.Map {
	literals := make(check.Map, 0, len(values.Entries))
	for _, entry := range values.Entries {
		literals = append(literals, check.Pair{Key: entry.Name, Value: literal(entry.Value)})
	}
	return literals
}

// maxRows is how many rows of each query result a failed check shows.
const maxRows = 5

// allFacts formats the results of all named queries in system.yaml, to help explain a failed check. It reads the
// current state if fresh is true, and otherwise the check's snapshot. A query that fails shows its error instead.
func allFacts(ctx context.Context, fx *fixture.Fixture, fresh bool) []string {
	var lines, empty []string
	for _, entry := range fx.System().Facts.Entries {
		table, err := fx.Stores.Fact(ctx, entry.Name, fresh)
		if err != nil {
			lines = append(lines, entry.Name+": "+check.Shorten(err.Error()))
			if ctx.Err() != nil { // a locked table used up the time for all facts
				break
			}
			continue
		}
		rows := table.Listing(maxRows)
		switch len(rows) {
		case 0:
			empty = append(empty, entry.Name)
		case 1:
			lines = append(lines, entry.Name+": "+rows[0])
		default:
			lines = append(lines, entry.Name+":")
			for _, row := range rows {
				lines = append(lines, "  "+row)
			}
		}
	}
	if len(empty) > 0 {
		lines = append(lines, "no rows: "+strings.Join(empty, ", "))
	}
	if len(lines) > 0 {
		lines = append(lines, defaultReplies(fx)...)
	}
	return lines
}

// defaultReplies lists the last reply of each fake if system.yaml sets no answer for that call. The check may have
// failed because the worker needs more than the default. In a run with a fault, that is the likelier cause, so there is
// no such advice.
func defaultReplies(fx *fixture.Fixture) []string {
	h := fx.History()
	actsOnEvent := func(s history.Step) bool { return s.Event != 0 }
	if fx.Supervisor.HasBegun() || len(h.Faults()) > 0 || slices.ContainsFunc(h.Steps, actsOnEvent) {
		return nil
	}
	var lines []string
	for _, service := range fx.System().Services.Entries {
		journal := h.Calls(service.Name)
		if len(journal) == 0 {
			continue
		}
		last := journal[len(journal)-1].Call
		isDefault := last.Reply != "" && !last.Recalled && last.Refusal == ""
		if call, _ := yaml.Get(service.Value.Calls, last.Name); call.Answer == nil && isDefault {
			lines = append(lines, fmt.Sprintf("%s replied %s; if a worker needs more, give the call an "+
				"answer: {body: {NAME: VALUE}}", service.Name, check.Shorten(last.Reply)))
		}
	}
	return lines
}

// lint warns of three errors: a check that also passes on an empty database, one with a placeholder that is never
// filled in, and one for a line that the worker may not have printed yet.
func (s *Check) lint(p *scenario.Plan) {
	if expectsNothing(&s.Comparison) && s.Of.Value == "" && s.Fact.Value != "" {
		p.Warnf(s.At, "no row is expected of fact %s: use of: to name a fact whose rows must "+
			"exist, or the check passes on an empty database too", s.Fact.Value)
	}
	for _, name := range scenario.Placeholders(fmt.Sprint(expected(&s.Comparison)...)) {
		p.Warnf(s.At, "${%s} is not replaced in an expected value: only ${matrix.NAME} is", name)
	}
	if s.Line == nil || s.Within > 0 {
		return
	}
	for _, name := range s.Worker {
		worker := p.Worker(name.Value)
		if worker == nil || !worker.RunsFreely() {
			continue
		}
		program, _ := yaml.Get(p.System.Programs, worker.Program)
		hasText := func(line string) bool { return strings.Contains(line, *s.Line) }
		if s.Count == nil && (slices.ContainsFunc(worker.Printed, hasText) ||
			program.Ready != nil && hasText(program.Ready.Line)) {
			continue
		}
		p.Warnf(s.At, "worker %s is still running, so only its output so far is checked: wait for the "+
			"line first (wait: {worker: %s, line: …}) or give within", name.Value, name.Value)
	}
}

// expected returns the values of a comparison's column, set, rows and row, which lint searches for placeholders.
func expected(comparison *scenario.Comparison) []any {
	var values []any
	for _, list := range []*[]yaml.Value{comparison.Column, comparison.Set} {
		if list != nil {
			values = append(values, yaml.Value{Data: *list})
		}
	}
	if comparison.Rows != nil {
		values = append(values, *comparison.Rows)
	}
	if comparison.Row != nil {
		values = append(values, yaml.Value{Data: *comparison.Row})
	}
	return values
}

// expectsNothing reports whether the comparison passes without any rows.
func expectsNothing(comparison *scenario.Comparison) bool {
	switch {
	case comparison.Count != nil:
		return comparison.AllowsZero()
	case comparison.Rows != nil:
		list, _ := comparison.Rows.Data.([]yaml.Value)
		return len(list) == 0
	case comparison.Column != nil:
		return len(*comparison.Column) == 0
	case comparison.Set != nil:
		return len(*comparison.Set) == 0
	default:
		return false
	}
}

// evaluateWorkers checks how workers ended, how many events they had, or what they printed.
func evaluateWorkers(fx *fixture.Fixture, step *Check) ([]check.Line, error) {
	workers, err := workersNamed(fx, step.Worker)
	if err != nil {
		return nil, err
	}
	var lines []check.Line
	switch {
	case step.Ended != nil:
		for _, worker := range workers {
			if step.Ended.Any {
				lines = append(lines, check.CompareAnyEnding(worker.Name, ending(worker)))
			} else {
				lines = append(lines, compareEnding(worker, wantedEnding(step.Ended)))
			}
		}
	case step.Event.Value != "":
		for _, worker := range workers {
			lines = append(lines, countEvents(worker, step))
		}
	case step.Count != nil:
		printed := linesOf(workers)
		lines = append(lines, inconclusiveIfTruncated(printed, check.CompareOutputCount(
			subjectName(&step.Subject), *step.Line, texts(printed), check.Amount(step.Count.Amount))))
	default:
		for _, worker := range workers {
			lines = append(lines, checkPrinted(worker, *step.Line))
		}
	}
	if step.Title != "" && len(lines) == 1 {
		lines[0].Title = step.Title
	}
	for i := range lines {
		lines[i].Exposes = strings.TrimSpace(step.Exposes)
	}
	return lines, nil
}

// countEvents compares the number of a worker's events of one name. Each is counted at its request.
func countEvents(worker *fixture.Worker, step *Check) check.Line {
	event, requests := step.Event.Value, int64(0)
	for _, e := range worker.History().Events() {
		if e.Phase == history.Request && e.Has(event) {
			requests++
		}
	}
	return check.CompareAmount(worker.Name+" "+event, check.Amount(step.Count.Amount), requests)
}

func wantedEnding(ended *scenario.Ended) check.Ending {
	if ended.Exit != nil {
		return check.Ending{Exit: *ended.Exit}
	}
	return check.Ending{Signal: ended.Signal}
}

func linesOf(workers []*fixture.Worker) []process.Line {
	var lines []process.Line
	for _, worker := range workers {
		lines = append(lines, worker.Lines()...)
	}
	return lines
}

// checkPrinted checks that a worker has printed a string.
func checkPrinted(worker *fixture.Worker, text string) check.Line {
	printed := worker.Lines()
	line := check.CompareOutput(worker.Name, text, texts(printed))
	if line.Verdict == check.Pass {
		worker.MarkActive()
		return line
	}
	return inconclusiveIfTruncated(printed, line)
}

// inconclusiveIfTruncated makes the line inconclusive if lostreply did not keep everything that the worker printed.
func inconclusiveIfTruncated(printed []process.Line, line check.Line) check.Line {
	if slices.ContainsFunc(printed, func(each process.Line) bool { return each.Stream == process.Note }) {
		line.Verdict = check.Inconclusive
		line.Why = "the output was truncated at the limit of 16 MiB, and the text may be in the dropped part: print less, " +
			"or wait for the line (wait: {worker: …, line: …})"
	}
	return line
}

// texts returns the lines' texts, those of standard output first. The order in which the two streams are read
// varies, and a check must give the same result in every run.
func texts(lines []process.Line) []string {
	var texts []string
	for _, stream := range []process.Stream{process.Stdout, process.Stderr} {
		for _, line := range lines {
			if line.Stream == stream {
				texts = append(texts, line.Text)
			}
		}
	}
	return texts
}

// AwaitDeadlines evaluates the final checks that have `within`, whose time must not begin only after the wait for
// quiescence. One that does not pass keeps that result. The others are evaluated again, as they might pass only for a moment.
func AwaitDeadlines(ctx context.Context, fx *fixture.Fixture, final []scenario.Step) {
	for _, c := range ChecksIn(final) {
		if c.Within == 0 {
			continue
		}
		limited, cancel := fx.Time.WithDeadline(ctx, fx.Scenario().StepTimeout()+c.Within)
		lines, err := evaluateWithRetry(limited, fx, c)
		cancel()
		if err == nil && !allPass(lines) { // the check's own turn reports an error
			fx.MissedDeadlines[c.At] = lines
		}
	}
}

// FinalChecksStart returns the index where the final checks begin: the checks after the last other step. Like those
// under `expect`, they wait until the workers are quiescent, because before that a check might pass only for a moment.
// A check with a name (`as`) is never a final check: it must read its value at once, for later checks to compare with.
func FinalChecksStart(steps []scenario.Step) int {
	for i, s := range slices.Backward(steps) {
		if check, ok := s.Action.(*Check); !ok && s.Kind != "any" || ok && check.As != "" {
			return i + 1
		}
	}
	return 0
}
