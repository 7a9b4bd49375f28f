package plan

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"lostreply/harness/history"
	"lostreply/harness/internal/items"
	"lostreply/harness/internal/runner/step"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// This file names injection points for users. A name says what the operation does, and has no number, so that it
// stays the same when the program gets another query.

// Place has the names by which users refer to an injection point.
type Place struct {
	// Names are sorted from the most specific one, such as "commit of orders.status → paid", "commit of orders",
	// "commit".
	Names []string
	// Program is the worker that the point belongs to. It is empty if a fault affects the whole workload.
	Program string
	// Data has the tables, keys or queues of a query, or the service of a call.
	Data []string

	state string // the word that the operation writes in place of another, if any
	label string // tells the point from the others of its program, for display
	// spelled has the place in each spelling of its tables. It may be nil if it has none.
	spelled []Place
}

// The names of the points that are no single operation.
var wholeJobNames = map[PointKind]string{
	atSides: "concurrently", atQueue: "messages", atBuyer: "buyer",
	atWebhooks: "webhooks", atSubscription: "subscription",
}

// change is what a transaction does to a table.
type change struct {
	kind                 changeKind
	table, column, value string // column and value are empty unless the kind has them
}

// changeKind is sorted by how well a change names its transaction.
type changeKind int

const (
	toWord changeKind = iota // a column gets a value that reads like a state
	toFlag
	newRow
	deletedRow
	toOther
	toDate
)

func (c change) String() string {
	switch c.kind {
	case toWord, toFlag:
		return c.table + "." + c.column + " → " + c.value
	case newRow:
		return "new " + c.table
	case deletedRow:
		return "deleted " + c.table
	}
	return c.table + "." + c.column
}

// commitOf describes a transaction of the baseline.
type commitOf struct {
	tables  []string
	changes []change // sorted by kind
	// updated identifies the rows in which it changes more than a date.
	updated string
}

// spelled returns a copy of c with another spelling of its tables, or nil if c is nil.
func (c *commitOf) spelled(spell func(table string) string) *commitOf {
	if c == nil {
		return nil
	}
	own := &commitOf{tables: spellAll(c.tables, spell), changes: slices.Clone(c.changes), updated: c.updated}
	for i, each := range own.changes {
		own.changes[i].table = spell(each.table)
	}
	return own
}

func spellAll(tables []string, spell func(table string) string) (all []string) {
	for _, table := range tables {
		all = append(all, spell(table))
	}
	return all
}

// isTelling reports whether a change may name its transaction. One of several columns that get numbers or dates does
// not: which of them change is often chance, as in a heartbeat.
func (c *commitOf) isTelling(own change) bool {
	isRival := func(other change) bool {
		ranksAsHigh := toOther <= other.kind && other.kind <= own.kind
		return other != own && other.table == own.table && ranksAsHigh
	}
	return own.kind < toOther || !slices.ContainsFunc(c.changes, isRival)
}

// commitsByOperation returns the transaction of each write and commit, by the operation's ID.
func commitsByOperation(h history.History) map[int]*commitOf {
	all := map[int]*commitOf{}
	commits := h.Commits()
	for _, e := range h.Effects {
		commit := commits.Of(e.Place, e.Transaction)
		if e.Kind != history.RowEffect || commit.Operation == nil {
			continue
		}
		if all[commit.ID] == nil {
			all[commit.ID] = &commitOf{}
		}
		own := all[commit.ID]
		for _, op := range commit.Statements {
			all[op.ID] = own
		}
		if !slices.Contains(own.tables, e.Object) {
			own.tables = append(own.tables, e.Object)
		}
		changes := changesIn(e)
		if slices.ContainsFunc(changes, func(c change) bool { return c.column != "" && c.kind != toDate }) {
			own.updated += fmt.Sprintln(e.Object, e.ID)
		}
		for _, each := range changes {
			if !slices.Contains(own.changes, each) {
				own.changes = append(own.changes, each)
			}
		}
		slices.SortStableFunc(own.changes, func(a, b change) int { return cmp.Compare(a.kind, b.kind) })
	}
	return all
}

// changesIn returns the changes of a row.
func changesIn(e history.Effect) (all []change) {
	before, existed := e.Before.(map[string]any)
	after, exists := e.After.(map[string]any)
	if !existed {
		return []change{{kind: newRow, table: e.Object}}
	} else if !exists {
		return []change{{kind: deletedRow, table: e.Object}}
	}
	for _, column := range slices.Sorted(maps.Keys(after)) {
		own := change{kind: toOther, table: e.Object, column: column}
		old := fmt.Sprint(before[column])
		value := fmt.Sprint(after[column])
		_, isFlag := after[column].(bool)
		switch {
		case old == value:
			continue
		case isFlag:
			own.kind = toFlag
			own.value = value
		case history.IsPlainWord(old) && history.IsPlainWord(value):
			own.kind = toWord
			own.value = value
		case !history.DateOf(value).IsZero():
			own.kind = toDate
		}
		all = append(all, own)
	}
	return all
}

// placeIn returns the names of p in one spelling of its tables.
func (pl *Plan) placeIn(p Point, way spelling) Place {
	spell := func(table string) string { return pl.spell(p, table, way) }
	if p.PointKind == atInsert {
		table := spell(p.row.table)
		return Place{Names: []string{"new rows of " + table}, Data: []string{table}}
	}
	if p.PointKind == atInput {
		return Place{Names: []string{"connections to " + p.To, "connections"}}
	}
	if name, isWholeJob := wholeJobNames[p.PointKind]; isWholeJob {
		return Place{Names: []string{name}}
	}
	place := Place{Program: pl.instancesOf(p)[0]}
	switch {
	case p.PointKind == atRequest:
		route := labelOf(p.Operation)
		place.Program = p.To
		place.Names = []string{"request " + route, route}
	case p.Kind == history.PeerCall:
		place.Names = []string{labelOf(p.Operation)}
		place.Data = []string{p.To}
	case p.Kind == history.ServiceCall:
		place.Names = []string{p.Event, labelOf(p.Operation)}
		place.Data = []string{p.To}
		if _, isDeclared := pl.scenario.System.Call(p.Event); !isDeclared {
			slices.Reverse(place.Names) // the name stands for several routes
		}
	case p.Has(history.CommitName):
		pl.nameCommit(&place, p, spell)
	case p.PointKind == atBegin:
		pl.nameBegin(&place, p, spell)
	default:
		pl.nameQuery(&place, p, spell)
	}
	return place
}

func (pl *Plan) nameCommit(place *Place, p Point, spell func(table string) string) {
	commit := cmp.Or(pl.commits[p.ID].spelled(spell), &commitOf{})
	place.Data = slices.Clone(commit.tables)
	for _, op := range pl.book.statementsOf(p.At(history.Reply)) { // the change log may be unknown
		if len(commit.tables) == 0 {
			place.Data = append(place.Data, spellAll(op.Writes, spell)...)
		}
	}
	for _, each := range items.Filter(commit.changes, commit.isTelling) {
		place.add("commit of ", each)
	}
	for _, table := range slices.Sorted(slices.Values(place.Data)) {
		place.Names = append(place.Names, "commit of "+table)
	}
	place.Names = append(place.Names, p.Names...)
}

// nameBegin names a BEGIN after the first statement during its transaction that has a table.
func (pl *Plan) nameBegin(place *Place, p Point, spell func(table string) string) {
	hasTable := func(op *history.Operation) bool {
		return op.Access != history.Configures && mainCommandOf(op).Object != ""
	}
	if op := pl.firstDuring(p.Operation, hasTable); op != nil {
		first := mainCommandOf(op)
		first.Object = spell(first.Object)
		place.Names = []string{"begin before " + first.Label()}
		place.Data = []string{first.Object}
	}
	place.Names = append(place.Names, "begin")
}

func (pl *Plan) nameQuery(place *Place, p Point, spell func(table string) string) {
	main := mainCommandOf(p.Operation)
	main.Object = spell(main.Object)
	place.Data = spellAll(p.Writes, spell)
	if target := cmp.Or(main.Object, history.KeyPattern(p.Item)); target != "" {
		main.Object = target
		if !slices.Contains(place.Data, target) {
			place.Data = append(place.Data, target)
		}
	}
	if commit := pl.commits[p.ID].spelled(spell); commit != nil && len(place.Data) == 0 { // a savepoint, for example
		place.Data = commit.tables
		for _, each := range items.Filter(commit.changes, commit.isTelling) {
			place.Names = append(place.Names, main.Verb+" before commit of "+each.String())
		}
	} else if commit != nil && p.MayChange() {
		for _, each := range items.Filter(commit.changes, func(c change) bool { return c.column != "" && commit.isTelling(c) }) {
			hasWord := each.kind == toWord && p.Contains(each.value)
			hasValue := each.kind != toWord || hasWord
			isNamed := each.table == main.Object && p.Mentions(each.column) && hasValue
			commitsAtOnce := each.value != "" && !p.Reply.InTransaction
			writesIndirectly := len(p.Writes) == 0 && hasWord
			isOnlyWrite := commitsAtOnce || writesIndirectly
			if isNamed {
				place.add(main.Verb+" ", each)
			} else if isOnlyWrite { // a function or a trigger makes the change
				place.add(main.Label()+" of ", each)
			}
		}
	}
	place.Names = slices.Concat(place.Names, []string{main.Label()}, p.Names)
}

// add appends the name for a change.
func (p *Place) add(prefix string, c change) {
	if len(p.Names) == 0 && c.kind == toWord {
		p.state = c.value
	}
	p.Names = append(p.Names, prefix+c.String())
}

// qualifyPlaces adds the program to the names of each point. That form comes first if two programs have the same name.
func qualifyPlaces(points []Point) {
	programs := map[string]map[string]bool{}
	for _, p := range points {
		if programs[p.Place.Names[0]] == nil {
			programs[p.Place.Names[0]] = map[string]bool{}
		}
		programs[p.Place.Names[0]][p.Place.Program] = true
	}
	for i, p := range points {
		if p.Place.Program == "" {
			continue
		}
		var qualified []string
		for _, name := range p.Place.Names {
			qualified = append(qualified, name+" in "+p.Place.Program)
		}
		points[i].Place.Names = slices.Concat(p.Place.Names, qualified)
		if len(programs[p.Place.Names[0]]) > 1 {
			points[i].Place.Names = slices.Concat(qualified, p.Place.Names)
		}
	}
}

// labelPlaces describes each point. Only those that would look alike get a name from their statement, a number or
// their step. Known failures keep the labels, so they have no line and no checksum.
func (pl *Plan) labelPlaces(points []Point) {
	alike := map[string][]*Point{}
	for i, p := range points {
		label := p.Place.Names[0]
		if p.Kind != history.Query && p.PointKind&atWholeJob == 0 {
			p.Nth = 0
			label = p.site()
		}
		if p.isStartUp && p.PointKind != atWrite {
			label += " at start-up"
		}
		if p.Incarnation > 1 && p.PointKind != atRequest {
			label += fmt.Sprint(" after restart ", p.Incarnation-1)
		}
		points[i].Place.label = label
		alike[p.Place.Program+label] = append(alike[p.Place.Program+label], &points[i])
	}
	for _, all := range alike {
		seen := map[string]int{}
		for _, p := range all {
			detail := pl.detailOf(p, items.Filter(all, func(other *Point) bool { return other.step == p.step }))
			p.Place.label += detail
			key := detail + " " + p.step
			if seen[key]++; seen[key] > 1 {
				p.Place.label += fmt.Sprintf(" (%s time)", ordinal(max(seen[key], p.iteration)))
			}
			if slices.ContainsFunc(all, func(other *Point) bool { return other.step != p.step }) {
				p.Place.label += " in " + p.step
			}
		}
	}
}

func ordinal(n int) string {
	if last := n % 10; 1 <= last && last <= 3 && n%100/10 != 1 {
		return fmt.Sprint(n, []string{"st", "nd", "rd"}[last-1])
	}
	return fmt.Sprint(n, "th")
}

// detailOf returns what tells p's statement from the different ones among some points, such as " for update", or "".
func (pl *Plan) detailOf(p *Point, all []*Point) string {
	locks := func(p *Point) bool { return p.Kind == history.Query && p.Transactional && p.Access == history.Locks }
	if len(all) > 1 && locks(p) && len(items.Filter(all, locks)) == 1 {
		return " for update"
	} else if word := pl.wordOnlyIn(p, all); word != "" {
		return " using " + word
	}
	return ""
}

// keywords are the frequent words of SQL that say nothing by themselves.
var keywords = strings.Fields(`all and any array as asc begin between by case cast coalesce commit conflict count default
	delete desc distinct do else end exists false first for from group having ilike in inner insert interval into is join key
	last left like limit locked max min no not nothing now nowait null nulls of offset on only or order outer returning right
	select set share skip sum text then true union update using values when where with`)

// wordOnlyIn returns a name in p's statement that the different statements among some points lack, or "".
func (pl *Plan) wordOnlyIn(p *Point, all []*Point) string {
	wordsOf := func(p *Point) (words []string) {
		for _, op := range pl.book.statementsOf(p.At(history.Reply)) {
			words = append(words, op.Skeleton()...)
		}
		return words
	}
	if len(all) == 1 {
		return ""
	}
	own := wordsOf(p)
	isKeyword := func(word string) bool { return word == "" || slices.Contains(keywords, strings.ToLower(word)) }
	left := items.Without(own, isKeyword)
	hasOthers := false
	for _, other := range all {
		if words := wordsOf(other); !slices.Equal(words, own) {
			left = items.Without(left, func(word string) bool { return slices.Contains(words, word) })
			hasOthers = true
		}
	}
	if !hasOthers || len(left) == 0 {
		return ""
	}
	return left[0]
}

// stepUpTo names the user's last step up to the one at index.
func (pl *Plan) stepUpTo(index int) string {
	for _, each := range slices.Backward(pl.steps[:min(index+1, len(pl.steps))]) {
		if each.Kind != "wait" && each.Kind != history.MarkStep {
			return pl.stepAt(each.At)
		}
	}
	return "step 1"
}

// stepAt names the user's step at a position, such as "step 3" or "step 3, side 2".
func (w *Workload) stepAt(at yaml.Position) string {
	var seen []yaml.Position // a `submit` has become several steps with one position
	name := "step 1"
	for _, each := range w.scenario.Steps {
		if cmp.Or(each.At.Line-at.Line, each.At.Column-at.Column) > 0 {
			break
		} else if !slices.Contains(seen, each.At) {
			seen = append(seen, each.At)
		}
		name = fmt.Sprint("step ", len(seen))
		if both, isRace := each.Action.(*step.Concurrently); isRace {
			if side := slices.IndexFunc(both.Sides, func(s scenario.Step) bool { return s.At == at }); side >= 0 {
				return fmt.Sprint(name, ", side ", side+1)
			}
		}
	}
	return name
}
