package compare

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"lostreply/harness/history"
	"lostreply/harness/internal/items"
)

// Direction is the way in which a run differs from the expected state.
type Direction string

// The directions, as spelled in system.yaml.
const (
	More         Direction = "more"
	Fewer        Direction = "fewer"
	Higher       Direction = "higher"
	Lower        Direction = "lower"
	Unfinished   Direction = "unfinished"
	OtherID      Direction = "other id"
	OtherNumbers Direction = "other numbers"
	OtherWords   Direction = "other words"
	Violated     Direction = "violated" // of an invariant
)

var directions = []Direction{More, Fewer, Higher, Lower, Unfinished, OtherID, OtherNumbers, OtherWords, Violated}

func (d Difference) direction() Direction {
	switch {
	case d.Got == nil:
		return Fewer
	case d.Want == nil || d.Field == Whole && d.Want.Final() == nil:
		return More
	case d.Field == Whole:
		return Fewer
	case d.Link != nil:
		return OtherID
	case d.IsHigher():
		return Higher
	case Difference{Want: d.Got, Got: d.Want, Field: d.Field}.IsHigher():
		return Lower
	case d.Incomplete:
		return Unfinished
	case history.WithoutIDs(d.Want.Final()[d.Field]) == history.WithoutIDs(d.Got.Final()[d.Field]):
		return OtherNumbers
	}
	return OtherWords
}

// Class identifies a kind of difference across runs and sessions. Answers, accepted bugs and saved tests refer to it.
type Class struct {
	// Subject is the call, table, key, column or invariant, such as orders.status. A field of a JSON document keeps its
	// path, since an answer about meta.attempts says nothing about meta.credits.
	Subject string
	// Scope tells a call from others of that name, as an email's subject does. It may be empty.
	Scope     string
	Direction Direction
}

// String returns the class as users write it, such as "invite_codes: more" or "smtp.send (Welcome): fewer".
func (c Class) String() string {
	if c.Scope != "" {
		return fmt.Sprintf("%s (%s): %s", c.Subject, c.Scope, c.Direction)
	}
	return fmt.Sprintf("%s: %s", c.Subject, c.Direction)
}

// SharesSubject reports whether two classes are about the same data in any direction, or one is about a part of the
// other's, such as a column of its table. Two calls with different scopes are different subjects.
func (c Class) SharesSubject(other Class) bool {
	isPart := func(part, whole string) bool {
		rest, isWithin := strings.CutPrefix(part, whole)
		return isWithin && (rest == "" || strings.ContainsAny(rest[:1], ".:["))
	}
	isSameCall := c.Scope == other.Scope || c.Scope == "" || other.Scope == ""
	return isSameCall && (isPart(c.Subject, other.Subject) || isPart(other.Subject, c.Subject))
}

// ClassOf returns the class of a difference. It has no secret, so that it equals the class in the user's files.
func (m *Model) ClassOf(d Difference) Class {
	class := Class{Subject: d.Name(), Scope: d.Which, Direction: d.direction()}
	if _, path, isNested := strings.Cut(d.Field, "."); isNested && d.Check == "" && d.Entity().Kind != ReplyKind {
		for step := range strings.SplitSeq(path, ".") {
			class.Subject += "." + history.WithoutIDs(step)
		}
	}
	return class.Masked(m.Known.Conceal)
}

// Masked returns the class with the secrets in it masked by conceal, which may be nil.
func (c Class) Masked(conceal func(string) string) Class {
	if conceal != nil {
		c.Subject, c.Scope = conceal(c.Subject), conceal(c.Scope)
	}
	return c
}

// Exception is a class of differences that the user tolerates, as an answer or as an accepted bug.
type Exception struct {
	Class
	// Fault is the class of fault after which it applies, such as "error at smtp". Empty means any.
	Fault string
	// Limit is how often the difference may occur in one run. 0 means any number.
	Limit int
	// Entry is its name under `accept`. It is empty for an answer.
	Entry string
}

// shortSyntax matches an exception as users write it: "SUBJECT (SCOPE): DIRECTION xLIMIT".
var shortSyntax = regexp.MustCompile(`(?s)^(.*?)(?: \((.*)\))?: ([a-z ]+?)(?: x(\d+))?$`)

// ParseException parses the short syntax, such as "smtp.send (Some tips): more x3". The limit is 1 unless the text
// gives one. It returns false if the text has no direction.
func ParseException(text string) (_ Exception, isValid bool) {
	match := shortSyntax.FindStringSubmatch(text)
	if match == nil || !slices.Contains(directions, Direction(match[3])) {
		return Exception{Class: Class{Subject: text}}, false
	}
	e := Exception{Class: Class{match[1], match[2], Direction(match[3])}}
	if e.Direction == Violated { // an invariant's name may have parentheses
		e.Subject, e.Scope = text[:strings.LastIndex(text, ": ")], ""
	}
	e.Limit, _ = strconv.Atoi(cmp.Or(match[4], "1")) // it has only digits
	return e, true
}

// String returns the short syntax.
func (e Exception) String() string {
	if e.Limit > 1 {
		return fmt.Sprint(e.Class, " x", e.Limit)
	}
	return e.Class.String()
}

// Covers reports whether the exception tolerates a class of differences that occurs a number of times.
func (e Exception) Covers(class Class, times int) bool {
	return e.Class == class && (e.Limit == 0 || times <= e.Limit)
}

// countAlike labels each difference with the call that it affects (Which, such as an email's subject) and with how
// often it occurs in the run (Times).
func (c *Comparison) countAlike() {
	counts := map[Class]int{}
	for i, d := range c.Differences {
		d.Which = c.which(d.Entity())
		c.Differences[i] = d
		counts[c.ClassOf(d)] += d.occurrences()
	}
	for i, d := range c.Differences {
		c.Differences[i].Times = counts[c.ClassOf(d)]
	}
}

// occurrences returns how many effects d stands for. That is one, unless a number was updated several times too often.
func (d Difference) occurrences() int {
	if d.Field != Whole && d.Check == "" && d.Overshoots() {
		return max(1, d.Got.ChangeCount(d.Field)-d.Want.ChangeCount(d.Field))
	}
	return 1
}

// which returns a few words that distinguish the call f from others with the same name. They come from an email's
// subject, or else from the first field in which the job's calls differ. It returns "" if f is not a call.
func (m *Model) which(f *Entity) string {
	if f.Call == nil {
		return ""
	}
	calls := m.BaselineState.Groups[f.Group]
	for _, name := range slices.Concat([]string{"subject"}, items.Keys(f.Final())) {
		words := m.plainWords(f, name)
		differs := slices.ContainsFunc(calls, func(other *Entity) bool {
			return m.plainWords(other, name) != m.plainWords(calls[0], name)
		})
		if words != "" && (name == "subject" || differs) {
			return words
		}
	}
	return ""
}

// plainWords returns up to five words of a field that vary neither between runs nor between jobs.
func (m *Model) plainWords(f *Entity, name string) string {
	const most = 5
	v := m.generated[field{f.Group, name}]
	words := items.Filter(history.WordsOf(f.Final()[name]), func(word string) bool {
		return !history.HasDigit(word) && !strings.Contains(word, "@") && (v == nil || v.fixed[word])
	})
	if name == LastField || name == UndoneField || name == IDField {
		return ""
	}
	return strings.Join(words[:min(len(words), most)], " ")
}
