package oracle

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strings"

	"lostreply/harness/history"
	"lostreply/harness/internal/entity"
	"lostreply/harness/internal/items"
	"lostreply/harness/internal/oracle/classify"
	"lostreply/harness/internal/oracle/compare"
)

// This file tells the user which data the oracle compares and which it excludes. No verdict depends on these texts.

// Item is a call, table, key or column that the job changes, as listed by a dry run.
type Item struct {
	// Name is the item's role key, such as orders.status. Text describes the change, such as "due → paid".
	Name, Text string
	// Call is nil unless the item is a service call.
	Call *history.Operation
	// Role is empty if a difference in the item would be a question. Reason is as in classify.Rating.
	Role   compare.Role
	Reason string
}

// Inventory lists what the job changes in the baseline.
func (b *Model) Inventory() (listed []Item) {
	add := func(f *compare.Entity, name, text string) {
		rating := b.Of(f, name)
		key := compare.Difference{Want: f, Field: name}.Name()
		item := Item{Name: key, Text: text, Call: f.Call, Role: b.Role(f, name), Reason: rating.Reason}
		if rating.Severity < classify.Unknown {
			item.Role = cmp.Or(item.Role, compare.Result)
		}
		if !slices.ContainsFunc(listed, func(other Item) bool { return other.Name == item.Name }) {
			listed = append(listed, item)
		}
	}
	own := b.BaselineState.Own()
	for _, f := range own {
		isAddedToGroup := func(other *compare.Entity) bool { return other.Group == f.Group && other.Added }
		count := len(items.Filter(own, isAddedToGroup))
		switch {
		case f.Call != nil:
			add(f, "", describeCalls(f.Call, count))
		case f.Final() == nil:
		case f.Added && !b.IsJobSource(f.Group):
			add(f, "", fmt.Sprint(count, " new"))
		default:
			for _, name := range f.Changed() {
				add(f, name, describeValues(f, name))
			}
		}
	}
	isIgnored := func(f *compare.Entity) bool { return b.Declared(f, compare.Whole) == compare.Ignore }
	for _, f := range items.Filter(b.BaselineState.All, isIgnored) {
		add(f, "", "not compared")
	}
	return listed
}

// describeCalls returns a text such as "POST /v1/charges at Stripe, with an idempotency key, and 2 more".
func describeCalls(call *history.Operation, count int) string {
	text := call.Label() + " at " + call.Server
	if call.Call.Key != "" {
		text += ", with an idempotency key"
	}
	if count > 1 {
		text += fmt.Sprintf(", and %d more", count-1)
	}
	return text
}

// describeValues returns a text such as "due → paid".
func describeValues(f *compare.Entity, name string) string {
	var values []string
	for _, state := range f.States {
		values = append(values, excerptOf(state[name]).String())
	}
	return strings.Join(slices.Compact(values), " → ")
}

// ShowsProgress reports whether a field is a state column, or a deterministic column of the job's own row.
func (b *Model) ShowsProgress(group, name string) bool {
	return b.IsState(group, name) || b.IsJobSource(group) && !b.IsGenerated(group, name)
}

// Compared lists the calls, tables and keys that the oracle compares, for display.
func (b *Model) Compared() []string {
	var calls, others []string
	for _, group := range keysOf(b.BaselineState.Groups) {
		switch r := b.BaselineState.Groups[group][0]; {
		case r.Call == nil:
			others = append(others, r.Table())
		case r.Call.Story != "": // not an HTTP call, so there is no method or path
			calls = append(calls, "each "+typeOf(r).String())
		default:
			calls = append(calls, r.Call.Label()+" at "+r.Call.Server)
		}
	}
	return append(calls, slices.Compact(others)...)
}

// Excluded lists the data that the oracle does not compare, as one display line per reason.
func (b *Model) Excluded() []string {
	var anyway, generated, ignored, files []string
	idle := slices.Concat(b.IdleState.All, entity.AllIn(b.Restart))
	for _, r := range slices.Concat(entity.AllIn(b.Restart), b.BaselineState.All) {
		switch {
		case r.Kind == history.FileEffect:
			isSameFile := func(other *compare.Entity) bool { return other.Group == r.Group }
			if r.HasNetChange() && !slices.ContainsFunc(idle, isSameFile) {
				files = append(files, path.Base(r.Object))
			}
		case b.Ignores(r, compare.Whole):
			ignored = append(ignored, r.Table())
		case b.IsBackground(r):
			anyway = append(anyway, r.Name(compare.Whole))
		default:
			for _, name := range r.Fields() {
				column, _, _ := strings.Cut(name, ".") // one document can have hundreds of fields
				switch {
				case b.Ignores(r, name):
					ignored = append(ignored, r.Name(column))
				case b.ChangesWithoutJob(r, name) && !b.comparesField(r.Group, name):
					anyway = append(anyway, r.Name(column))
				case b.IsGenerated(r.Group, name) && !r.IsTransient() && !b.MovesByStep(r.Group, name):
					generated = append(generated, r.Name(column))
				}
			}
		}
	}
	var lines []string
	add := func(why string, names []string) {
		if len(names) > 0 {
			lines = append(lines, why+": "+strings.Join(slices.Compact(slices.Sorted(slices.Values(names))), ", "))
		}
	}
	add("data that also changes without a job", anyway)
	add("generated values, such as ids and times", generated)
	add("data with the role ignore", ignored)
	add("files", files)
	return lines
}

// comparesField reports whether the baseline's final state includes a field, or at least its change count.
func (b *Model) comparesField(group, name string) bool {
	return b.BaselineState.Groups[group+" "+name] != nil ||
		slices.Contains(fieldsIn(b.BaselineState.Groups[group]), name)
}

// VaryingCounts returns the groups of calls and results whose size differs between two fault-free runs. The oracle
// can't reliably detect lost or duplicated work in them.
func (b *Model) VaryingCounts() []string {
	return items.Filter(keysOf(b.BaselineState.Groups), func(group string) bool {
		r := b.BaselineState.Groups[group][0]
		if !b.HasVaryingCount(group) {
			return false
		}
		return r.Call != nil || b.Role(r, compare.Whole) == compare.Result ||
			slices.ContainsFunc(b.BaselineState.Groups[group], b.HasAmount)
	})
}
