package secret

import (
	"regexp"
	"slices"
	"strings"
)

// A piece of a secret appears when a line is wrapped or cut. But most values are no credentials, and share their pieces
// with any report: https://api. or .amazonaws.com. So a piece is masked only for its random bytes, or if it is long and
// its variable is known to be a credential.
const (
	minPiece           = 12
	minRandomBytes     = 6 // two Stripe keys share sk_live_51H
	minCredentialPiece = 16
)

var (
	credentialName = regexp.MustCompile(`(?i)pass|pwd|secret|token|key|credential`)
	// separator matches what lies between the words of a URL, a path, a name or JSON.
	separator = regexp.MustCompile(`%[[:xdigit:]]{2}|\\u[[:xdigit:]]{4}|\\[nrt]|[\s/\\:@?&=;,"'{}\[\]<>._+-]`)
	// ordinaryWord matches orders, JSON, maxRetryCount, sha256, 20270110 and 30s.
	ordinaryWord = regexp.MustCompile(
		`^((\pL?\p{Ll}{0,14}|\p{Lu}{1,15}|\p{Ll}{0,15}(\p{Lu}\p{Ll}{2,14})+)\d{0,4}|\d+\pL{0,2})$`)
)

// IsCredential reports whether the variable's name says that all of its value is secret. That of a URL never is.
func (v Variable) IsCredential() bool {
	return credentialName.MatchString(v.Name) && !strings.Contains(v.Value, "://")
}

// randomBytes reports for each byte of a text whether it is part of a word that looks random.
func randomBytes(text string) []bool {
	isRandom := make([]bool, len(text))
	start := 0
	for _, next := range append(separator.FindAllStringIndex(text, -1), []int{len(text), len(text)}) {
		if word := text[start:next[0]]; !ordinaryWord.MatchString(word) && !isFiller(word) {
			for i := start; i < next[0]; i++ {
				isRandom[i] = true
			}
		}
		start = next[1]
	}
	return isRandom
}

// isFiller reports whether a word repeats one character, as in sk_test_xxxxxxxxxxxxxxxx.
func isFiller(word string) bool { return strings.Trim(word, word[:1]) == "" }

// secretPiece returns the part of a piece that must be masked, if any.
func (s *Set) secretPiece(text string, m match) (match, bool) {
	length, isEncoded := m.end-m.start, m.text != m.readable
	// The last line of wrapped base64 may be short, and so may the first line's part of a secret.
	isAtWrap := isEncoded && (m.start == 0 && m.from+length == len(m.text) || m.from == 0 && m.end == len(text))
	if length < min(minPiece, len(m.text)) && !isAtWrap {
		return m, false
	}
	from, to := m.from*len(m.readable)/len(m.text), (m.from+length)*len(m.readable)/len(m.text)
	if !m.isCredential || length < minCredentialPiece {
		var random []int
		for i, isRandom := range m.random()[from:to] {
			if isRandom {
				random = append(random, from+i)
			}
		}
		if len(random) < minRandomBytes {
			return m, false
		}
		from, to = random[0], random[len(random)-1]+1
	}
	if !isEncoded {
		m.start, m.end, m.from = m.start+from-m.from, m.start+to-m.from, from
	}
	isPublic := func(public string) bool { return strings.Contains(public, m.readable[from:to]) }
	return m, !slices.ContainsFunc(s.public, isPublic)
}
