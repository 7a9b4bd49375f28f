package judge

import (
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"lostreply/harness/history"
)

// lens says how much of a record's values is compared, and which of them are the job's own.
type lens struct {
	background background
	views      map[field]view
	amounts    map[float64]bool
	recipients map[string]bool
}

// field is a field of the records of a group.
type field struct{ group, name string }

// view is how much of a field's value is compared.
type view int

const (
	whole    view = iota
	mentions      // whether it has a value, and which amounts that mentions
	presence      // whether it has a value
	nothing
)

// seen returns all values that a field has had, as far as they are compared.
func (l *lens) seen(records []*Record, name string) []string {
	values := map[string]bool{}
	for _, r := range records {
		for _, state := range r.states {
			values[l.value(r, state, name)] = true
		}
	}
	return keysOf(values)
}

func fieldsOf(records []*Record) []string {
	var states []State
	for _, r := range records {
		states = append(states, r.states...)
	}
	return keysOf(states...)
}

// isSet is the value of a field that has one, if that is all that is compared.
const isSet = "set"

var numberInText = regexp.MustCompile(`\b\d+(\.\d+)?\b`)

// value returns as much of a field's value as is compared.
func (l *lens) value(r *Record, state State, name string) string {
	text, view := state[name], l.views[field{r.Group, name}]
	switch {
	case text == "" || view == nothing || l.background.moves(r, name):
		return ""
	case view == whole:
		return text
	case view == presence:
		return isSet
	}
	const shortest = 4 // a part of a date has fewer digits
	found := slices.DeleteFunc(numberInText.FindAllString(text, -1), func(text string) bool {
		return len(text) < shortest || !l.isAmount(text)
	})
	return strings.Join(append([]string{isSet}, found...), " with ")
}

// equal reports whether two records end with the same values, apart from their own ids. For a record that existed
// before, only those fields count that one of the runs has changed.
func (l *lens) equal(want, got *Record) bool {
	if want.Group != got.Group || want.added != got.added || (want.Final() == nil) != (got.Final() == nil) {
		return false
	}
	for _, state := range []State{want.Final(), got.Final()} {
		for name := range state {
			if l.value(want, want.Final(), name) != l.value(got, got.Final(), name) && !isOwnID(want, got, name) &&
				(want.added || want.moves(name)+got.moves(name) > 0) {
				return false
			}
		}
	}
	return true
}

// isOwnID reports whether a field has the records' ids. One without a digit is a name, such as that of a queue. That
// comes from no sequence, and says which record it is.
func isOwnID(want, got *Record, name string) bool {
	return digits.MatchString(want.id) && want.Final()[name] == want.id && got.Final()[name] == got.id
}

var digits = regexp.MustCompile(`\d+`)

// agree reports whether the last values of a field mean the same. After a fault, a sequence may have skipped numbers,
// and a call may say which attempt it is: ch_2 agrees with ch_1.
func (l *lens) agree(want, got *Record, name string) bool {
	const largestGap = 3
	wanted, value, full := l.value(want, want.Final(), name), l.value(got, got.Final(), name), nameOf(want, name)
	a, aIsNumber := number(wanted)
	b, bIsNumber := number(value)
	switch {
	case wanted == value || isOwnID(want, got, name):
		return true
	case aIsNumber && bIsNumber:
		counts := want.call != nil && (counterWords.ends(full) || timeWords.ends(full))
		return a == b || counts ||
			b > a && idWords.ends(full) && !stateWords.ends(full) && got.moves(name) <= want.moves(name)
	case digits.ReplaceAllString(wanted, "#") != digits.ReplaceAllString(value, "#"):
		return false
	}
	wantedNumbers, numbers := digits.FindAllString(wanted, -1), digits.FindAllString(value, -1)
	return slices.EqualFunc(wantedNumbers, numbers, func(want, got string) bool {
		a, _ := number(want)
		b, _ := number(got)
		return a == b || a < b && b <= a+largestGap && a > 0 && !l.isAmount(want)
	})
}

// isWhole reports whether a field has the same value in each clean run.
func (l *lens) isWhole(r *Record, name string) bool {
	return l.views[field{r.Group, name}] == whole && !l.background.moves(r, name)
}

var (
	plainNumber = regexp.MustCompile(`^-?\d+(\.\d+)?$`)
	address     = regexp.MustCompile(`^[^@\s]+@[^@\s]+$|^\+\d{6,}$`)
)

// number returns the value of a number. It returns false for any other text.
func number(text string) (float64, bool) {
	value, err := strconv.ParseFloat(text, 64)
	return value, err == nil && plainNumber.MatchString(text)
}

// amountsOf returns the numbers that a record was added with, or by which it has moved. Ids, times and counters are
// left out.
func (l *lens) amountsOf(r *Record) (amounts []float64) {
	last := r.Final()
	if last == nil {
		last = r.states[0]
	}
	for name, text := range last {
		value, ok := number(text)
		if before, _ := number(r.states[0][name]); !r.added {
			value -= before
		}
		if ok && l.isWhole(r, name) && mayBeAmount(r, name, text, value) {
			amounts = append(amounts, math.Abs(value))
		}
	}
	return amounts
}

// mayBeAmount reports whether a field may have an amount, if it was added with a value or has moved by that.
func mayBeAmount(r *Record, name, text string, value float64) bool {
	full := nameOf(r, name)
	return value != 0 && math.Abs(value) != 1 && !isID(r, name, text) && !timeWords.ends(full) &&
		!counterWords.ends(full) && !strings.HasSuffix(name, lengthField)
}

// isAmountField reports whether a field of a record that lasts is among those of amountsOf.
func (l *lens) isAmountField(r *Record, name string) bool {
	_, isNumber := number(r.Final()[name])
	return isNumber && l.isWhole(r, name) && mayBeAmount(r, name, r.Final()[name], r.distance(name))
}

// nameOf is the name of a field. The value of a key has the name of the key.
func nameOf(r *Record, name string) string {
	if r.kind == history.KeyEffect && name == valueField {
		return r.object
	}
	return name
}

func isID(r *Record, name, value string) bool { return value == r.id || idWords.ends(nameOf(r, name)) }

// isAmount reports whether a text is one of the job's amounts, in the same unit or in hundredths.
func (l *lens) isAmount(text string) bool {
	value, ok := number(strings.TrimPrefix(text, "-"))
	units := value / 100 // a small whole number of these is everywhere, but 9.99 is not
	return ok && (l.amounts[value] || l.amounts[math.Round(value*100)] ||
		(value >= 1000 || units != math.Trunc(units)) && l.amounts[units])
}

// carriesAmount reports whether a record was added with one of the job's amounts.
func (l *lens) carriesAmount(r *Record) bool {
	return r.added && slices.ContainsFunc(keysOf(r.Final()), func(name string) bool {
		return l.isAmount(r.Final()[name]) && !isID(r, name, r.Final()[name]) && !timeWords.ends(nameOf(r, name))
	})
}

// carriesJob reports whether a call has one of the job's amounts or recipients.
func (l *lens) carriesJob(r *Record) bool {
	return l.carriesAmount(r) || slices.ContainsFunc(keysOf(r.Final()), func(name string) bool {
		return l.recipients[r.Final()[name]] && !senderWords.in(name)
	})
}

// isLog reports whether the records only tell what was attempted.
func (l *lens) isLog(records []*Record) bool {
	r := records[0]
	key, _, _ := strings.Cut(r.object, "[")
	named := logWords.ends(key) || r.kind == history.KeyEffect && streamWords.in(key)
	return named && !slices.ContainsFunc(records, func(r *Record) bool { return len(l.amountsOf(r)) > 0 })
}
