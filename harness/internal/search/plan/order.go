package plan

import (
	"cmp"
	"slices"
	"time"

	"lostreply/harness/history"
	"lostreply/harness/scenario"
)

// This file decides which faults run first. The order never changes the result of a complete search.

// InTableOrder sorts faults by their row in the fault table, in which plain and frequent causes of bugs come first.
func InTableOrder(all []Planned) []Planned {
	return slices.SortedStableFunc(slices.Values(all), func(a, b Planned) int { return a.index - b.index })
}

// BreadthFirst returns the indexes of faults that are InTableOrder, in the order in which they should run. Each row of
// the table and each step gets a fault before any gets many, and rows that find more bugs get their turn more often.
// Start-up and housekeeping come last.
func BreadthFirst(all []Planned) []int {
	type group struct {
		row            FaultID
		isHousekeeping bool
		step           string
	}
	order, turns := make([]int, len(all)), make([]int, len(all))
	seen := map[group]int{}
	for i, p := range all {
		own := group{p.FaultID, p.isHousekeeping, p.step}
		seen[own]++
		order[i], turns[i] = i, seen[own]
	}
	slices.SortStableFunc(order, func(a, b int) int { return turns[a] - turns[b] }) // the steps take turns within a row
	clear(seen)
	for _, i := range order {
		own := group{row: all[i].FaultID, isHousekeeping: all[i].isHousekeeping}
		seen[own]++
		turns[i] = seen[own] * all[i].Round
	}
	rank := func(i int) int {
		if all[i].isHousekeeping {
			return 1
		}
		return 0
	}
	slices.SortFunc(order, func(a, b int) int { return cmp.Or(rank(a)-rank(b), turns[a]-turns[b], a-b) })
	return order
}

// periodicMinutes is in how many different minutes of a run a statement must occur to count as periodic.
const periodicMinutes = 4

// markHousekeeping marks the points that are unlikely to be about the workload: those before the programs get work,
// periodic statements, and reads of data that nothing changes.
func (pl *Plan) markHousekeeping(points []Point) {
	minutes := map[string]map[time.Duration]bool{}
	for _, e := range pl.book.events {
		if e.Phase != history.Reply || e.Kind != history.Query || e.Idle {
			continue
		}
		fingerprint := pl.book.fingerprintOf(e)
		if minutes[fingerprint] == nil {
			minutes[fingerprint] = map[time.Duration]bool{}
		}
		minutes[fingerprint][e.Time.Truncate(time.Minute)] = true
	}
	changed := map[string]bool{}
	for _, e := range pl.History.Effects {
		changed[e.Object], changed[history.KeyPattern(e.Object)] = true, true
	}
	firstInput := slices.IndexFunc(pl.steps, func(s scenario.Step) bool { return s.Has(scenario.GivesWork) })
	for i, p := range points {
		if !p.isOperation() || p.Kind != history.Query {
			continue
		}
		fingerprint := pl.book.fingerprintOf(p.At(history.Reply))
		isPeriodic := fingerprint != "" && len(minutes[fingerprint]) >= periodicMinutes && !p.isServed()
		isChanged := func(name string) bool { return changed[name] }
		readsConstants := p.isRead() && !slices.ContainsFunc(p.Place.Data, isChanged)
		points[i].isPeriodic = isPeriodic
		points[i].isHousekeeping = p.isStartUp() || p.before <= firstInput || isPeriodic || readsConstants
	}
}
