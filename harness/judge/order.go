package judge

import (
	"fmt"
	"slices"
	"strings"

	"lostreply/harness/history"
)

// JudgeOrder judges a run in which nothing fails, but jobs or requests overlap or come in another order. It must end like
// the norm or, if that is not empty, like a run in which they are done one after the other, the other way round.
func (n *Norm) JudgeOrder(run, otherOrder history.History) []Difference {
	shared := n.sharedValues(run, otherOrder)
	found := append(slices.DeleteFunc(n.hear(&hearing{run: run, reordered: true}), func(d Difference) bool {
		return slices.ContainsFunc(shared, func(other Difference) bool { return other.Subject == d.Subject })
	}), shared...)
	var allowed []Difference
	if len(otherOrder.Operations) > 0 {
		allowed = n.hear(&hearing{run: otherOrder, reordered: true})
	}
	got := n.results(run)
	return slices.DeleteFunc(found, func(d Difference) bool {
		if d.Kind == Wrong && d.Shape != Shared && n.areSwapped(n.clean[d.Subject], got[d.Subject], d.Field) {
			return true
		}
		// Which new record is whose depends on the order, so their values can't be compared one by one.
		isNew := len(n.clean[d.Subject]) > 1 && n.clean[d.Subject][0].added
		// Nor can ids that the order decides. But a webhook must leave the same id, such as a plan's, in an old row.
		isID := d.Field != "" && idWords.ends(d.Field) && !stateWords.ends(d.Field) && d.Shape != Shared
		isOld := len(n.clean[d.Subject]) > 0 && !n.clean[d.Subject][0].added
		return isID && (!isOld || len(otherOrder.Operations) > 0 || strings.Contains(strings.ToLower(d.Field), "event")) ||
			slices.ContainsFunc(allowed, func(other Difference) bool {
				return other.Subject == d.Subject && other.Field == d.Field && d.Shape != Shared && (other.Text == d.Text || isNew)
			})
	})
}

// areSwapped reports whether new records have the same ids in a field as others, in any order. Two jobs that overlap
// may draw one id each in one order, and the next id in the other.
func (n *Norm) areSwapped(wanted, got []*Record, name string) bool {
	values := func(records []*Record) (all []string) {
		for _, r := range records {
			all = append(all, r.Final()[name])
		}
		slices.Sort(all)
		return all
	}
	return name != "" && len(wanted) > 1 && (wanted[0].added || wanted[0].call != nil) &&
		slices.Equal(values(wanted), values(got)) && !slices.ContainsFunc(values(got), func(value string) bool {
		return n.isAmount(value) || !digits.MatchString(value)
	})
}

// sharedValues finds two new rows with the same number, such as that of an invoice, if each has its own in both orders.
func (n *Norm) sharedValues(run, otherOrder history.History) (found []Difference) {
	got, other := n.results(run), n.results(otherOrder)
	for _, group := range keysOf(n.clean) {
		wanted := lasting(n.clean[group])
		if len(wanted) < 2 || wanted[0].kind != history.RowEffect || !wanted[0].added || n.isLog(wanted) ||
			len(lasting(got[group])) != len(wanted) {
			continue
		}
		for _, name := range keysOf(wanted[0].Final()) {
			value := repeatedValue(lasting(got[group]), name)
			if value == "" || !n.isWhole(wanted[0], name) || !digits.MatchString(value) || counterWords.in(name) ||
				repeatedValue(wanted, name)+repeatedValue(lasting(other[group]), name) != "" {
				continue
			}
			found = append(found, Difference{
				Kind: Wrong, Shape: Shared, Subject: group, Field: name,
				Text:        fmt.Sprintf("two rows have %s %s", describe(wanted[0], name), shown(value)),
				Expectation: Expectation{Group: group, With: State{name: value}, Count: 1},
			})
		}
	}
	return found
}

// repeatedValue returns a value that a field has in two records; empty if there is none.
func repeatedValue(records []*Record, name string) string {
	seen := map[string]bool{}
	for _, r := range records {
		value := r.Final()[name]
		if seen[value] && value != "" {
			return value
		}
		seen[value] = true
	}
	return ""
}
