package compare

import (
	"maps"
	"regexp"
	"slices"
	"strings"

	"lostreply/harness/history"
	"lostreply/harness/internal/items"
)

// Parked is the name of the rule that tolerates a job which stops for manual review.
const Parked = "parked"

var parked = Rule{
	Name: Parked,
	Text: "A job may stop in a state that you have declared to be handled separately, such as by manual review. " +
		"It must not have duplicated any effect. If the job has several such rows, only the share of the work that " +
		"belongs to the parked ones may be missing.",
	Example: "With `orders.status:review: ignore`, an order may end as `review`, without its charge and its email.",
	Broken:  "honest/parked-payout-hides-the-rest",
	tolerates: func(c *Comparison, d Difference) bool {
		stops := items.Filter(c.Differences, func(stop Difference) bool {
			return stop.Got != nil && c.Known.Of(stop.Got.Place, c.ParkingOf(stop)) == Ignore
		})
		return slices.ContainsFunc(stops, d.FollowsFrom) && c.belongsToParked(d, stops)
	},
}

// belongsToParked reports whether d may be work of the rows that are parked, rather than of other rows in their table.
// Of three payouts, one in review explains its own missing transfer, and no other payout's transfer or state.
func (c *Comparison) belongsToParked(d Difference, stops []Difference) bool {
	rows, parked := c.parkedRows(stops)
	if len(rows) <= 1 || slices.Contains(stops, d) {
		return true
	}
	group := d.Entity().Group
	if group == rows[0].Group {
		return slices.Contains(parked, d.Want)
	}
	if owner := ownerOf(d.Want, c.Expected.Groups[group], rows); owner != nil {
		return slices.Contains(parked, owner)
	}
	alike := items.Filter(c.Differences, func(other Difference) bool {
		return other.Entity().Group == group && other.Field == d.Field && other.Check == d.Check
	})
	perRow := (len(c.Expected.Groups[group]) + len(rows) - 1) / len(rows)
	return len(alike) <= len(parked)*max(1, perRow)
}

// parkedRows returns the expected rows of the table in which the job has stopped, and the parked ones among them. A new
// row, such as a dead letter, parks the row whose id it contains. If that is ambiguous, it parks the whole job.
func (c *Comparison) parkedRows(stops []Difference) (rows, parked []*Entity) {
	isWork := func(f *Entity) bool { return f.Kind == history.RowEffect && len(f.Changed()) > 0 }
	for _, stop := range stops {
		found := []*Entity{stop.Want}
		if stop.Want == nil {
			values := slices.Collect(maps.Values(stop.Got.Final()))
			if at := slices.Index(values, stop.Got.ID); at >= 0 {
				values = slices.Delete(values, at, at+1)
			}
			ids := digits.FindAllString(strings.Join(values, " "), -1)
			found = items.Filter(c.Expected.All, func(f *Entity) bool {
				return isWork(f) && slices.Contains(append(ids, values...), f.ID)
			})
		}
		if len(found) != 1 {
			return nil, nil
		}
		parked = append(parked, found[0])
	}
	isWritten := func(f *Entity) bool { return isWork(f) || f.Kind == history.RowEffect && f.Added }
	return items.Filter(c.Expected.Groups[parked[0].Group], isWritten), parked
}

var digits = regexp.MustCompile(`\d+`)

// ownerOf returns the only row with which f shares a number, such as an id or an amount, that no other row and none of
// its peers has. It returns nil if there is no such row.
func ownerOf(f *Entity, peers, rows []*Entity) *Entity {
	numbersOf := func(each *Entity) []string {
		return digits.FindAllString(each.ID+" "+strings.Join(slices.Collect(maps.Values(each.Final())), " "), -1)
	}
	holders := func(all []*Entity, number string) []*Entity {
		return items.Filter(all, func(each *Entity) bool { return slices.Contains(numbersOf(each), number) })
	}
	if f == nil || f.Call == nil { // the ids of two tables match by chance
		return nil
	}
	var owners []*Entity
	for _, number := range numbersOf(f) {
		if found := holders(rows, number); len(number) > 1 && len(found) == 1 && len(holders(peers, number)) == 1 {
			owners = append(owners, found[0])
		}
	}
	if len(slices.Compact(owners)) != 1 {
		return nil
	}
	return owners[0]
}

// ParkingOf returns the key under `roles` with which the user can allow a job to stop for manual handling. It is
// orders.status:review if d is that unexpected state, or dead_letters:parked if d is a row in that table.
func (m *Model) ParkingOf(d Difference) string {
	value := d.Got.Final()[d.Field]
	isOneWord := !m.IsGenerated(d.Got.Group, d.Field) && len(history.WordsOf(value)) == 1
	if isOneWord && !strings.Contains(d.Field, ".") {
		return d.Name() + ":" + value
	}
	return d.Name() + ":parked"
}

// FollowsFrom reports whether d is a consequence of stop, the difference that shows where the job stopped, such as the
// status `review`. Missing work, other fields of the same record and other changed states are consequences.
func (d Difference) FollowsFrom(stop Difference) bool {
	if d == stop || d.Incomplete {
		return true
	}
	isSavedValue := d.Field != Whole && d.Got.Call == nil && d.Got.Kind != ReplyKind
	if !isSavedValue || d.Overshoots() {
		return false
	}
	isOtherState := d.Want.ChangeCount(d.Field) > 0 && IsWord(d.Got.Final()[d.Field])
	return d.Got == stop.Got || isOtherState
}
