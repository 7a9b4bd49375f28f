package recorded

import (
	"cmp"
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"lostreply/harness/history"
	"lostreply/harness/judge"
	"lostreply/harness/judge/core"
	"lostreply/harness/try/verdict"
)

// damage is the baseline of a correct program with one effect doubled or dropped. This file knows nothing of how the judge
// tells the job from the background, so it can find a gap there.
type damage struct {
	what   string
	run    history.History
	effect history.Effect
}

// mayCover are the rules that stand for a known or declared role, or for a count that runs without a fault have too.
var mayCover = []string{"at-least-once", "idempotent-method", "same-message", "varying-count", core.Accepted}

func TestNoDamagePasses(t *testing.T) {
	t.Parallel()
	var mutex sync.Mutex
	counts := map[string]int{}
	t.Cleanup(func() {
		for _, where := range []string{"a reply", "a call", "a row"} {
			if counts[swapped+where] == 0 && flag.Lookup("test.run").Value.String() == "" {
				t.Errorf("no correct program has a generated id in %s", where)
			}
		}
		for _, fate := range slices.Sorted(maps.Keys(counts)) {
			t.Logf("%5d %s", counts[fate], fate)
		}
	})
	forEach(t, func(t testing.TB, _ Case, finds string, all verdict.Facts, _ verdict.Verdict) {
		if finds != "NOTHING" {
			return
		}
		damages := append(damagesOf(all.Experiments), swapsOf(all.Experiments)...)
		if len(damages) == 0 {
			t.Error("the job has no effect that could be damaged")
		}
		cache := &verdict.Cache{}
		all.Faults = []verdict.Fault{{Key: "damage", Kind: "damage"}}
		for _, each := range append(damages, damage{run: all.Experiments.Baseline}) {
			all.Runs["damage"] = verdict.Observation{History: each.run, Complete: true}
			v := verdict.Decide(all, cache.WithoutRuns())
			fate := fmt.Sprint("exit with ", v.Status().Exit())
			switch {
			case each.what == "":
				if len(v.Outcomes()[0].Harms) > 0 {
					t.Errorf("the baseline differs from itself: %s", v.Outcomes()[0].Harms[0].Text)
				}
				continue
			case len(v.Outcomes()) == 0:
				fate = "need a run that is not recorded"
			case v.Outcomes()[0].Passes && isIgnored(v.Model(), each.effect):
				fate = "have the role ignore"
			case v.Outcomes()[0].Passes:
				excused := v.Outcomes()[0].Harms
				at := slices.IndexFunc(excused, func(d judge.Harm) bool { return slices.Contains(mayCover, d.Rule) })
				if at < 0 {
					t.Errorf("it passes with %s", each.what)
					continue
				}
				fate = "are covered by the rule " + string(excused[at].Rule)
			}
			mutex.Lock()
			counts[fate]++
			if where, isSwap := strings.CutPrefix(each.what, swapped); isSwap {
				counts[swapped+strings.Split(where, ":")[0]]++
			}
			mutex.Unlock()
		}
	})
}

// targetOf is the same for the effects on one row, key or message.
func targetOf(e history.Effect) string { return e.Place + " " + e.Object + " " + e.ID }

var digits = regexp.MustCompile(`[\w.+-]*\d[\w.+-]*`)

// outlineOf is a new row or a call without its numbers and ids.
func outlineOf(e history.Effect) string {
	return e.Place + digits.ReplaceAllString(fmt.Sprint(e.Object, " ", e.After), "#")
}

//nolint:gocognit,gocyclo // split it when you change it
func damagesOf(e judge.Experiments) (all []damage) {
	h, without := e.Baseline, e.Start
	if e.Seeded {
		without = e.Restart
	}
	add := func(what string, effect history.Effect, effects []history.Effect) {
		run := h
		run.Effects = effects
		all = append(all, damage{fmt.Sprintf("%s: %s %v", what, targetOf(effect), effect.After), run, effect})
	}
	count := func(h history.History, match func(history.Effect) bool) int {
		return len(h.Effects) - len(slices.DeleteFunc(slices.Clone(h.Effects), match))
	}
	for i, effect := range h.Effects {
		own := []int{i} // this effect, and the later ones on its target
		for at := i + 1; at < len(h.Effects) && effect.Kind != history.CallEffect && (effect.ID != "" || effect.Kind == history.KeyEffect); at++ {
			if targetOf(h.Effects[at]) == targetOf(effect) {
				own = append(own, at)
			}
		}
		isAlike := func(other history.Effect) bool { return other.Before == nil && outlineOf(other) == outlineOf(effect) }
		isRead := h.Any(func(op *history.Operation) bool { return op.ID == effect.Operation && !op.MayChange() })
		isEqual := func(other history.Effect) bool { return reflect.DeepEqual(other.After, effect.After) }
		// Among the background's rows, the job's are the further ones that are the same at another date.
		isOfJob := count(without, isAlike)+count(e.Restart, isAlike) == 0 ||
			count(h, isAlike) > count(without, isAlike) && count(e.Two, isAlike) > count(h, isAlike) && count(without, isEqual) == 0 &&
				count(e.Later, isEqual) > 0
		if h.Effects[own[len(own)-1]].After == nil || isRead {
			continue // nothing is left of it
		}
		if effect.Before == nil && isOfJob {
			doubled, dropped := slices.Clone(h.Effects), slices.Clone(h.Effects)
			for _, at := range own {
				copied := h.Effects[at]
				if copied.ID != "" {
					copied.ID += "000"
				}
				doubled = append(doubled, copied)
			}
			for _, at := range slices.Backward(own) {
				dropped = slices.Delete(dropped, at, at+1)
			}
			if add("dropped", effect, dropped); effect.Kind != history.KeyEffect { // a key is there only once
				add("doubled", effect, doubled)
			}
		}
		isOnTarget := func(other history.Effect) bool { return targetOf(other) == targetOf(effect) }
		before := effect
		if before.After = effect.Before; effect.Before != nil && slices.IndexFunc(h.Effects, isOnTarget) == i &&
			effect.ID != "" &&
			count(without, isOnTarget) == 0 &&
			outlineOf(before) != outlineOf(h.Effects[own[len(own)-1]]) {
			add("left as it was", effect, slices.DeleteFunc(slices.Clone(h.Effects), isOnTarget))
		}
		for _, name := range slices.Sorted(maps.Keys(fieldsIn(effect.After))) {
			move := moveOf(effect, name)
			isSameStep := func(other history.Effect) bool {
				step := moveOf(other, name)
				return other.Object == effect.Object && step != nil &&
					step(fieldsIn(effect.After)[name], 1) == move(fieldsIn(effect.After)[name], 1)
			}
			if move == nil || count(h, isSameStep) <= count(without, isSameStep)+count(e.Restart, isSameStep) ||
				count(e.Later, isSameStep) == 0 {
				continue // it moves anyway, or is set from the clock
			}
			for what, times := range map[string]int{"doubled": 1, "dropped": -1} {
				effects := slices.Clone(h.Effects)
				for _, at := range own {
					effects[at].After = withField(
						effects[at].After,
						name,
						move(fieldsIn(effects[at].After)[name], times),
					)
				}
				if times > 0 {
					effects = slices.Insert(effects, i, effect)
				}
				add("the step of "+name+" "+what, effect, effects)
			}
		}
	}
	return all
}

// fieldsIn returns the fields of a row or a hash. A plain value is one field without a name.
func fieldsIn(value any) map[string]any {
	if fields, isMap := value.(map[string]any); isMap {
		return fields
	}
	return map[string]any{"": value}
}

func withField(value any, name string, field any) any {
	if name == "" {
		return field
	}
	fields := maps.Clone(fieldsIn(value))
	fields[name] = field
	return fields
}

// moveOf returns a function that moves a value as an effect has moved a number or a date, forwards or back. It returns nil
// if the field has not moved, or has got the time of its commit.
func moveOf(e history.Effect, name string) func(value any, times int) string {
	before, after := fmt.Sprint(fieldsIn(e.Before)[name]), fmt.Sprint(fieldsIn(e.After)[name])
	if before == after {
		return nil
	}
	from, fromErr := strconv.ParseFloat(before, 64)
	if to, err := strconv.ParseFloat(
		after,
		64,
	); err == nil && fromErr == nil &&
		to < 1e9 { // a greater one is a Unix time
		return func(value any, times int) string {
			number, _ := strconv.ParseFloat(fmt.Sprint(value), 64)
			return strconv.FormatFloat(number+float64(times)*(to-from), 'f', -1, 64)
		}
	}
	for _, layout := range []string{time.RFC3339Nano, "2006-01-02 15:04:05.999999-07", "2006-01-02 15:04:05.999999", time.DateOnly} {
		from, fromErr := time.Parse(layout, before)
		if to, err := time.Parse(
			layout,
			after,
		); err == nil && fromErr == nil && to.Sub(from) >= time.Hour &&
			to.Sub(e.Committed).Abs() > time.Minute {
			return func(value any, times int) string {
				date, _ := time.Parse(layout, fmt.Sprint(value))
				if from.AddDate(0, 1, 0).Equal(to) {
					return date.AddDate(0, times, 0).Format(layout)
				}
				return date.Add(time.Duration(times) * to.Sub(from)).Format(layout)
			}
		}
	}
	return nil
}

// An end is a set: in which order its rows, keys and calls came must not matter.
func TestShufflingChangesNoVerdict(t *testing.T) {
	t.Parallel()
	forEach(t, func(t testing.TB, _ Case, _ string, all verdict.Facts, before verdict.Verdict) {
		random := rand.New(rand.NewPCG(1, 0))
		for _, key := range slices.Sorted(maps.Keys(all.Runs)) {
			run, places := all.Runs[key], map[string]int{}
			target := func(e history.Effect) string {
				if call, _ := e.After.(map[string]any); e.Kind == history.CallEffect && call["method"] == "POST" {
					return fmt.Sprint(e.Operation)
				} else if e.Kind == history.CallEffect { // the last PUT for a URL counts
					return fmt.Sprint(call["path"])
				}
				return targetOf(e)
			}
			for _, e := range run.History.Effects {
				places[target(e)] = random.Int()
			}
			run.History.Effects = slices.SortedStableFunc(
				slices.Values(run.History.Effects),
				func(a, b history.Effect) int {
					return cmp.Compare(places[target(a)], places[target(b)])
				},
			)
			all.Runs[key] = run
		}
		after := verdict.Decide(all, nil)
		fates := func(v verdict.Verdict) (each []string) {
			for _, o := range v.Outcomes() {
				each = append(
					each,
					fmt.Sprint(o.Fault.Title, ": harm ", len(o.Proven()) > 0, ", open ", len(o.Open()) > 0),
				)
			}
			return each
		}
		if before.Status() != after.Status() || !slices.Equal(fates(before), fates(after)) {
			t.Errorf("before:\n%s\nshuffled:\n%s\n%q", describe(before), describe(after),
				slices.DeleteFunc(fates(after), func(each string) bool { return slices.Contains(fates(before), each) }))
		}
	})
}

func isIgnored(model *judge.Model, e history.Effect) bool {
	return slices.ContainsFunc(model.Usual.All, func(f *core.Fact) bool {
		return strings.HasPrefix(f.Group, judge.GroupOf(e)) &&
			slices.ContainsFunc(append(f.Changed(), ""), func(name string) bool { return model.Ignores(f, name) })
	})
}

const swapped = "another id in "

// swapsOf returns the baseline with an id replaced in one of its places: a reply, a call such as a mail, or a foreign key. The ids are the keys
// of new rows that are other ones in the renumbered run. A place counts if it has that row's key in both runs.
//
//nolint:gocognit // split it when you change it
func swapsOf(e judge.Experiments) (all []damage) {
	h, again := e.Baseline, e.Renumbered
	if len(h.Effects) != len(again.Effects) {
		return nil
	}
	comesAnyway := func(effect history.Effect) bool {
		return slices.ContainsFunc(
			e.Restart.Effects,
			func(other history.Effect) bool { return other.Object == effect.Object },
		)
	}
	for i, row := range h.Effects {
		id, other := row.ID, again.Effects[i].ID
		if row.Kind != history.RowEffect || row.Before != nil || id == other || id == "" ||
			row.Object != again.Effects[i].Object ||
			slices.ContainsFunc(
				h.Effects,
				func(e history.Effect) bool { return targetOf(e) == targetOf(row) && e.After == nil },
			) ||
			comesAnyway(row) {
			continue
		}
		has := func(id string) *regexp.Regexp {
			return regexp.MustCompile(`(^|[\s"/=:])` + regexp.QuoteMeta(id) + `($|[\s",}])`)
		}
		swap := func(text, there string) (string, bool) {
			return has(
					id,
				).ReplaceAllString(text, "${1}9"+id+"${2}"),
				has(id).MatchString(text) && has(other).MatchString(there) &&
					!has(id).MatchString(there)
		}
		for at, effect := range h.Effects {
			isLast := !slices.ContainsFunc(h.Effects[at+1:], func(later history.Effect) bool {
				return effect.Kind == history.RowEffect && targetOf(later) == targetOf(effect)
			})
			fields, theirs, where := fieldsIn(effect.After), fieldsIn(again.Effects[at].After), "a row"
			if effect.Kind == history.CallEffect {
				fields, theirs, where = fieldsIn(fields["fields"]), fieldsIn(theirs["fields"]), "a call"
			}
			for _, name := range slices.Sorted(maps.Keys(fields)) {
				value, refers := swap(fmt.Sprint(fields[name]), fmt.Sprint(theirs[name]))
				if _, isNested := fields[name].(map[string]any); !refers || isNested || !isLast ||
					comesAnyway(effect) ||
					targetOf(effect) == targetOf(row) ||
					effect.Kind != history.RowEffect && where == "a row" {
					continue
				}
				run := h
				run.Effects = slices.Clone(h.Effects)
				if run.Effects[at].After = withField(fields, name, value); where == "a call" {
					run.Effects[at].After = withField(effect.After, "fields", withField(fields, name, value))
				}
				all = append(all, damage{fmt.Sprint(swapped, where, ": ", effect.Object, ".", name), run, effect})
			}
		}
		for _, reply := range h.Where(func(op *history.Operation) bool { return op.Sending > 0 }).Operations {
			head, body, _ := strings.Cut(reply.Reply.Text, "\n\n")
			for _, there := range again.Where(func(op *history.Operation) bool { return op.Sending == reply.Sending }).Operations {
				_, theirs, _ := strings.Cut(there.Reply.Text, "\n\n")
				if value, refers := swap(body, theirs); refers {
					all = append(all, damage{swapped + "a reply: " + reply.Label(), h.Edit(func(op *history.Operation) {
						if op.ID == reply.ID {
							op.Reply.Text = head + "\n\n" + value
						}
					}), row})
				}
			}
		}
	}
	return all
}
