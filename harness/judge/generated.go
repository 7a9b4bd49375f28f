package judge

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
)

// This file judges what is known about a text although it differs from run to run. One date in a mail must not hide all
// its words.

// compareWording finds a generated text that lacks words which it has at both dates, or that has lost its id.
func (c *comparison) compareWording(group string) {
	got := filter(c.got[group], func(r *Record) bool { return r.Final() != nil })
	for _, want := range c.want[group] {
		for _, name := range keysOf(want.Final()) {
			text := want.Final()[name]
			others := filter(got, func(r *Record) bool { return r.Final()[name] != "" && (want.added || r.id == want.id) })
			if c.isWhole(want, name) || len(others) == 0 || len(got) < len(lasting(c.want[group])) || !dateOf(text).IsZero() {
				continue
			}
			fixed, hasID := wordingOf(text), hasDigit(text)
			for _, end := range []groups{c.baseline, c.later} {
				texts := strings.Join(keysOf(valuesOf(end[group], name)), " ")
				words := wordingOf(texts)
				maps.DeleteFunc(fixed, func(each string, _ bool) bool { return !words[each] })
				hasID = hasID && hasDigit(texts)
			}
			if slices.ContainsFunc(others, func(r *Record) bool {
				value := r.Final()[name]
				words := wordingOf(value)
				// A random id may have no digit by chance. But then it has the usual length.
				return len(keysOf(words, fixed)) == len(words) && (!hasID || hasDigit(value) || len(value) == len(text))
			}) {
				continue
			}
			d := about(Wrong, want, name, "%s is %s instead of a text like %s", want.nameOf(name), shown(others[0].Final()[name]), shown(text))
			d.Expectation = c.expect(nil, others[0], name)
			c.add(entry{Difference: d, want: want, got: others[0]}, c.given(want, name), AboutValue)
		}
	}
}

// clockTime matches 11:50 PM. Both experiments are in the afternoon.
var clockTime = regexp.MustCompile(`(?i)\d\W?[ap]\.?m\b`)

// wordingOf returns the words of a text that are neither numbers nor ids.
func wordingOf(text string) map[string]bool {
	words := map[string]bool{}
	for _, each := range filter(WordsOf(clockTime.ReplaceAllString(text, "0")), isWord) {
		words[each] = true
	}
	return words
}

// hasGrown reports whether a text has got further items, as a list of ids does.
func hasGrown(want, got *Record, name string) bool {
	items := WordsOf(got.Final()[name])
	return got.moves(name) > want.moves(name) && len(items) > len(WordsOf(want.Final()[name])) &&
		!slices.ContainsFunc(got.states, func(earlier State) bool {
			return slices.ContainsFunc(WordsOf(earlier[name]), func(item string) bool { return !slices.Contains(items, item) })
		})
}

// link is a field of a store whose generated value is also in a call, or is the id of what the call has made. The code of a
// voucher is saved and mailed, for example.
type link struct {
	field
	call string
}

// linksOf returns how many records have each link.
func (b *Model) linksOf(end groups) map[link]int {
	calls, links := map[string]map[string]bool{}, map[link]int{}
	for _, r := range b.callsOf(end) {
		for _, each := range WordsOf(strings.Join(slices.AppendSeq([]string{r.call.Call.ID}, maps.Values(r.Final())), " ")) {
			each = strings.TrimRight(each, ".")
			calls[each] = with(calls[each], r.Group)
		}
	}
	for group, records := range end {
		for _, r := range slices.DeleteFunc(slices.Clone(records), (*Record).IsCall) {
			for name, value := range r.Final() {
				f := field{group, name}
				for call := range calls[value] {
					// The number 1 of a row is in many a call by chance, and so is the date.
					if !b.isWhole(r, name) && !b.dated[f] && !(b.numbered[f] && plainNumber.MatchString(value)) && dateOf(value).IsZero() {
						links[link{f, call}]++
					}
				}
			}
		}
	}
	return links
}

// compareLinks finds a saved value that its call no longer has, although both are there.
func (c *comparison) compareLinks() {
	got, later := c.linksOf(c.got), c.linksOf(c.later)
	wanted := c.linksOf(c.want)
	for _, l := range slices.SortedFunc(maps.Keys(wanted), func(a, b link) int { return strings.Compare(fmt.Sprint(a), fmt.Sprint(b)) }) {
		saved := filter(c.got[l.group], func(r *Record) bool { return r.Final()[l.name] != "" })
		if got[l] >= wanted[l] || later[l] == 0 || len(saved) < wanted[l] || len(c.got[l.call]) < len(c.want[l.call]) {
			continue
		}
		r, call := saved[0], c.want[l.call][0]
		d := about(Wrong, r, l.name, "%s is not that of the %s at %s", r.nameOf(l.name), nounOf(call), call.call.Server)
		d.Expectation = c.expect(nil, r, l.name)
		c.add(entry{Difference: d, want: r, got: r}, c.given(r, l.name), AboutValue)
	}
}
