package known

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"
)

var start = time.Date(2027, 1, 12, 23, 50, 0, 0, time.UTC)

// valuesOf returns the values of several runs. Those of rows with columns are unordered.
func valuesOf(texts string) (values []Value) {
	for text := range strings.SplitSeq(texts, " | ") {
		values = append(values, ValueOf(text, strings.HasPrefix(text, "[{"), start, firstDay))
	}
	return values
}

func TestMasked(t *testing.T) {
	for _, row := range []struct{ runs, want, also, not string }{
		{"2 | 2", "2", "2", "3"},
		{"2 | 3 | 4", "2", "2", "3"},
		{"[2027-04-02] | [2027-04-02]", "[2027-04-02]", "[2027-04-02]", "[2027-02-01]"},
		{`"2027-03-01 05:10:00.004" | "2027-03-01 05:10:01"`, `"2027-03-01 05:10"`, `"2027-03-01 05:10:07"`, `"2027-03-02 05:10:00"`},
		{"[2027-01-13T05:10:00Z] | [2027-01-13T05:12:00Z]", "[<time>]", "[2027-01-13T06:00:00Z]", "[null]"},
		{"[1803877800] | [1803877801500]", "[2027-03-01T05:10Z]", "[1803877802]", "[1803964200]"},
		{"[2125551234] | [2125551234]", "[2125551234]", "[2125551234]", "[2125551235]"},
		{"[ord_642ca6bd] | [ord_642ca6bd]", "[ord_642ca6bd]", "[ord_642ca6bd]", "[ord_1f3e5d7c]"},
		{"[ord_642ca6bd] | [ord_1f3e5d7c]", "[ord_<id>]", "[ord_abcdefab]", "[pay_1f3e5d7c]"},
		{"/orders/a1b2c3d4/pay | /orders/9z8y7x6w/pay", "/orders/<id>/pay", "/orders/00000000/pay", "/orders/a1b2c3d4/refund"},
		{"0193f2a4-6a0e-7d57-9d53-0c5a2d1b7e11 | 0193f2a4-6a0f-7c11-8a10-77d2e4f0a9b3", "<id>", "0193f2a5-0000-7c11-8a10-77d2e4f0a9b3", "null"},
		{`["q1w2e3r4t5y6=="] | [z9x8c7v6b5n4m3]`, "[<id>]", `["a1s2d3f4g5h6=="]`, "[]"},
		{"[{id: 17, status_id: 3}] | [{id: 18, status_id: 4}]", "[{id: <id>, status_id: 3}]", "[{id: 2, status_id: 3}]", "[{id: null, status_id: 3}]"},
		// Only a third run tells these from states and amounts.
		{"PAY-NKQDJYDX | PAY-ABCDEFGH", "PAY-NKQDJYDX", "PAY-NKQDJYDX", "PAY-ABCDEFGH"},
		{"PAY-NKQDJYDX | PAY-ABCDEFGH | PAY-ZZTOPWAS", "PAY-<id>", "PAY-N47QDJYD", "NKQDJYDX"},
		{"4839205512 | 9182746003 | 7073550968", "<id>", "0000010000", "undefined"},
		{"48392 | 11827 | 90735", "48392", "48392", "-5"},
		{"pending | refused | pending", "pending", "pending", "refused"},
		{"3ds_pending | 3ds_declined | step2_failed", "3ds_pending", "3ds_pending", "3ds_declined"},
		{"125000 | 250000 | 375000", "125000", "125000", "250000"},
		{"123.45 | 246.90 | 370.35", "123.45", "123.45", "246.90"},
		// Random values also shuffle the rows.
		{
			"[{ref: a1b2c3d4, state: new}, {ref: z9y8x7w6, state: paid}] | [{ref: b5c6d7e8, state: paid}, {ref: y1x2w3v4, state: new}]",
			"[{ref: <id>, state: new}, {ref: <id>, state: paid}]",
			"[{ref: a, state: paid}, {ref: b, state: new}]", "[{ref: a, state: paid}, {ref: b, state: paid}]",
		},
		{"[a, b] | [a, b]", "[a, b]", "[a, b]", "[b, a]"},
		{`[{a: "x, y]"}, {a: 1}] | [{a: 1}, {a: "x, y]"}]`, `[{a: "x, y]"}, {a: 1}]`, `[{a: 1}, {a: "x, y]"}]`, `[{a: 1}]`},
		{"[{ref: a1b2c3d4, n: 2}]", "[{ref: <id>, n: 2}]", "[{ref: x, n: 2}]", "[{ref: a1b2c3d4, n: 3}]"},
	} {
		runs := valuesOf(row.runs)
		got := runs[0].Masked(runs[1:])
		if got != row.want {
			t.Errorf("%s: got %s, want %s", row.runs, got, row.want)
		}
		if !runs[0].Matches(Entry{Was: got}) || !valuesOf(row.also)[0].Matches(Entry{Was: got}) || valuesOf(row.not)[0].Matches(Entry{Was: got}) {
			t.Errorf("%s must match its own run and %s, but not %s", got, row.also, row.not)
		}
	}
}

func TestAHugeValueIsAChecksum(t *testing.T) {
	runs := valuesOf("[{" + strings.Repeat("a: 1}, {", 10_000) + "a: 2}] | [{" + strings.Repeat("a: 1}, {", 10_000) + "a: 3}]")
	if was := runs[0].Masked(runs[1:]); !strings.HasPrefix(was, "10001 rows") || !runs[0].Matches(Entry{Was: was}) || runs[1].Matches(Entry{Was: was}) {
		t.Errorf("got %.80s", was)
	}
}

func TestShape(t *testing.T) {
	for text, want := range map[string]string{
		`[{id: 3, at: "2027-01-13 00:05:01", ref: ord_642ca6bd, n: 2}]`: `[{id: <id>, at: "<time>", ref: <id>, n: 2}]`,
		`[2027-04-02T00:05:01Z, threeDS2Failed]`:                        `[2027-04-02, threeDS2Failed]`,
	} {
		if got := valuesOf(text)[0].Shape(start); got != want {
			t.Errorf("%s: got %s, want %s", text, got, want)
		}
	}
}

// A value must always match what is accepted for it, also after the file has been read again.
func FuzzValue(f *testing.F) {
	f.Add(`[{a: "x\"", id: 1}, [2]]`, `[{a: "y", id: 2}, [3]]`, true)
	f.Add("it's\n2027-01-13 00:00:00", "é", false)
	f.Fuzz(func(t *testing.T, text, other string, isUnordered bool) {
		v := ValueOf(text, isUnordered, start, firstDay)
		was := v.Masked([]Value{ValueOf(other, isUnordered, start, firstDay)})
		v.Shape(start)
		v.Matches(Entry{Was: other})
		entries, problems := parse("a.known", format([]Entry{{Check: "c", Was: was, Fault: "f"}}))
		if len(problems) > 0 || entries[0].Was != was {
			t.Errorf("%q is read as %v: %v", was, entries, problems)
		}
	})
}

// entriesOf reads words of the form FAULT=VALUE, with an optional :REASON, and a ? if it is flaky.
func entriesOf(words string) (entries []Entry) {
	for word := range strings.FieldsSeq(words) {
		e := Entry{Check: "c"}
		word, e.IsFlaky = strings.CutSuffix(word, "?")
		word, e.Reason, _ = strings.Cut(word, ":")
		e.Fault, e.Was, _ = strings.Cut(word, "=")
		entries = append(entries, e)
	}
	return entries
}

func TestApply(t *testing.T) {
	for name, row := range map[string]struct {
		file, add, remove string
		choice            Choice
		want              string
	}{
		"all":                          {"a=1:old", "b=1 c=2", "", Choice{Reason: "new"}, "a=1:old b=1:new c=2:new"},
		"one":                          {"", "b=1 c=2", "", Choice{Failures: []int{2}}, "c=2"},
		"the reason of a known value":  {"a=1:old", "b=1:old", "", Choice{}, "a=1:old b=1:old"},
		"a reason survives":            {"b=1:first", "b=1 c=2", "", Choice{Reason: "rest"}, "b=1:first c=2:rest"},
		"a number corrects its reason": {"b=1:typo", "b=1", "", Choice{Failures: []int{1}, Reason: "right"}, "b=1:right"},
		"fixed":                        {"a=1 b=1", "", "a=1", Choice{}, "b=1"},
		"another value":                {"a=1", "a=2", "a=1", Choice{}, "a=2"},
		"another value, not chosen":    {"a=1", "a=2 b=1", "a=1", Choice{Failures: []int{2}}, "a=1 b=1"},
		"both values":                  {"a=1", "a=2", "a=1", Choice{IsFlaky: true}, "a=1? a=2?"},
		"seen to be flaky":             {"a=1", "a=2?", "", Choice{}, "a=1? a=2?"},
		"it passes by chance":          {"a=1", "", "a=1", Choice{IsFlaky: true}, "a=1?"},
	} {
		changes := Changes{Remove: entriesOf(row.remove)}
		for i, e := range entriesOf(row.add) {
			changes.Add = append(changes.Add, Addition{Entry: e, Failure: i + 1})
		}
		once := changes.Apply(entriesOf(row.file), row.choice)
		if twice := changes.Apply(once, row.choice); !slices.Equal(once, entriesOf(row.want)) || !slices.Equal(once, twice) {
			t.Errorf("%s: got %v, and then %v; want %s", name, once, twice, row.want)
		}
	}
}

func TestFile(t *testing.T) {
	file := filepath.Join(t.TempDir(), "pay.known")
	if err := Write(file, entriesOf("z=1:#4 b=2 a=1:#4 m=1:#4?")); err != nil {
		t.Fatal(err)
	}
	want := header + `  - check: 'c'
    was: '2'
    faults:
      - 'b'
  - check: 'c'
    was: '1'
    reason: '#4'
    faults:
      - 'a'
      - 'z'
    flaky:
      - 'm'
`
	if text, _ := os.ReadFile(file); string(text) != want {
		t.Errorf("got:\n%s", text)
	}
	if entries, problems := Read(file); len(problems) > 0 || string(format(entries)) != want || entries[3].Line != 15 {
		t.Errorf("read %v: %v", entries, problems)
	}
	for damaged, message := range map[string]string{
		strings.Replace(want, "      - 'z'", "<<<<<<< HEAD", 1): "pay.known:13:1: a merge conflict",
		strings.Replace(want, "was: '1'", "wsa: '1'", 1):        "pay.known:9:5: unknown key",
		"my own notes\n": remedy,
	} {
		if _, problems := parse("pay.known", []byte(damaged)); !strings.Contains(problems.Error(), message) {
			t.Errorf("got %v, want %s", problems, message)
		}
	}
}
