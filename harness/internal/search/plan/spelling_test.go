package plan

import (
	"slices"
	"testing"

	"lostreply/harness/internal/historytest"
	"lostreply/harness/internal/known"
)

func TestSpellingsOfAWrite(t *testing.T) {
	for _, c := range []struct {
		sent, logged, other string // the table in the statement, and its Effect.Object and OtherSpelling
		name, earlierName   string
		words, otherWords   []string
	}{
		{"public.a", "a", "public.a", "update a.state → done", "update public.a of a.state → done", []string{"a", "public.a"}, nil},
		{"a", "a", "public.a", "update a.state → done", "update public.a.state → done", []string{"a", "public.a"}, []string{"pub*"}},
		{"s.a", "s.a", "a", "update a.state → done", "update s.a.state → done", []string{"a", "s.a"}, []string{"public.a"}},
		{"a", "s.a", "a", "update a.state → done", "update a of s.a.state → done", []string{"a", "s.a"}, []string{"public.a"}},
		{"s.a", "s.a", "s.a", "update s.a.state → done", "update s.a.state → done", []string{"s.a"}, []string{"a"}},
		{"a", "s.a", "s.a", "update s.a.state → done", "update a of s.a.state → done", []string{"a", "s.a"}, nil},
	} {
		faults := planOf(t, "", startsFirst, 0, func(w *worker) {
			w.Builder().Seed(c.sent, 1, historytest.Fields{"state": "new"})
			w.Update(c.sent, 1, historytest.Fields{"state": "done"}).Request.Text += "\n$2 = done"
			e := &w.Builder().History().Effects[0]
			e.Object, e.OtherSpelling = c.logged, c.other
		}).Faults()
		f := faults[slices.IndexFunc(faults, func(f Planned) bool { return f.FaultID == crashAfterCommit })]
		isEarlier := func(name known.Fault) bool { return name.Place == c.earlierName }
		if f.Name().Place != c.name || !slices.ContainsFunc(f.OtherNames(), isEarlier) || len(f.Place.Data) != 1 {
			t.Errorf("%s for %s: got %s, %v and %v", c.sent, c.logged, f.Name(), f.OtherNames(), f.Place.Data)
			continue
		}
		for _, word := range slices.Concat(c.words, c.otherWords) {
			spellings := f.Place.SpellingsOf(f.Place.Data[0], word)
			selects := slices.Contains(spellings, word) || word == "pub*" && slices.Contains(spellings, "public.a")
			if selects != slices.Contains(c.words, word) {
				t.Errorf("%s for %s: %s is compared with %v", c.sent, c.logged, word, spellings)
			}
		}
	}
}
