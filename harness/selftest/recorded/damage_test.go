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
	"lostreply/harness/internal/items"
	"lostreply/harness/internal/oracle"
	"lostreply/harness/internal/oracle/compare"
	"lostreply/harness/internal/try/verdict"
)

// damage is the baseline of a correct program with one effect doubled or dropped. This file knows nothing of how the
// judge tells the job from the background, so it can find a gap there.
type damage struct {
	what   string
	run    history.History
	effect history.Effect
}

// mayCover are the rules that stand for a known or declared role, or for a count that runs without a fault have too.
var mayCover = []string{"at-least-once", "idempotent-method", "same-message", compare.Accepted}

func TestNoDamagePasses(t *testing.T) {
	t.Parallel()
	var mutex sync.Mutex
	counts := map[string]int{}
	t.Cleanup(func() {
		for _, where := range []string{"a reply", "a call", "a row"} {
			if counts[swapped+where] == 0 && replaysAll && flag.Lookup("test.run").Value.String() == "" {
				t.Errorf("no correct program has a generated id in %s", where)
			}
		}
		for _, fate := range slices.Sorted(maps.Keys(counts)) {
			t.Logf("%5d %s", counts[fate], fate)
		}
	})
	forEach(t, func(t testing.TB, _ Case, finds string, all verdict.Input, _ verdict.Verdict) {
		if finds != "NOTHING" {
			return
		}
		damages := append(damagesOf(all.Calibration), swapsOf(all.Calibration)...)
		if len(damages) == 0 {
			t.Error("the job has no effect that could be damaged")
		}
		cache := &verdict.Cache{}
		all.Faults = []verdict.Fault{{Key: "damage", Kind: "damage"}}
		for _, each := range append(damages, damage{run: all.Calibration.Baseline}) {
			all.Runs["damage"] = verdict.Observation{History: each.run, Complete: true}
			v := verdict.Decide(all, cache.ClearRuns())
			fate := fmt.Sprint("exit with ", v.Status().Exit())
			switch {
			case each.what == "":
				if len(v.Outcomes()[0].Anomalies) > 0 {
					t.Errorf("the baseline differs from itself: %s", v.Outcomes()[0].Anomalies[0].Text())
				}
				continue
			case len(v.Outcomes()) == 0:
				fate = "need a run that is not recorded"
			case v.Outcomes()[0].Passes && isIgnored(v.Model(), each.effect):
				fate = "have the role ignore"
			case v.Outcomes()[0].Passes:
				excused := v.Outcomes()[0].Anomalies
				at := slices.IndexFunc(excused, func(d oracle.Anomaly) bool {
					return slices.Contains(mayCover, d.Rule)
				})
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

// damagesOf returns the baseline with each of the job's effects doubled or dropped.
func damagesOf(e oracle.CalibrationData) []damage {
	d := damager{CalibrationData: e, without: e.Start}
	if e.Seeded {
		d.without = e.Restart
	}
	for i, effect := range e.Baseline.Effects {
		own := effectsFrom(e.Baseline, i)
		last := e.Baseline.Effects[own[len(own)-1]]
		isRead := e.Baseline.Any(func(op *history.Operation) bool {
			return op.ID == effect.Operation && !op.MayChange()
		})
		if last.After == nil || isRead {
			continue // nothing is left of it
		}
		if effect.Before == nil && d.isOfJob(effect) {
			d.dropAndDouble(effect, own)
		}
		if effect.Before != nil && effect.ID != "" {
			d.leaveAsItWas(i, last)
		}
		for _, name := range slices.Sorted(maps.Keys(fieldsIn(effect.After))) {
			d.dropAndDoubleStep(effect, own, name)
		}
	}
	return d.all
}

// damager collects the damages of one baseline.
type damager struct {
	oracle.CalibrationData
	without history.History // a run without the job
	all     []damage
}

func (d *damager) add(what string, effect history.Effect, effects []history.Effect) {
	run := d.Baseline
	run.Effects = effects
	d.all = append(d.all, damage{fmt.Sprintf("%s: %s %v", what, targetOf(effect), effect.After), run, effect})
}

func countEffects(h history.History, match func(history.Effect) bool) int {
	return len(h.Effects) - len(items.Without(h.Effects, match))
}

// effectsFrom returns the index of an effect, and those of the later ones on its target.
func effectsFrom(h history.History, i int) []int {
	own, effect := []int{i}, h.Effects[i]
	hasTarget := effect.Kind != history.CallEffect && (effect.ID != "" || effect.Kind == history.KeyEffect)
	for at := i + 1; hasTarget && at < len(h.Effects); at++ {
		if targetOf(h.Effects[at]) == targetOf(effect) {
			own = append(own, at)
		}
	}
	return own
}

// isOfJob reports whether the job has added something. Among the background's rows, the job's are the further ones that
// are the same at another date.
func (d *damager) isOfJob(added history.Effect) bool {
	alikeIn := func(h history.History) int {
		return countEffects(h, func(e history.Effect) bool {
			return e.Before == nil && outlineOf(e) == outlineOf(added)
		})
	}
	if alikeIn(d.without)+alikeIn(d.Restart) == 0 {
		return true
	}
	isEqual := func(e history.Effect) bool { return reflect.DeepEqual(e.After, added.After) }
	growsWithJobs := alikeIn(d.without) < alikeIn(d.Baseline) && alikeIn(d.Baseline) < alikeIn(d.Two)
	return growsWithJobs && countEffects(d.without, isEqual) == 0 && countEffects(d.Later, isEqual) > 0
}

// dropAndDouble damages something that was added, with all its effects.
func (d *damager) dropAndDouble(added history.Effect, own []int) {
	doubled, dropped := slices.Clone(d.Baseline.Effects), slices.Clone(d.Baseline.Effects)
	for _, at := range own {
		copied := d.Baseline.Effects[at]
		if copied.ID != "" {
			copied.ID += "000"
		}
		doubled = append(doubled, copied)
	}
	for _, at := range slices.Backward(own) {
		dropped = slices.Delete(dropped, at, at+1)
	}
	d.add("dropped", added, dropped)
	if added.Kind != history.KeyEffect { // a key is there only once
		d.add("doubled", added, doubled)
	}
}

// leaveAsItWas drops all effects on an older record, if the ith is the first, and only the job changes its words.
func (d *damager) leaveAsItWas(i int, last history.Effect) {
	effects := d.Baseline.Effects
	isOnTarget := func(other history.Effect) bool { return targetOf(other) == targetOf(effects[i]) }
	unchanged := effects[i]
	unchanged.After = unchanged.Before
	isFirst := slices.IndexFunc(effects, isOnTarget) == i
	if isFirst && countEffects(d.without, isOnTarget) == 0 && outlineOf(unchanged) != outlineOf(last) {
		d.add("left as it was", effects[i], items.Without(effects, isOnTarget))
	}
}

// dropAndDoubleStep damages the step by which an effect moves a number or a date.
func (d *damager) dropAndDoubleStep(effect history.Effect, own []int, name string) {
	move, value := moveOf(effect, name), fieldsIn(effect.After)[name]
	if move == nil {
		return
	}
	stepsIn := func(h history.History) int {
		return countEffects(h, func(other history.Effect) bool {
			step := moveOf(other, name)
			return other.Object == effect.Object && step != nil && step(value, 1) == move(value, 1)
		})
	}
	if stepsIn(d.Baseline) <= stepsIn(d.without)+stepsIn(d.Restart) || stepsIn(d.Later) == 0 {
		return // it moves anyway, or is set from the clock
	}
	for what, times := range map[string]int{"doubled": 1, "dropped": -1} {
		effects := slices.Clone(d.Baseline.Effects)
		for _, at := range own {
			moved := move(fieldsIn(effects[at].After)[name], times)
			effects[at].After = withField(effects[at].After, name, moved)
		}
		if times > 0 {
			effects = slices.Insert(effects, own[0], effect)
		}
		d.add("the step of "+name+" "+what, effect, effects)
	}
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

// moveOf returns a function that moves a value as an effect has moved a number or a date, forwards or back. It returns
// nil if the field has not moved, or has got the time of its commit.
func moveOf(e history.Effect, name string) func(value any, times int) string {
	before, after := fmt.Sprint(fieldsIn(e.Before)[name]), fmt.Sprint(fieldsIn(e.After)[name])
	if before == after {
		return nil
	}
	from, fromErr := strconv.ParseFloat(before, 64)
	to, toErr := strconv.ParseFloat(after, 64)
	if fromErr == nil && toErr == nil && to < 1e9 { // a greater one is a Unix time
		return func(value any, times int) string {
			number, _ := strconv.ParseFloat(fmt.Sprint(value), 64)
			return strconv.FormatFloat(number+float64(times)*(to-from), 'f', -1, 64)
		}
	}
	for _, layout := range []string{time.RFC3339Nano, "2006-01-02 15:04:05.999999-07", "2006-01-02 15:04:05.999999", time.DateOnly} {
		from, fromErr := time.Parse(layout, before)
		to, toErr := time.Parse(layout, after)
		isStep := to.Sub(from) >= time.Hour && to.Sub(e.Committed).Abs() > time.Minute
		if fromErr == nil && toErr == nil && isStep {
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
	forEach(t, func(t testing.TB, _ Case, _ string, all verdict.Input, before verdict.Verdict) {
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
				each = append(each,
					fmt.Sprint(o.Fault.Title, ": harm ", len(o.Proven()) > 0, ", open ", len(o.Open()) > 0))
			}
			return each
		}
		if before.Status() != after.Status() || !slices.Equal(fates(before), fates(after)) {
			t.Errorf("before:\n%s\nshuffled:\n%s\n%q", describe(before), describe(after),
				slices.DeleteFunc(fates(after), func(each string) bool { return slices.Contains(fates(before), each) }))
		}
	})
}

func isIgnored(model *oracle.Model, e history.Effect) bool {
	return slices.ContainsFunc(model.BaselineState.All, func(f *compare.Entity) bool {
		return strings.HasPrefix(f.Group, oracle.GroupOf(e)) &&
			slices.ContainsFunc(append(f.Changed(), ""), func(name string) bool { return model.Ignores(f, name) })
	})
}

const swapped = "another id in "

// swapsOf returns the baseline with an id replaced in one of its places: a reply, a call such as a mail, or a foreign
// key. The ids are the keys of new rows that are other ones in the renumbered run. A place counts if it has that row's
// key in both runs.
func swapsOf(e oracle.CalibrationData) (all []damage) {
	h, again := e.Baseline, e.Renumbered
	if len(h.Effects) != len(again.Effects) {
		return nil
	}
	for i, row := range h.Effects {
		twin := again.Effects[i]
		isNewRow := row.Kind == history.RowEffect && row.Before == nil && row.ID != ""
		isRenumbered := row.Object == twin.Object && row.ID != twin.ID
		removes := func(other history.Effect) bool { return targetOf(other) == targetOf(row) && other.After == nil }
		s := swapper{CalibrationData: e, row: row, otherID: twin.ID}
		if isNewRow && isRenumbered && !slices.ContainsFunc(h.Effects, removes) && !s.comesAnyway(row) {
			all = slices.Concat(all, s.inEffects(), s.inReplies())
		}
	}
	return all
}

// swapper replaces the id of one new row.
type swapper struct {
	oracle.CalibrationData
	row     history.Effect
	otherID string // in the renumbered run
}

func (s swapper) comesAnyway(effect history.Effect) bool {
	return slices.ContainsFunc(s.Restart.Effects, func(e history.Effect) bool { return e.Object == effect.Object })
}

// swap returns a text with another id. It refers to the row if its twin in the renumbered run has the id from there.
func (s swapper) swap(text, twin string) (swapped string, refers bool) {
	wordFor := func(id string) *regexp.Regexp {
		return regexp.MustCompile(`(^|[\s"/=:])` + regexp.QuoteMeta(id) + `($|[\s",}])`)
	}
	own, other := wordFor(s.row.ID), wordFor(s.otherID)
	refers = own.MatchString(text) && other.MatchString(twin) && !own.MatchString(twin)
	return own.ReplaceAllString(text, "${1}9"+s.row.ID+"${2}"), refers
}

// inEffects swaps the id in each call, and in the last state of each other row.
func (s swapper) inEffects() (all []damage) {
	h := s.Baseline
	for at, effect := range h.Effects {
		isOnTarget := func(other history.Effect) bool { return targetOf(other) == targetOf(effect) }
		isCall := effect.Kind == history.CallEffect
		isLastOfRow := effect.Kind == history.RowEffect && !slices.ContainsFunc(h.Effects[at+1:], isOnTarget)
		if !isCall && !isLastOfRow || s.comesAnyway(effect) || isOnTarget(s.row) {
			continue
		}
		fields, theirs, where := fieldsIn(effect.After), fieldsIn(s.Renumbered.Effects[at].After), "a row"
		if isCall {
			fields, theirs, where = fieldsIn(fields["fields"]), fieldsIn(theirs["fields"]), "a call"
		}
		for _, name := range slices.Sorted(maps.Keys(fields)) {
			value, refers := s.swap(fmt.Sprint(fields[name]), fmt.Sprint(theirs[name]))
			if _, isNested := fields[name].(map[string]any); !refers || isNested {
				continue
			}
			after := withField(fields, name, value)
			if isCall {
				after = withField(effect.After, "fields", after)
			}
			run := h
			run.Effects = slices.Clone(h.Effects)
			run.Effects[at].After = after
			all = append(all, damage{fmt.Sprint(swapped, where, ": ", effect.Object, ".", name), run, effect})
		}
	}
	return all
}

// inReplies swaps the id in each reply to a client.
func (s swapper) inReplies() (all []damage) {
	for _, reply := range s.Baseline.Where(func(op *history.Operation) bool { return op.Sending > 0 }).Operations {
		head, body, _ := strings.Cut(reply.Reply.Text, "\n\n")
		twins := s.Renumbered.Where(func(op *history.Operation) bool { return op.Sending == reply.Sending })
		for _, twin := range twins.Operations {
			_, theirs, _ := strings.Cut(twin.Reply.Text, "\n\n")
			value, refers := s.swap(body, theirs)
			if !refers {
				continue
			}
			run := s.Baseline.Edit(func(op *history.Operation) {
				if op.ID == reply.ID {
					op.Reply.Text = head + "\n\n" + value
				}
			})
			all = append(all, damage{swapped + "a reply: " + reply.Label(), run, s.row})
		}
	}
	return all
}
