package compare

import (
	"math"
	"slices"

	"lostreply/harness/history"
	"lostreply/harness/internal/entity"
	"lostreply/harness/internal/items"
)

// This file finds charges that buy nothing. Suppose that Ann and Bob have the same voucher in their carts. The shop
// charges Bob, notices that Ann has used the voucher, and creates no order for him. Some serial order of their requests
// ends the same way, so the comparison finds no difference, but the charge is still wrong.

// purchase is a charge in a fault-free run, with the writes that follow it.
type purchase struct {
	charge *Entity
	goods  []good
}

// good is something that a customer may get for a charge (as in "goods"): an inserted record such as a ticket, or the
// final value of an updated field such as credits.
type good struct {
	entity *Entity
	name   string // the field, or Whole for an inserted record
	// savedBy is the commit of the write, or nil if unknown.
	savedBy *history.Operation
	// isState is true if a numeric value is an enum, such as 3 for paid, and so must match exactly.
	isState bool
	// isPerCharge is true if each charge inserts its own record, such as a ticket, unlike a wallet that is created
	// once.
	isPerCharge bool
}

// Payment returns the baseline's payment call, or nil. That is the last call known to charge, since earlier ones only
// authorize. If there is none, it is the first call that hasAmount selects.
func (m *Model) Payment(hasAmount func(*Entity) bool) *Entity {
	calls := items.Filter(m.BaselineState.Own(), func(f *Entity) bool { return f.Call != nil })
	slices.SortFunc(calls, func(a, b *Entity) int { return a.Call.ID - b.Call.ID })
	for _, f := range slices.Backward(calls) {
		if slices.Contains(m.Known.Charging, f.Group) {
			return f
		}
	}
	return first(calls, hasAmount)
}

// ChargesIn returns the job's charges in e that were captured and not refunded. A buyer's payment counts as a mere
// authorization if the baseline also contains a charge by the program, such as a capture.
func (m *Model) ChargesIn(e *FinalState) []*Entity {
	takes := func(f *Entity) bool {
		isCharge := f.Call != nil && slices.Contains(m.Known.Charging, f.Group)
		return isCharge && !slices.Contains(m.Known.Reserving, f.Group)
	}
	isCapture := func(f *Entity) bool { return takes(f) && !f.Call.Call.ByBuyer }
	isCapturedLater := slices.ContainsFunc(m.BaselineState.Own(), isCapture)
	return items.Filter(e.Own(), func(f *Entity) bool {
		if !takes(f) {
			return false
		}
		onlyReserves := f.Call.Call.ByBuyer && isCapturedLater
		return f.Final()[UndoneField] == "" && !onlyReserves
	})
}

func (m *Model) learnPurchases() {
	charges := m.ChargesIn(m.BaselineState)
	if len(charges) == 0 {
		return
	}
	two := m.FinalStateOf(m.Two)
	for _, charge := range charges {
		goods := m.savedAfter(charge)
		for i, g := range goods {
			isInBoth := g.countIn(m.BaselineState) >= len(charges) && g.countIn(two) >= len(m.ChargesIn(two))
			goods[i].isPerCharge = g.name == Whole && isInBoth
		}
		m.purchases = append(m.purchases, purchase{charge, goods})
	}
}

// purchasesByJob returns each charge in a baseline of two sequential jobs, with the writes that it pays for. The next
// job's writes are excluded: if Ann donates and then Bob buys a gift, the gift is written after her charge but is not
// hers. The parameter reversed, the model for the opposite order, shows which writes belong to Bob's job. A parcel
// shipped to Ann an hour later stays with her charge.
func (m *Model) purchasesByJob(reversed *Model) (all []purchase) {
	begins := m.jobBegins()
	for _, each := range m.purchases {
		next := slices.IndexFunc(begins, func(at int) bool { return at > each.charge.Call.Request.Sequence })
		isOfPair := next == len(begins)-1 // rather than of a shared prerequisite job
		isOfNextJob := func(g good) bool {
			comesAfterNext := next >= 0 && g.savedBy != nil && !g.isSavedBefore(begins[next])
			return comesAfterNext && (!isOfPair || reversed.firstJobSaves(g))
		}
		each.goods = items.Without(each.goods, isOfNextJob)
		all = append(all, each)
	}
	return all
}

// firstJobSaves reports whether the baseline writes the same table and field as g before its last job starts.
func (m *Model) firstJobSaves(g good) bool {
	begins := m.jobBegins()
	if len(begins) == 0 {
		return false
	}
	return slices.ContainsFunc(m.goods(), func(other good) bool {
		isAlike := other.entity.Group == g.entity.Group && other.name == g.name
		return isAlike && other.isSavedBefore(begins[len(begins)-1])
	})
}

// jobBegins returns the sorted event sequence numbers at which the baseline's jobs start. A job starts with its
// client's first operation, or with an SQL step.
func (m *Model) jobBegins() (all []int) {
	isSender, hasBegun := map[string]bool{}, map[string]bool{}
	for _, w := range m.Baseline.Workers {
		isSender[w.Worker] = slices.Contains(m.Senders, w.Program)
	}
	for _, op := range m.Baseline.Operations {
		if isSender[op.Worker] && !hasBegun[op.Worker] && op.Kind != history.Exit {
			all, hasBegun[op.Worker] = append(all, op.Request.Sequence), true
		}
	}
	steps := m.Baseline.Steps
	for i, step := range steps {
		hasSenderToo := i+1 < len(steps) && isSender[steps[i+1].Worker]
		if step.Kind == "sql" && !hasSenderToo {
			all = append(all, step.After+1)
		}
	}
	slices.Sort(all)
	return all
}

// savedAfter returns the baseline's writes that are committed after call.
func (m *Model) savedAfter(call *Entity) []good {
	return items.Filter(m.goods(), func(g good) bool { return g.comesAfter(call) })
}

// goods returns the job's inserts and updates in the baseline, ordered by the first write to each table or key.
func (m *Model) goods() (all []good) {
	own := m.BaselineState.Own()
	order := func(f *Entity) int {
		return slices.IndexFunc(m.BaselineState.All, func(other *Entity) bool { return other.Group == f.Group })
	}
	slices.SortStableFunc(own, func(a, b *Entity) int { return order(a) - order(b) })
	for _, f := range items.Filter(own, func(f *Entity) bool { return f.IsRecord() && f.Final() != nil }) {
		for _, name := range slices.Concat([]string{Whole}, f.Changed()) {
			g := good{entity: f, name: name, savedBy: m.BaselineState.commitOfField(f, name)}
			if g.isNew() {
				all = append(all, g)
			}
		}
	}
	return all
}

// commitOfField returns the commit that gave a field its final value or, for Whole, inserted the record. It returns nil
// if that is unknown.
func (e *FinalState) commitOfField(f *Entity, name string) *history.Operation {
	if name == Whole {
		return e.CommitOf(f, 0).Operation
	}
	return e.CommitOf(f, f.LastChange(name)).Operation
}

// isNew reports whether the job inserted the record, or made a net change to the field.
func (g good) isNew() bool {
	if g.name == Whole {
		return g.entity.Added
	}
	return g.entity.Final()[g.name] != g.entity.States[0][g.name]
}

func (g good) isSavedBefore(sequence int) bool {
	return g.savedBy != nil && g.savedBy.Request.Sequence < sequence
}

// comesAfter reports whether g was committed after call was sent. An unknown commit counts as later, except for an
// inserted row, which may be the submitted job itself.
func (g good) comesAfter(call *Entity) bool {
	if g.savedBy == nil {
		return g.name != Whole || g.entity.Kind != history.RowEffect
	}
	return g.savedBy.Reply.Sequence > call.Call.Request.Sequence
}

// holdersIn returns the records in e that contain an equivalent of the write g. A state must have the same value. Any
// other value may belong to another job, so it only needs to have changed.
func (g good) holdersIn(e *FinalState) []*Entity {
	value := g.entity.Final()[g.name]
	mustBeSame := IsWord(value) || (g.entity.Added || g.isState) && history.IsNumber(value)
	return items.Filter(e.Own(), func(f *Entity) bool {
		switch {
		case f.Group != g.entity.Group || f.Final() == nil:
			return false
		case g.name == Whole:
			return f.Added
		case mustBeSame:
			return f.Final()[g.name] == value
		}
		return f.Final()[g.name] != f.States[0][g.name]
	})
}

func (g good) countIn(e *FinalState) int { return len(g.holdersIn(e)) }

// checkCharges returns a difference for the first charge that bought nothing. Extra charges are already reported by the
// comparison.
//
// The expected state may contain such a charge too. That is acceptable if a request was never delivered: no program can
// help it if a webhook's sender gives up. It is a bug if two jobs received all their requests.
func (c *Comparison) checkCharges(known []Difference) []Difference {
	if c.Results == nil || len(c.purchases) == 0 {
		return nil
	}
	charges := c.ChargesIn(c.FinalState)
	if len(charges) > len(c.ChargesIn(c.Expected)) {
		return nil
	}
	hasAllRequests := !slices.ContainsFunc(c.Expected.Replies, func(f *Entity) bool { return f.Last().Status == 0 })
	for _, charge := range charges {
		goods := c.goodsFor(charge)
		lacking := items.Filter(goods, func(g good) bool { return g.isPerCharge && !c.hasForEach(g, charge, charges) })
		differs := slices.ContainsFunc(known, func(d Difference) bool {
			isAboutIt := func(g good) bool { return g.entity.Group == d.Want.Group }
			return d.Want != nil && slices.ContainsFunc(goods, isAboutIt)
		})
		isAvoidable := differs || c.HasTwoJobs && hasAllRequests
		if len(goods) == 0 || !isAvoidable || c.isRefunded(charge) {
			continue
		}
		switch {
		// A row in `payments` alone is not what the buyer paid for.
		case len(lacking) > 0 && c.HasTwoJobs && c.hasRefusal():
			return []Difference{{Want: lacking[0].entity, Incomplete: true, Check: Unearned, Charge: charge}}
		case !c.isEarned(charge, charges, goods):
			return []Difference{{Want: goods[0].entity, Incomplete: true, Check: Unearned, Charge: charge}}
		}
	}
	return nil
}

// hasRefusal reports whether any non-GET request of a client was rejected.
func (c *Comparison) hasRefusal() bool {
	return slices.ContainsFunc(c.Replies, func(f *Entity) bool {
		return !f.IsRead() && c.ClientOutcome(f) == history.Refused
	})
}

// isEarned reports whether the customer got something for charge. One of goods, the writes that a charge pays for, must
// exist once for every charge or be committed after this charge.
//
// Suppose that Ann is charged, then Bob, and then one commit follows. If it credits a wallet, it may cover both. If
// each charge needs its own ticket, the whole commit is attributed to Bob.
func (c *Comparison) isEarned(charge *Entity, charges []*Entity, goods []good) bool {
	from, until := charge.Call.Request.Sequence, math.MaxInt
	if slices.ContainsFunc(goods, func(g good) bool { return g.isPerCharge }) {
		for _, other := range charges {
			if at := other.Call.Request.Sequence; at > from {
				until = min(until, at)
			}
		}
	}
	return slices.ContainsFunc(goods, func(g good) bool {
		return c.hasForEach(g, charge, charges) || slices.ContainsFunc(g.holdersIn(c.FinalState), func(f *Entity) bool {
			saved := c.commitOfField(f, g.name)
			return saved == nil || from < saved.Reply.Sequence && saved.Reply.Sequence < until
		})
	})
}

// hasForEach reports whether the run contains the write g once for each of the charges. One voucher of 98 counts for
// two charges of 49.
func (c *Comparison) hasForEach(g good, charge *Entity, charges []*Entity) bool {
	holders := g.holdersIn(c.FinalState)
	if len(holders) >= len(charges) {
		return true
	}
	var charged float64
	for _, each := range charges {
		charged += float64(each.Call.Call.Money().Amount)
	}
	price := float64(charge.Call.Call.Money().Amount)
	addsUp := func(name string) bool {
		usual, _ := history.Number(g.entity.Final()[name]) // the table may use euros while Stripe uses cents
		var saved float64
		for _, f := range holders {
			amount, _ := history.Number(f.Final()[name])
			saved += amount
		}
		return usual*price != 0 && entity.Rounded(saved/usual) >= entity.Rounded(charged/price)
	}
	return g.isPerCharge && slices.ContainsFunc(g.entity.Fields(), func(name string) bool {
		return c.Results.HoldsAmounts(g.entity.Group, name) && addsUp(name)
	})
}

// goodsFor returns what charge should pay for, such as a ticket: the significant writes that follow an equal charge in
// the baseline. If there are none and the buyer paid on a payment page, it returns every write that depends on the
// payment.
func (c *Comparison) goodsFor(charge *Entity) []good {
	var all []good
	for _, each := range c.purchases {
		if c.Equal(each.charge, charge) {
			all = append(all, each.goods...)
		}
	}
	all = items.Filter(all, func(g good) bool { return !c.HasVaryingCount(g.entity.Group) })
	isField := func(g good) bool { return g.name != Whole }
	all = slices.Concat(items.Without(all, isField), items.Filter(all, isField)) // inserts first
	results := items.Filter(all, func(g good) bool { return c.Results.IsResult(g.entity, g.name) })
	if len(results) > 0 || !charge.Call.Call.ByBuyer {
		return results
	}
	return items.Filter(all, func(g good) bool { return c.RefusedState == nil || g.countIn(c.RefusedState) == 0 })
}

// isRefunded reports whether any refund follows charge. The comparison checks whether it is the right refund.
func (c *Comparison) isRefunded(charge *Entity) bool {
	return slices.ContainsFunc(c.Entities(), func(f *Entity) bool {
		return f.Call != nil && f.Call.ID > charge.Call.ID && slices.Contains(c.Known.Undoing, f.Group)
	})
}
