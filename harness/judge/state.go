package judge

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"path"
	"slices"
	"strings"
	"time"

	"lostreply/harness/history"
)

// compareStores compares the rows, keys and files.
func (h *hearing) compareStores() {
	h.compareMeters()
	for _, group := range keysOf(h.clean, h.got) {
		all := slices.Concat(h.clean[group], h.got[group])
		if len(all) == 0 || all[0].call != nil || h.unstable[group] {
			continue
		}
		wanted, got := lasting(h.clean[group]), lasting(h.got[group])
		h.compareVaryingMoves(wanted, got)
		same := func(want, got *Record) bool { return want.id == got.id && h.equal(want, got) }
		wanted, got = unmatched(wanted, got, same, nil)
		wanted, got = unmatched(wanted, got, h.equal, nil)
		switch {
		case len(wanted)+len(got) == 0:
		case all[0].kind == history.FileEffect:
			h.note(group, "the file %s differs", path.Base(all[0].object))
		case len(h.clean[group]) > 0 && h.isLog(h.clean[group]):
			key, _, _ := strings.Cut(all[0].object, "[")
			h.note(group, "the log %s differs", key)
		default:
			h.compareGroup(group, wanted, got)
		}
	}
}

// compareVaryingMoves judges the numbers whose value differs between clean runs, such as a balance that gets a prorated
// refund. How far such a number must move is not known, but how often is.
func (h *hearing) compareVaryingMoves(wanted, got []*Record) {
	const unixTime = 1e9
	for _, want := range wanted {
		at := slices.IndexFunc(got, func(r *Record) bool { return !want.added && !r.added && r.id == want.id })
		for _, name := range keysOf(want.Final()) {
			value, isNumber := number(want.Final()[name])
			full, moves := nameOf(want, name), want.moves(name)
			if at < 0 || !isNumber || value > unixTime || moves == 0 || got[at].moves(name) <= moves ||
				h.isWhole(want, name) || h.background.moves(want, name) ||
				timeWords.ends(full) || idWords.ends(full) || counterWords.in(full) || bookkeepingWords.in(full) {
				continue
			}
			from, _ := number(want.states[0][name])
			last, _ := number(got[at].Final()[name])
			if math.Abs(last-from) < 1.5*math.Abs(value-from) { // it was moved back, or is set and not added to
				continue
			}
			h.add(Difference{
				Kind: Twice, Subject: want.Group, Field: name, Money: true,
				Text:        fmt.Sprintf("%s moves %d times, and not %d", describe(want, name), got[at].moves(name), moves),
				Expectation: Expectation{Group: want.Group, With: State{name: got[at].Final()[name]}},
			})
		}
	}
}

// changedFields returns the fields in which the final states differ. For a record that existed before, only those count
// that one of the runs has changed.
func (n *Norm) changedFields(want, got *Record) []string {
	return slices.DeleteFunc(keysOf(want.Final(), got.Final()), func(name string) bool {
		return !want.added && want.moves(name)+got.moves(name) == 0 || n.agree(want, got, name)
	})
}

// compareGroup judges the records of a group that have no equal partner.
func (h *hearing) compareGroup(group string, wanted, got []*Record) {
	for len(wanted) > 0 && len(got) > 0 {
		want := wanted[0]
		distance := func(r *Record) int {
			switch {
			case r.added != want.added || r.Final() == nil && want.Final() != nil || r.added && h.copied(r) != nil:
				return math.MaxInt
			case r.id == want.id:
				return 2 * len(h.changedFields(want, r))
			}
			return 2*len(h.changedFields(want, r)) + 1
		}
		nearest := slices.MinFunc(got, func(a, b *Record) int { return distance(a) - distance(b) })
		if wanted = wanted[1:]; distance(nearest) == math.MaxInt {
			h.addMissing(want)
			continue
		}
		got = slices.DeleteFunc(got, func(r *Record) bool { return r == nearest })
		h.compareRecords(want, nearest)
	}
	for _, want := range wanted {
		h.addMissing(want)
	}
	for _, r := range got {
		at := slices.IndexFunc(h.clean[group], (*Record).isTransient)
		if at >= 0 && r.added && (len(lasting(h.clean[group])) == 0 || h.passes(h.clean[group][at], r)) {
			h.compareRecords(h.clean[group][at], r)
		} else {
			h.addExtra(r)
		}
	}
}

// aboutCount describes a wrong number of records like r.
func (h *hearing) aboutCount(kind Kind, r *Record) Difference {
	noun, verb := map[history.EffectKind]string{history.KeyEffect: "item", history.MessageEffect: "message"}[r.kind], "in"
	noun = cmp.Or(noun, "row")
	if !r.added {
		verb = "changed in"
	}
	count := func(all groups) int {
		return len(slices.DeleteFunc(lasting(all[r.Group]), func(other *Record) bool { return other.added != r.added }))
	}
	d := Difference{
		Kind: kind, Subject: r.Group, Money: len(h.amountsOf(r)) > 0,
		Text:        fmt.Sprintf("%s %s %s, and not %d", counted(count(h.got), noun), verb, r.object, count(h.clean)),
		Expectation: h.expectationOf(r),
	}
	if count(h.got) == count(h.clean) {
		d.Text = fmt.Sprintf("one %s %s %s is doubled, and another is missing", noun, verb, r.object)
	}
	if d.Expectation.holds(h.all) {
		d.Expectation = h.expectationOf(r, keysOf(r.Final())...)
	}
	if isTally(r) && max(count(h.got), count(h.clean)) == 1 { // several are the items of a list
		d.Shape = Tally
	}
	return d
}

// isTally reports whether a record is a key, or a field of one, that has counted one up.
func isTally(r *Record) bool { return r.kind == history.KeyEffect && r.distance(valueField) == 1 }

// addMissing adds a record that the clean run has changed, and this run has not.
func (h *hearing) addMissing(want *Record) {
	d := h.aboutCount(Lost, want)
	if want.Final() == nil {
		d.Text = fmt.Sprintf("nothing is removed from %s", want.object)
	} else if name := h.nameAmongOthers(want); name != "" {
		d.Text += fmt.Sprintf(" (none has %s %s)", name, shown(want.Final()[name]))
	}
	if want.added || want.Final() == nil {
		h.missing = append(h.missing, d)
		return
	}
	untouched := *want
	untouched.states = want.states[:1]
	h.compareRecords(want, &untouched)
}

// nameAmongOthers returns a field by which a reader finds a missing row among many; empty if there is none.
func (h *hearing) nameAmongOthers(want *Record) string {
	const many = 3
	for _, name := range keysOf(want.Final()) {
		value := want.Final()[name]
		if want.added && want.kind == history.RowEffect && len(h.clean[want.Group]) >= many && h.isWhole(want, name) &&
			!isID(want, name, value) && !valuesOf(h.got[want.Group], name)[value] && len(h.got[want.Group]) > 0 {
			return name
		}
	}
	return ""
}

// addExtra adds a record for which the clean run has no partner.
func (h *hearing) addExtra(r *Record) {
	if r.kind == history.MessageEffect && h.judgeMessage(r) {
		return
	}
	if h.copied(r) != nil && h.isInTransit(r) {
		h.note(r.Group, "a message in %s is delivered again, as with any queue between two databases", r.object)
		return
	}
	clean := lasting(h.clean[r.Group])
	isCopy := func(want *Record) bool {
		return want.added == r.added && !slices.ContainsFunc(h.changedFields(want, r), func(name string) bool {
			_, isNumber := number(want.Final()[name])
			return !isNumber && !bookkeepingWords.in(name) && want.Final()[name] != ""
		})
	}
	if at := slices.IndexFunc(clean, isCopy); at >= 0 && !h.countsAttempts(clean[at], r) {
		h.addRepeat(clean[at])
		return
	}
	if at := slices.IndexFunc(clean, func(want *Record) bool { return len(h.amountsOf(want)) > 0 }); at >= 0 &&
		r.added && len(h.amountsOf(r)) > 0 {
		h.addRepeat(clean[at])
		return
	}
	key, _, _ := strings.Cut(r.object, "[")
	own := ownState{name: key, asRefused: len(lasting(h.refused[r.Group])) > 0, Difference: Difference{
		Kind: Wrong, Subject: r.Group, Text: "it adds to " + key, Money: h.carriesAmount(r),
		Expectation: Expectation{Group: r.Group, Count: len(Expectation{Group: r.Group}.Matching(h.whole))},
	}}
	if !r.added {
		own.Text = "it changes " + key
		// A part of an amount is money too, such as a refund less its fee.
		largest := slices.Max(append(slices.Collect(maps.Keys(h.amounts)), 0))
		own.Money = slices.ContainsFunc(h.amountsOf(r), func(amount float64) bool {
			return h.amounts[amount] || amount > largest/2 && amount < largest
		})
	}
	h.own = append(h.own, own)
}

// judgeMessage judges a message too many, if the broker has given up on it, or if it is a copy of another. Any consumer
// must expect copies. But it may not know one that has another id in its body.
func (h *hearing) judgeMessage(r *Record) (isJudged bool) {
	isCopy := func(other *Record) bool {
		return other != r && !slices.ContainsFunc(keysOf(r.Final(), other.Final()), func(name string) bool {
			a, b := r.Final()[name], other.Final()[name]
			return a != b && !(isTimeOfRun(h.run, a) && isTimeOfRun(h.run, b))
		})
	}
	place, _, _ := strings.Cut(r.Group, ".")
	switch {
	case len(h.clean[r.Group]) == 0 && r.Final()[history.DeadField] != "":
		h.own = append(h.own, ownState{name: history.DeadField, isState: true, asRefused: true, Difference: Difference{
			Kind: Wrong, Subject: r.Group, Text: "its message is dead, in " + r.object, Expectation: Expectation{Group: r.Group},
		}})
	case slices.Contains(h.Unavoidable, place) && slices.ContainsFunc(lasting(h.got[r.Group]), isCopy):
		h.note(r.Group, "%s gets the same message again, which its consumer must ignore (--exactly-once makes this a "+
			"finding)", r.object)
	default:
		return false
	}
	return true
}

// isTimeOfRun reports whether a value is a date, or a Unix time during the run in s, ms, µs or ns. Any other large number
// may be an id.
func isTimeOfRun(run history.History, value string) bool {
	const near = 7 * 24 * time.Hour
	seconds, isNumber := number(value)
	for start := float64(run.Start.Unix()); isNumber && seconds > 10*math.Abs(start); {
		seconds /= 1000
	}
	return timestamp.MatchString(value) && (!isNumber && strings.Index(value, "-") == len("2006") ||
		math.Abs(seconds-float64(run.Start.Unix())) < near.Seconds())
}

// addRepeat adds a record that is there too often. One with an amount is a log only if three things say so: its name;
// that it quotes a request; and that it is written even if the service refuses that, so it can't be a record of money.
func (h *hearing) addRepeat(want *Record) {
	d, calls := h.aboutCount(Twice, want), h.callsOf(h.clean)
	at := slices.IndexFunc(calls, func(call *Record) bool { return h.carriesAmount(call) && quotes(want, call) })
	if at >= 0 && logWords.ends(want.object) {
		if h.wasRefused(calls[at]) && len(lasting(h.refused[want.Group])) >= len(lasting(h.clean[want.Group])) {
			h.note(want.Group, "the log %s differs", want.object)
			return
		}
		d.Unsure = len(h.refused) == 0
	}
	h.add(d)
}

// quotes reports whether a record has a call's path, or has each of its fields inside a document.
func quotes(r, call *Record) bool {
	has := func(match func(name, value string) bool) bool {
		return slices.ContainsFunc(keysOf(r.Final()), func(name string) bool { return match(name, r.Final()[name]) })
	}
	return has(func(_, value string) bool { return strings.HasSuffix(value, call.Final()[pathField]) }) ||
		!slices.ContainsFunc(keysOf(call.Final()), func(sent string) bool {
			return sent != pathField && !has(func(name, _ string) bool { return strings.HasSuffix(name, "."+sent) })
		})
}

// wasRefused reports whether the run with refusals is known, and has refused a call like this one.
func (h *hearing) wasRefused(call *Record) bool {
	return slices.ContainsFunc(h.refusals.Calls(call.Group), func(op *history.Operation) bool { return !op.Call.Accepted })
}

// canRepeat reports whether each call of the job has a key that is the same in each run. Then a repeat is safe, and an
// unknown outcome is no reason to park the job.
func (n *Norm) canRepeat() bool {
	return !slices.ContainsFunc(n.callsOf(n.clean), func(r *Record) bool {
		return r.call.Call.Key == "" || !slices.ContainsFunc(n.Clean[1].Calls(r.Group), func(op *history.Operation) bool {
			return op.Call.Key == r.call.Call.Key
		})
	})
}

// countsAttempts reports whether a record has no amount, and differs from another by saying which attempt it is.
func (n *Norm) countsAttempts(want, got *Record) bool {
	return len(n.amountsOf(want)) == 0 && slices.ContainsFunc(keysOf(got.Final()), func(name string) bool {
		value := got.Final()[name]
		return n.isWhole(got, name) && value != want.Final()[name] && (counterWords.ends(name) || counterWords.in(value))
	})
}

// isResult reports whether the clean run decides a field's value. Other fields are as the job was added, or empty.
func (n *Norm) isResult(want, got *Record, name string) bool {
	first := n.value(want, want.states[0], name)
	return want.moves(name) > 0 || want.added && first != "" && first != n.value(got, got.states[0], name)
}

// passes reports whether got ends in a state that want passes through, apart from numbers and bookkeeping.
func (n *Norm) passes(want, got *Record) bool {
	return slices.ContainsFunc(want.states, func(state State) bool {
		return state != nil && !slices.ContainsFunc(keysOf(state), func(name string) bool {
			return isWord(state[name]) && !plainNumber.MatchString(state[name]) && !bookkeepingWords.in(name) &&
				n.value(want, state, name) != n.value(got, got.Final(), name)
		})
	})
}

// compareRecords judges each field in which a record ends otherwise than its partner in the clean run.
func (h *hearing) compareRecords(want, got *Record) {
	if want.Final() == nil {
		h.compareLeftover(want, got)
		return
	}
	changed := slices.DeleteFunc(h.changedFields(want, got), func(name string) bool { return h.followsID(want, got, name) })
	// The record is done if it has reached a state that says so. What differs beside that may be left from an attempt.
	isState := func(name string) bool {
		return want.moves(name) > 0 && h.isWhole(want, name) && !bookkeepingWords.in(name) && !counterWords.in(name)
	}
	hasState := len(want.states) == 1 || slices.ContainsFunc(keysOf(want.Final()), isState)
	for _, name := range changed {
		wanted, value := h.value(want, want.Final(), name), h.value(got, got.Final(), name)
		d := Difference{
			Kind: Wrong, Subject: want.Group, Field: name, Expectation: h.expectationOf(want, name),
			Text: fmt.Sprintf("%s is %s, and not %s", describe(want, name), shown(value), shown(wanted)),
		}
		if d.Expectation.holds(h.all) { // the right value varies, so expect that the wrong one is not there
			d.Expectation = Expectation{Group: want.Group, With: State{name: got.Final()[name]}}
			d.Expectation.Count = len(d.Expectation.Matching(h.whole))
		}
		_, wantsNumber := number(wanted)
		_, isNumber := number(value)
		column, _, isPart := strings.Cut(name, ".")
		inColumn := func(field string) bool { return strings.HasPrefix(field, column+".") }
		switch {
		case isPart && !slices.ContainsFunc(fieldsOf([]*Record{want}), inColumn): // such as an error, as JSON
			d.Field, d.Text = column, "it sets "+describe(want, column)
			h.own = append(h.own, ownState{Difference: d, name: column})
		case (wantsNumber || wanted == "") && (isNumber || value == "") && (wantsNumber || isNumber):
			h.compareNumbers(want, got, d)
		case !h.isResult(want, got, name):
			d.Text = "it sets " + describe(want, name)
			h.own = append(h.own, ownState{Difference: d, name: name})
		case hasState && (bookkeepingWords.in(nameOf(want, name)) || wanted == "" && !isWord(got.Final()[name])):
			h.note(d.Subject, "%s differs, which only tells of attempts", describe(want, outline(name)))
		default:
			h.addState(want, got, d)
		}
	}
}

// addState adds a field that has not reached its last value.
func (h *hearing) addState(want, got *Record, d Difference) {
	name := d.Field
	value := h.value(got, got.Final(), name)
	passed := slices.IndexFunc(want.states, func(state State) bool { return h.value(want, state, name) == value })
	// A job has states. A record that existed before and changes once is rather something that the job acts on.
	isAlone := len(h.clean) == len(h.callGroups())+1 && len(h.sendings(h.reference)) == 0
	isJob := len(want.states) > 1 && (want.added || len(want.states) > 2 || isAlone)
	switch {
	case passed >= 0 && h.reordered && (passed > 0 || want.added):
		h.found = slices.Insert(h.found, 0, d) // a word says more than a number
	case passed >= 0 && isJob:
		d.Kind, d.Text = Stuck, fmt.Sprintf("%s stays %s", describe(want, name), shown(value))
		if value != h.value(want, want.states[0], name) {
			d.Shape = Midway
		}
		at := len(h.midway)
		if isWord(value) && value != isSet { // it says more than a time that is not set
			at = 0
		}
		h.midway = slices.Insert(h.midway, at, d)
	case passed >= 0:
		d.Kind = Lost
		h.missing = append(h.missing, d)
	case isWord(value) && (isJob && want.moves(name)+got.moves(name) > 0 || failedWords.in(value) || parkedWords.in(value)):
		d.Text = fmt.Sprintf("%s is %s", describe(want, name), value)
		h.own = append(h.own, ownState{Difference: d, name: value, isState: true, asRefused: h.refusedHas(got, name)})
	default:
		h.add(d)
	}
}

// callGroups returns the groups of the clean run that are not in a store.
func (h *hearing) callGroups() []string {
	return slices.DeleteFunc(keysOf(h.clean), func(group string) bool {
		r := h.clean[group][0]
		return r.call == nil && r.kind != history.FileEffect
	})
}

// refusedHas reports whether a job that a service refuses ends with the same value in a field.
func (h *hearing) refusedHas(got *Record, name string) bool {
	return slices.ContainsFunc(h.refused[got.Group], func(r *Record) bool { return r.Final()[name] == got.Final()[name] })
}

// compareLeftover judges a record that the clean run removes, such as a job in a queue.
func (h *hearing) compareLeftover(want, got *Record) {
	d := Difference{Kind: Stuck, Subject: want.Group, Text: "the job stays in " + want.object}
	d.Expectation = Expectation{Group: want.Group, With: State{}}
	for _, name := range keysOf(got.Final()) {
		value := got.Final()[name]
		if !isWord(value) || plainNumber.MatchString(value) || bookkeepingWords.in(name) || !h.isWhole(want, name) {
			continue
		}
		known := valuesOf([]*Record{want}, name)
		if h.background.added[want.Group] != nil && len(known) == 1 && known[value] {
			d.Expectation.With[name] = value
		} else if !known[value] && len(known) > 0 && got.moves(name) > 0 {
			own := d
			own.Kind, own.Field, own.Text = Wrong, name, fmt.Sprintf("%s is %s", describe(want, name), value)
			own.Expectation = Expectation{Group: want.Group, With: State{name: value}}
			h.own = append(h.own, ownState{Difference: own, name: value, isState: true, asRefused: h.refusedHas(got, name)})
			return
		}
	}
	if !maps.Equal(got.Final(), got.states[0]) {
		d.Shape = Midway
	}
	d.Expectation.Count = len(d.Expectation.Matching(h.whole))
	h.midway = append(h.midway, d)
}

// compareNumbers judges a number that has moved too far, or not far enough.
func (h *hearing) compareNumbers(want, got *Record, d Difference) {
	name, full := d.Field, nameOf(want, d.Field)
	wanted, _ := number(want.Final()[name])
	value, _ := number(got.Final()[name])
	from, _ := number(want.states[0][name])
	moves := want.moves(name)
	if want.added && moves == 0 && got.states[0][name] == want.states[0][name] && got.moves(name) > 0 && from != 0 &&
		len(want.states) == 1 {
		from = 0 // the first move has added it, as an upsert does
	}
	step, excess := wanted-from, value-wanted
	byAmount := h.amounts[math.Abs(excess)] && !isID(want, name, want.Final()[name])
	isCode := isWord(want.Final()[name]) && isWord(got.Final()[name]) && stateWords.ends(full)
	if d.Money = math.Abs(step) > 1 && !isCode; isTally(want) {
		d.Shape = Tally
	}
	switch {
	case isCode && h.isResult(want, got, name):
		h.addState(want, got, d)
	case timeWords.ends(full) && step != excess || !h.isWhole(want, name) ||
		!byAmount && (counterWords.in(full) || bookkeepingWords.ends(full)) && (math.Abs(step) <= 1 || math.Abs(excess) == 1),
		math.Abs(step) == 1 && movesWithClaim(want, name):
		h.note(d.Subject, "%s differs, which only tells of attempts", describe(want, outline(name)))
	case step == 0 && !h.isResult(want, got, name) && !byAmount:
		h.note(d.Subject, "only after a fault, it changes %s", describe(want, name))
	case step*excess > 0 && got.moves(name) > moves:
		// A count in the job's own row, before the job is done, may be one of attempts. Then it counts refused ones too.
		if calls := h.callsOf(h.clean); step == 1 && want.added && movesEarly(want, name) && len(calls) > 0 {
			if refused := want.in(h.refused); refused != nil && h.wasRefused(calls[0]) && refused.moves(name) >= moves {
				h.note(d.Subject, "%s differs, which only tells of attempts", describe(want, name))
				return
			}
			d.Unsure = len(h.refused) == 0
		}
		d.Kind = Twice
		h.add(d)
	case h.reordered:
		d.Money = d.Money && !want.added
		h.add(d)
	case valuesOf([]*Record{want}, name)[got.Final()[name]] || got.Final()[name] == "":
		d.Kind = Lost
		h.missing = append(h.missing, d)
	default:
		h.add(d)
	}
}

// movesEarly reports whether a number has moved, but not in the last change of its record.
func movesEarly(r *Record, name string) bool {
	return r.moves(name) > 0 && r.states[len(r.states)-2][name] == r.Final()[name]
}

// movesWithClaim reports whether a number moves only when its record is claimed: together with another field, and
// before the last change. It then counts claims, whatever its name is.
func movesWithClaim(r *Record, name string) bool {
	if r.kind == history.KeyEffect && name == valueField { // the other fields of a hash are records of their own
		const addedClaimedAndDone = 3
		return r.key != nil && *r.key >= addedClaimedAndDone && !slices.Contains(r.beside, 0)
	}
	if r.moves(name) == 0 {
		return false
	}
	for i := 1; i < len(r.states); i++ {
		state, before := r.states[i], r.states[i-1]
		claims := slices.ContainsFunc(keysOf(state), func(other string) bool {
			return other != name && state[other] != before[other] && state[other] != r.Final()[other]
		})
		if state[name] != before[name] && !claims {
			return false
		}
	}
	return true
}

// followsID reports whether a field of a new row refers to another new row, which has got another id in this run. A
// sequence skips numbers after a rollback, and jobs that overlap draw them in another order.
func (h *hearing) followsID(want, got *Record, name string) bool {
	old, now := want.Final()[name], got.Final()[name]
	if !want.added || want.moves(name) > 1 || got.moves(name) > want.moves(name) || !digits.MatchString(old) {
		return false
	}
	return slices.ContainsFunc(h.whole, func(target *Record) bool {
		has := func(id string) bool {
			return slices.ContainsFunc(h.all, func(r *Record) bool { return r.id == id && h.equal(target, r) })
		}
		return target.added && target.id == old && target.Group != want.Group && has(now) && !has(old)
	})
}
