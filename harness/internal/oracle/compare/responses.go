package compare

import (
	"slices"
	"strings"

	"lostreply/harness/history"
	"lostreply/harness/internal/entity"
	"lostreply/harness/internal/items"
)

// This file compares response bodies. If a retry returns seat 12B while the booking has 12A, the status and all rows
// are right, and only the body shows the bug. But a retry may also correctly say "duplicate" instead of "created". So a
// field that contradicts stored data is distinguished from one that merely differs.

// compareResponses compares the deterministic fields of each successful response to a request. It returns every field
// that contradicts stored data, and the first of the other differing fields.
func (c *Comparison) compareResponses(p *pairing, want, got *Entity) (all []Difference) {
	isSampled := hasRoute(c.BaselineState, want) && hasRoute(c.LaterState, want)
	if c.Results == nil || !isSampled || c.ClientOutcome(want) != history.Acknowledged {
		return nil
	}
	for _, op := range items.Filter(got.Copies, entity.IsSuccess) {
		response := got.With(entity.ContentOf(op))
		for _, name := range items.Keys(want.Final()) {
			d, differs := c.compareResponseField(p, want, response, name)
			isKnown := func(other Difference) bool { return other.Name() == d.Name() }
			if differs && !slices.ContainsFunc(all, isKnown) {
				all = append(all, d)
			}
		}
	}
	return all
}

func (c *Comparison) compareResponseField(p *pairing, want, got *Entity, name string) (_ Difference, differs bool) {
	d := Difference{Want: want, Got: got, Field: name, InResponse: true}
	wanted, value := canonical(want.Final()[name]), canonical(got.Final()[name])
	if wanted == value || c.IsGenerated(want.Group, name) || c.Ignores(want, name) {
		return d, false
	}
	wasStored := false
	for _, record := range items.Filter(c.Expected.Entities(), (*Entity).IsRecord) {
		stored := p.partners[record]
		for _, column := range items.Keys(record.Final()) {
			if stored == nil || value == "" || canonical(record.Final()[column]) != wanted {
				continue
			}
			switch {
			case canonical(stored.Final()[column]) == value: // accurate; the record is compared separately
				return d, false
			case !c.reportsColumn(d, field{record.Group, column}):
			case hasHeld(stored, column, value):
				wasStored = true
			case d.Stored == nil && stored.Final()[column] != "":
				d.Stored, d.Column = stored, column
			}
		}
	}
	if wasStored {
		d.Stored, d.Column = nil, ""
	}
	return d, true
}

func hasHeld(f *Entity, column, value string) bool {
	return slices.ContainsFunc(f.States, func(s State) bool { return canonical(s[column]) == canonical(value) })
}

// reportsColumn reports whether a response field mirrors a column that it equals in the fault-free run. To rule out
// coincidence, they must share a name or vary together across two jobs. The new value must also be plausible for the
// column: "already paid" or 0 credits may only mean that this request did nothing.
func (c *Comparison) reportsColumn(d Difference, column field) bool {
	isHeld := func(value string) bool {
		holds := func(f *Entity) bool { return f.Group == column.group && hasHeld(f, column.name, value) }
		return slices.ContainsFunc(c.BaselineState.All, holds) || slices.ContainsFunc(c.two().All, holds)
	}
	value := d.Got.Final()[d.Field]
	if plainName(d.Field) == plainName(column.name) {
		haveDigits := history.HasDigit(d.Want.Final()[d.Field]) && history.HasDigit(value)
		return isHeld(value) || haveDigits && canonical(value) != "0"
	}
	ofTwoJobs := items.Keys(valuesOf(d.Field, groupsOf(c.two().Replies)[d.Want.Group]...))
	return len(ofTwoJobs) > 1 && every(ofTwoJobs, isHeld) && isHeld(value)
}

// plainName normalizes a field name, so that booking.seatName and seat_name are equal.
func plainName(name string) string {
	return strings.ToLower(strings.ReplaceAll(name[strings.LastIndex(name, ".")+1:], "_", ""))
}
