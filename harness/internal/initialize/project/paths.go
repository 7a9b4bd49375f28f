package project

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"lostreply/harness/history"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// This file detects IDs in the URL paths of calls. A segment is an ID if it differs between two jobs, and each
// value appears in its run's input. Differing is not enough: a second job that calls /refund instead of /pay may
// be a bug.
//
// Runs can't show whether a constant segment is an ID, since both jobs may use the same account. For such segments, and
// for values that a program generates, the heuristic in history.PathPattern applies.

// LearnIDs compares the calls of the run with one job with those of other runs, and merges paths that differ only in IDs
// into one call. It reports whether anything changed, in which case existing histories use outdated call
// names.
func (s *System) LearnIDs(baseline history.History, others ...history.History) (found bool, _ error) {
	err := s.change(func() error {
		before := yaml.Print(yaml.Encode(s.described))
		s.learnIDs(baseline, others...)
		found = before != yaml.Print(yaml.Encode(s.described))
		return nil
	})
	return found, err
}

func (s *System) learnIDs(baseline history.History, others ...history.History) {
	var pairs []pair
	for _, other := range others {
		pairs = append(pairs, pairsOf(baseline, other)...)
	}
	pairs = slices.DeleteFunc(pairs, func(p pair) bool { return !s.needsCall(p, baseline) })
	pairs = slices.DeleteFunc(pairs, s.widenDeclaredCall)
	for _, p := range pairs {
		service, _ := yaml.Get(s.described.Services, p.first.To)
		service.Calls.Entries = slices.DeleteFunc(service.Calls.Entries, func(each yaml.Entry[scenario.Call]) bool {
			return matchesCall(each.Value, p.first.Command) || matchesCall(each.Value, p.second.Command)
		})
		yaml.Set(&s.described.Services, p.first.To, service)
	}
	for _, p := range pairs { // added last, so that /users/{path_id} does not shadow /users/search
		s.addCallAt(p.first.To, p.first.Command, p.pattern)
	}
}

// widenDeclaredCall reports whether system.yaml declares a call for p, which must then keep its name and settings. If
// only one of the two requests has such a call, it widens its path to cover the other.
func (s *System) widenDeclaredCall(p pair) (isDeclared bool) {
	declared, _ := yaml.Get(s.declared().Services, p.first.To)
	first, second := findCall(declared, p.first.Command), findCall(declared, p.second.Command)
	if first < 0 || second >= 0 {
		return second >= 0
	}
	service, _ := yaml.Get(s.described.Services, p.first.To)
	name := declared.Calls.Entries[first].Name
	service.Calls.Entries = slices.DeleteFunc(service.Calls.Entries, func(each yaml.Entry[scenario.Call]) bool {
		return each.Name != name && matchesCall(each.Value, p.second.Command)
	})
	call, _ := yaml.Get(service.Calls, name)
	call.SetMethod(p.first.Verb, scenario.Strings{p.pattern})
	yaml.Set(&service.Calls, name, call)
	yaml.Set(&s.described.Services, p.first.To, service)
	return true
}

// pair is a call in the run with one job and the corresponding call in another run.
type pair struct {
	first, second *history.Operation
	pattern       string // matches both paths
}

// needsCall reports whether system.yaml needs a new endpoint for p, two requests whose paths differ only in IDs. It
// does if the existing patterns treat them as two endpoints, as with /users/ann and /users/bob, or also match an
// unrelated route.
func (s *System) needsCall(p pair, baseline history.History) bool {
	service, _ := yaml.Get(s.described.Services, p.first.To)
	first, second := findCall(service, p.first.Command), findCall(service, p.second.Command)
	paths := p.first.Object + " " + p.second.Object
	switch {
	case first < 0 || second < 0: // built-in and OpenAPI services define their own paths
		return false
	case s.stubFor(p.first.Command) != s.stubFor(p.second.Command): // a call has only one stubbed response
		return false
	case s.secrets.Redact(paths) != paths: // a partly replaced secret would not be redacted
		return false
	case first != second:
		return true
	case p.pattern == history.PathPattern(p.first.Object): // the heuristic was right
		return false
	}
	var joined scenario.Call
	joined.SetMethod(p.first.Verb, scenario.Strings{p.pattern})
	return slices.ContainsFunc(requestsOf(baseline), func(op *history.Operation) bool {
		return op.To == p.first.To && findCall(service, op.Command) == first && !matchesCall(joined, op.Command)
	})
}

// matchesCall reports whether request matches the method and one of the path patterns of call.
func matchesCall(call scenario.Call, request history.Command) bool {
	method, _ := call.Method()
	fits := func(path *regexp.Regexp) bool { return path.MatchString(request.Object) }
	return method == request.Verb && slices.ContainsFunc(call.Patterns(), fits)
}

// requestsOf returns the mutating service calls in h.
func requestsOf(h history.History) []*history.Operation {
	isRequest := func(op *history.Operation) bool { return op.Call != nil && op.Call.Kind == history.RequestCall }
	return h.Where(isRequest).Operations
}

// pairsOf matches each call whose URL path occurs only in the run other with the baseline calls that differ from it in
// the fewest IDs. For example, it pairs /users/bob/pay with /users/ann/pay.
func pairsOf(baseline, other history.History) (pairs []pair) {
	keyOf := func(op *history.Operation) string { return op.To + " " + op.Label() }
	usual, now := map[string]int{}, map[string]int{}
	firsts, seconds := requestsOf(baseline), requestsOf(other)
	for _, op := range firsts {
		usual[keyOf(op)]++
	}
	for _, op := range seconds {
		now[keyOf(op)]++
	}
	inBaseline, inOther := inputWordsOf(baseline), inputWordsOf(other)
	for _, second := range seconds {
		if usual[keyOf(second)] > 0 {
			continue
		}
		byIDs := map[int][]pair{}
		for _, first := range firsts {
			isReplaced := now[keyOf(first)] <= usual[keyOf(first)] // otherwise the second job calls this path too
			if first.To != second.To || first.Verb != second.Verb || !isReplaced {
				continue
			}
			if pattern, ids := patternOf(first.Object, second.Object, inBaseline, inOther); ids > 0 {
				byIDs[ids] = append(byIDs[ids], pair{first, second, pattern})
			}
		}
		if len(byIDs) > 0 {
			pairs = append(pairs, byIDs[slices.Min(slices.Collect(maps.Keys(byIDs)))]...)
		}
	}
	return pairs
}

// patternOf returns a pattern that matches both paths, and the number of differing segments. That number is 0 if the
// paths differ in more than IDs. For example, if the runs' inputs contain ann and bob, then /users/ann/pay and
// /users/bob/pay give /users/{path_id}/pay and 1.
func patternOf(first, second string, inFirst, inSecond inputWords) (pattern string, ids int) {
	ones, others := strings.Split(first, "/"), strings.Split(second, "/")
	if len(ones) != len(others) {
		return "", 0
	}
	isGuessed := func(text string) bool { return history.PathPattern(text) != text }
	// Avoid {id}, which a fake treats as the ID of the object that the call creates.
	parts, name := strings.Split(history.PathPattern(first), "/"), "path_id"
	for i, one := range ones {
		if one == others[i] {
			continue
		}
		ids++
		before, after, found := aroundID(one, others[i], inFirst, inSecond)
		bothAreGuessed := isGuessed(one) && isGuessed(others[i])
		switch around := before + after; {
		case bothAreGuessed && (around == "" || isGuessed(around)): // keep the heuristic's placeholder
		case found:
			parts[i], name = before+"{"+name+"}"+after, "next_"+name
		default:
			return "", 0
		}
	}
	return strings.Join(parts, "/"), ids
}

// aroundID returns the common prefix and suffix around the IDs in two path segments: "" and ":pay" for pm-one:pay and
// pm-two:pay.
func aroundID(one, other string, inOne, inOther inputWords) (before, after string, found bool) {
	words := word.FindAllStringIndex(one, -1)
	for i, from := range words {
		for _, to := range slices.Backward(words[i:]) {
			before, after = one[:from[0]], one[to[1]:]
			rest, begins := strings.CutPrefix(other, before)
			id, ends := strings.CutSuffix(rest, after)
			hasSameEnds := begins && ends
			if hasSameEnds && inOne.has(one[from[0]:to[1]]) && inOther.has(id) {
				return before, after, true
			}
		}
	}
	return "", "", false
}

var word = regexp.MustCompile(`[\pL\pN]+`)

// inputWords holds the words that a run's programs received as input. They are normalized, so "Ann Lee" matches
// ann-lee.
type inputWords string

func wordsOf(text string) string {
	return " " + strings.Join(word.FindAllString(strings.ToLower(text), -1), " ") + " "
}

func (g inputWords) has(value string) bool { return strings.Contains(string(g), wordsOf(value)) }

// inputWordsOf collects a run's input: its date, its command lines, and all data that the programs read or received.
func inputWordsOf(h history.History) inputWords {
	texts := []any{h.Start.Format("Monday Mon January Jan")}
	for _, worker := range h.Workers {
		texts = append(texts, worker.Command)
	}
	for _, op := range h.Operations {
		switch {
		case op.Kind == history.PeerCall:
			request, _ := op.Request.Content()
			reply, _ := op.Reply.Content()
			texts = append(texts, request, reply)
		case op.Kind == history.Query:
			reply, _ := op.Reply.Content()
			texts = append(texts, reply, op.Reply.Values)
		case op.Call != nil && op.Call.Kind == history.ReadCall: // other responses echo the request
			texts = append(texts, op.Call.Reply)
		}
	}
	for _, e := range h.Effects { // reads from an embedded store are not observable
		if e.Before != nil {
			texts = append(texts, e.Before)
		}
	}
	return inputWords(wordsOf(fmt.Sprintln(texts...)))
}
