package secret

import (
	"cmp"
	"encoding/binary"
	"slices"
)

// index finds forms by any minLength of their bytes. So a text is read once regardless of the number of secrets, which
// matters because one run may record 100,000 strings.
type index struct {
	forms   []form // the longest first
	secrets map[string]bool
	windows map[uint64][]window
	// filter has a bit for the hash of each key of windows. It spares most bytes of a text the lookup in the map.
	filter [1 << filterBits / 64]uint64
}

const filterBits = 18

// bitOf returns the word of the filter and the bit in it for a key, by Fibonacci hashing.
func (x *index) bitOf(key uint64) (*uint64, uint64) {
	hash := key * 0x9e3779b97f4a7c15 >> (64 - filterBits)
	return &x.filter[hash/64], 1 << (hash % 64)
}

func (x *index) windowsOf(key uint64) []window {
	if word, bit := x.bitOf(key); *word&bit == 0 {
		return nil
	}
	return x.windows[key]
}

// window is the minLength bytes at an offset of a form.
type window struct {
	form   *form
	offset int
}

// stride is the distance between the windows of a form. Each piece of minPiece bytes contains one.
const stride = minPiece - minLength + 1

// maxRepeats is the number of equal windows that a form can have. Without it, a value of 1000 zeros would be compared 200
// times at each zero of a text.
const maxRepeats = 4

func keyAt(text string, offset int) uint64 {
	return binary.LittleEndian.Uint64([]byte(text[offset : offset+minLength]))
}

func newIndex(forms []form) *index {
	slices.SortStableFunc(forms, func(a, b form) int { return cmp.Compare(len(b.text), len(a.text)) })
	x := &index{forms: forms, secrets: map[string]bool{}, windows: map[uint64][]window{}}
	for i := range forms {
		f := &forms[i]
		x.secrets[f.secret] = true
		last := len(f.text) - minLength
		for offset := 0; offset < last+stride; offset += stride {
			at := min(offset, last)
			key := keyAt(f.text, at)
			word, bit := x.bitOf(key)
			*word |= bit
			if others := x.windows[key]; len(others) < maxRepeats || others[len(others)-maxRepeats].form != f {
				x.windows[key] = append(others, window{f, at})
			}
		}
	}
	return x
}

// match is a range of a text that has a form, or a piece of it.
type match struct {
	*form
	start, end int
	from       int // the offset in the form of the byte at start
	isWhole    bool
}

// find returns the secrets and pieces in a text. They may overlap.
func (s *Set) find(text string) (found []match) {
	for _, index := range s.indexes {
		var compared map[*form]match // the last range that each form had in common with the text
		for at := 0; at+minLength <= len(text); at++ {
			for _, each := range index.windowsOf(keyAt(text, at)) {
				last, wasCompared := compared[each.form]
				if wasCompared && at < last.end && at-last.start == each.offset-last.from || s.exempt[each.form.secret] {
					continue
				}
				common := each.extend(text, at)
				if common.end-common.start > 2*minPiece { // a shorter one is quicker to compare again
					if compared == nil {
						compared = map[*form]match{}
					}
					compared[each.form] = common
				}
				if secret, isSecret := s.secretIn(text, common); isSecret {
					found = append(found, secret)
				}
			}
		}
	}
	return found
}

// extend returns the longest range around a window, found at an offset of text, in which the text and the form are equal.
func (w window) extend(text string, at int) match {
	m := match{form: w.form, start: at, end: at + minLength, from: w.offset}
	for m.start > 0 && m.from > 0 && text[m.start-1] == m.text[m.from-1] {
		m.start, m.from = m.start-1, m.from-1
	}
	for to := w.offset + minLength; m.end < len(text) && to < len(m.text) && text[m.end] == m.text[to]; to++ {
		m.end++
	}
	m.isWhole = m.end-m.start == len(m.text) && !m.onlyTokens
	return m
}

// secretIn returns the part of a match that must be masked, if any.
func (s *Set) secretIn(text string, m match) (match, bool) {
	inWord := isAlphanumeric(text, m.start-1) || isAlphanumeric(text, m.end)
	if m.isWhole && !(m.wholeWord && inWord) {
		return m, true
	}
	m.isWhole = false
	return s.secretPiece(text, m)
}

// isAlphanumeric reports whether text[i] is a letter or digit. The n of an escaped newline does not count.
func isAlphanumeric(text string, i int) bool {
	if i < 0 || i >= len(text) || i > 0 && text[i-1] == '\\' {
		return false
	}
	c := text[i]
	return 'a' <= c && c <= 'z' || 'A' <= c && c <= 'Z' || '0' <= c && c <= '9'
}
