package known

import (
	"crypto/sha256"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"
)

// Value is the actual value of a failed check.
type Value struct {
	// Text is as the check prints it, without secrets. Its times count to the minute.
	Text string
	// IsUnordered is true if Text is a list of rows in no particular order.
	IsUnordered bool `json:",omitempty"`
	// Day is the day from which the dates in Text count.
	Day Day `json:",omitempty"`
}

// The masks in an accepted value.
const idMask, timeMask = "<id>", "<time>"

// The parts of a value. A word is all between spaces and punctuation.
const (
	timePattern = `\d{4}-\d\d-\d\d(?:[T ]\d\d:\d\d(?:Z|[+-]\d\d(?::?\d\d)?)?)?`
	wordPattern = `[^\s,:{}\[\]"]+`
)

var (
	seconds = regexp.MustCompile(`(\d{4}-\d\d-\d\d[T ]\d\d:\d\d):\d\d(?:\.\d+)?`)
	// unixTime matches seconds, with an optional fraction or milliseconds.
	unixTime = regexp.MustCompile(`\b(\d{10})(?:\d{3})?(?:\.\d+)?\b`)
	// longWord matches a string that has quotes only because of one character, such as the = of a random token.
	longWord = regexp.MustCompile(`"([^\s,:{}\[\]"\\]{12,})"`)
	token    = regexp.MustCompile(`(?s)` + timePattern + `\b|` + wordPattern + `|.`)
	anyTime  = regexp.MustCompile(timePattern)
)

// nearStart is how far from the start of a run a number may be to count as a Unix time.
const nearStart = 400 * 24 * time.Hour

// A larger value is replaced by its checksum: nobody could review it, and comparing rows takes quadratic time.
const (
	maxRows   = 100
	maxLength = 20_000 // bytes
)

// ValueOf returns the value of a check in a run that has begun at start. It drops seconds, in which two runs may agree
// by chance while a third does not. day is empty if the scenario fixes the date of that start.
func ValueOf(text string, isUnordered bool, start time.Time, day Day) Value {
	text = unixTime.ReplaceAllStringFunc(strings.ToValidUTF8(text, "?"), func(number string) string {
		count, _ := strconv.ParseInt(unixTime.FindStringSubmatch(number)[1], 10, 64)
		if at := time.Unix(count, 0); at.Sub(start).Abs() < nearStart {
			return at.UTC().Format(time.RFC3339)
		}
		return number
	})
	v := Value{longWord.ReplaceAllString(seconds.ReplaceAllString(text, "$1"), "$1"), isUnordered, ""}
	v.Day = day.Of(v.Text)
	rows := v.rows()
	if v.Text = v.join(rows); len(rows) > maxRows || len(v.Text) > maxLength {
		// The checksum has spaces, so that no part of it looks like an ID.
		sum := sha256.Sum256([]byte(v.textOn(firstDay)))
		return Value{Text: fmt.Sprintf("%d rows with the checksum % x", len(rows), sum[:6])}
	}
	return v
}

// textOn returns the text as a run would have had it that has begun on another day.
func (v Value) textOn(day Day) string {
	if v.Day == "" {
		return v.Text
	}
	return move{v.Day.Time(), day.Time()}.apply(v.Text)
}

// WithoutTimes masks all times. A run that begins at the current time can't repeat them.
func WithoutTimes(was string) string { return anyTime.ReplaceAllString(was, timeMask) }

// rows splits a list into its elements. Any other value is one row.
func (v Value) rows() (rows []string) {
	if !v.isList() {
		return []string{v.Text}
	}
	depth, begin, isQuoted := 0, 1, false
	for i := 1; i < len(v.Text)-1; i++ {
		switch c := v.Text[i]; {
		case isQuoted && c == '\\':
			i++
		case c == '"':
			isQuoted = !isQuoted
		case isQuoted:
		case c == '[' || c == '{':
			depth++
		case c == ']' || c == '}':
			depth--
		case c == ',' && depth == 0:
			rows, begin = append(rows, strings.TrimSpace(v.Text[begin:i])), i+1
		}
	}
	return append(rows, strings.TrimSpace(v.Text[begin:len(v.Text)-1]))
}

func (v Value) isList() bool { return strings.HasPrefix(v.Text, "[") && strings.HasSuffix(v.Text, "]") }

// join is the inverse of rows.
func (v Value) join(rows []string) string {
	if !v.isList() {
		return rows[0]
	} else if v.IsUnordered {
		slices.Sort(rows)
	}
	return "[" + strings.Join(rows, ", ") + "]"
}

// Matches reports whether v equals the accepted value of an entry, as [Value.Masked] returns it. There, <id> stands for any
// word but a missing value, and <time> for any time. Dates count from the entry's Day. Unordered rows match one to one, in
// any order.
func (v Value) Matches(e Entry) bool {
	m := v.moveTo(e.Day)
	return v.matches(e.Was, m) || v.Day != "" && v.matches(m.respell(e.Was), m)
}

func (v Value) matches(was string, m move) bool {
	if !v.IsUnordered {
		return matcherOf(was, m)(v.Text)
	}
	rows, patterns := v.rows(), Value{Text: was}.rows()
	if len(rows) != len(patterns) {
		return false
	}
	var matchers []func(string) bool
	for _, pattern := range patterns {
		matchers = append(matchers, matcherOf(pattern, m))
	}
	// A row may match several patterns, so this finds a bipartite matching by augmenting paths.
	owners := slices.Repeat([]int{-1}, len(rows))
	var assign func(pattern int, isTried []bool) bool
	assign = func(pattern int, isTried []bool) bool {
		for i, row := range rows {
			if !isTried[i] && matchers[pattern](row) {
				if isTried[i] = true; owners[i] < 0 || assign(owners[i], isTried) {
					owners[i] = pattern
					return true
				}
			}
		}
		return false
	}
	for pattern := range patterns {
		if !assign(pattern, make([]bool, len(rows))) {
			return false
		}
	}
	return true
}

// variable matches the parts of an accepted value that need not be equal in a run.
var variable = regexp.MustCompile(idMask + "|" + timeMask + "|" + timePattern)

// matcherOf returns a function that compares a text with one that has masks and dates. A mask never stands for a missing
// value.
func matcherOf(was string, m move) func(string) bool {
	parts := variable.FindAllString(was, -1)
	if len(parts) == 0 {
		return func(text string) bool { return text == was }
	}
	expression := "^"
	for i, literal := range variable.Split(strings.ToValidUTF8(was, "?"), -1) {
		expression += regexp.QuoteMeta(literal)
		if i < len(parts) && parts[i] == idMask {
			expression += "(" + wordPattern + ")"
		} else if i < len(parts) {
			expression += "(" + timePattern + ")"
		}
	}
	pattern := regexp.MustCompile(expression + "$")
	return func(text string) bool {
		match := pattern.FindStringSubmatch(text)
		return match != nil && slices.EqualFunc(parts, match[1:], func(part, actual string) bool {
			return !isMissing(actual) && (part == idMask || part == timeMask || m.explains(part, actual))
		})
	}
}

// isMissing reports whether a word is what a database or a language prints for no value.
func isMissing(word string) bool {
	return slices.Contains([]string{"null", "nil", "none", "undefined", "nan"}, strings.ToLower(word))
}

// Masked returns the text of v as an accepted value. It masks the times and the generated IDs that differ in the values
// that other runs of the same fault have had. A count, an amount or a state stays, even if it differs.
//
// A row without a counterpart has nothing to compare with. Its failure is flaky, and it loses only what is evidently
// random.
func (v Value) Masked(others []Value) string {
	rows := v.rows()
	for i, row := range rows {
		own := token.FindAllString(row, -1)
		var counterparts [][]string
		for _, other := range others {
			if v.Day != "" { // a joined search has the runs of several weeks
				other.Text = other.textOn(v.Day)
			}
			candidates := other.rows()
			if !v.IsUnordered {
				candidates = candidates[min(i, len(candidates)):min(i+1, len(candidates))]
			}
			if closest := closestTo(own, candidates); closest != nil {
				counterparts = append(counterparts, closest)
			}
		}
		masked := slices.Clone(own)
		for k, word := range own {
			words := []string{word}
			for _, each := range counterparts {
				words = append(words, each[k])
			}
			masked[k] = maskOf(columnAt(own, k), words)
		}
		rows[i] = strings.Join(masked, "")
	}
	return v.join(rows)
}

// closestTo returns the tokens of the row that has the same punctuation as own, and the most equal words, or nil.
func closestTo(own []string, rows []string) (closest []string) {
	most := -1
	for _, row := range rows {
		tokens, equal := token.FindAllString(row, -1), 0
		isAlike := slices.EqualFunc(own, tokens, func(a, b string) bool {
			if a == b {
				equal++
			}
			return a == b || !isPunctuation(a) && !isPunctuation(b)
		})
		if isAlike && equal > most {
			closest, most = tokens, equal
		}
	}
	return closest
}

func isPunctuation(token string) bool { return len(token) == 1 && strings.Contains(" ,:{}[]\"", token) }

// columnAt returns the key of the mapping whose value begins at a token, or "".
func columnAt(tokens []string, at int) string {
	if at >= 3 && tokens[at-2] == ":" && tokens[at-1] == " " {
		return tokens[at-3]
	}
	return ""
}

// maskOf returns what stands for the first of the words that several runs have at one place.
func maskOf(column string, words []string) string {
	distinct := slices.Compact(slices.Sorted(slices.Values(words)))
	isNoTime := func(word string) bool { return anyTime.FindString(word) != word }
	switch {
	case len(words) > 1 && len(distinct) == 1, slices.ContainsFunc(words, isMissing):
		return words[0]
	case !slices.ContainsFunc(words, isNoTime):
		if len(words) == 1 {
			return words[0]
		}
		return timeMask
	case len(words) > 1 && !slices.ContainsFunc(words, func(word string) bool { return !isKey(column, word) }):
		return idMask
	}
	prefix, suffix := affixesOf(words)
	var cores []string
	for _, word := range words {
		cores = append(cores, word[len(prefix):len(word)-len(suffix)])
	}
	if len(distinct) == len(words) && areRandom(cores) {
		return prefix + idMask + suffix
	}
	return words[0]
}

// isKey reports whether a sequence or a service may have chosen the value of a column. A number that refers to another
// table does not count, because it may be a state, as in status_id.
func isKey(column, value string) bool {
	isReference := strings.HasSuffix(column, "_id") || strings.HasSuffix(column, "Id")
	isOwn := strings.EqualFold(column, "id") || column == "txn"
	return strings.ContainsFunc(value, unicode.IsDigit) && (isOwn || isReference && !isNumber(value))
}

func isNumber(text string) bool { return strings.Trim(text, "0123456789") == "" }

// The parts of a word that may surround an ID, as in /orders/ord_642ca6bd/pay. They have no digit, since the beginning
// of an ID that contains a time is equal only for a while.
var (
	prefixPattern = regexp.MustCompile(`^\D*[/_@.=?&-]`)
	suffixPattern = regexp.MustCompile(`[/_@.=?&-]\D*$`)
)

// affixesOf returns what all words begin and end with. A single word has none.
func affixesOf(words []string) (prefix, suffix string) {
	if len(words) == 1 {
		return "", ""
	}
	prefix = words[0]
	for _, word := range words {
		for !strings.HasPrefix(word, prefix) {
			prefix = prefix[:len(prefix)-1]
		}
	}
	prefix = prefixPattern.FindString(prefix)
	suffix = words[0][len(prefix):]
	for _, word := range words {
		for !strings.HasSuffix(word[len(prefix):], suffix) {
			suffix = suffix[1:]
		}
	}
	return prefix, suffixPattern.FindString(suffix)
}

const (
	// minRandomLength is the length of the shortest text that may be generated.
	minRandomLength = 5
	// maxAmountLength is the length up to which a number that differs in every run is still taken for an amount.
	maxAmountLength = 9
	// minSerialLength is the number of digits that no count or amount has, as in a Snowflake ID.
	minSerialLength = 15
)

// areRandom reports whether different texts have been generated. That is evident if letters and digits alternate in
// them. Others may be states or amounts, unless three runs have three texts of one length with next to nothing in common.
func areRandom(texts []string) bool {
	lengths := make([]int, len(texts))
	for i, text := range texts {
		lengths[i] = len(text)
	}
	shortest, longest := slices.Min(lengths), slices.Max(lengths)
	switch {
	case shortest < minRandomLength:
		return false
	case slices.ContainsFunc(texts, looksRandom):
		return true
	case len(texts) < 3 || shortest != longest:
		return false
	case slices.ContainsFunc(texts, amount.MatchString) && shortest <= maxAmountLength:
		return false
	}
	common := 0
	for i := range shortest {
		if !slices.ContainsFunc(texts, func(text string) bool { return text[i] != texts[0][i] }) {
			common++
		}
	}
	return common <= shortest/minRandomLength
}

var amount = regexp.MustCompile(`^-?[\d.]+$`)

// alternates matches a text in which letters and digits change places at least three times, unlike in step2_failed.
var alternates = regexp.MustCompile(`\d.*\pL.*\d.*\pL|\pL.*\d.*\pL.*\d`)

func looksRandom(text string) bool {
	return alternates.MatchString(text) || isNumber(text) && len(text) >= minSerialLength
}

// Shape returns a text that is equal for the values of what is probably one bug. It guesses which words are IDs, and
// so only groups the failures for display. It keeps a date only if that is not among the first two days from start.
func (v Value) Shape(start time.Time) string {
	v.Text = v.textOn(DayOf(start)) // the shards of a search may have begun in different weeks
	rows := v.rows()
	for i, row := range rows {
		tokens := token.FindAllString(row, -1)
		for k, word := range tokens {
			day, err := time.Parse(time.DateOnly, word[:min(len(word), len(time.DateOnly))])
			switch {
			case err == nil && day.Sub(start).Abs() <= 48*time.Hour:
				tokens[k] = timeMask
			case err == nil:
				tokens[k] = day.Format(time.DateOnly)
			case isKey(columnAt(tokens, k), word), len(word) >= minRandomLength && looksRandom(word):
				tokens[k] = idMask
			}
		}
		rows[i] = strings.Join(tokens, "")
	}
	return v.join(rows)
}
