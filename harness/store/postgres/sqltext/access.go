package sqltext

import (
	"strings"

	"lostreply/harness/history"
)

// accessFinder finds the riskiest thing that a statement can do: see history.Access. It must get every token, also those
// that the scanner does not keep for the label.
type accessFinder struct {
	latest     token
	beforeName string // the token before the latest name
	writes     bool   // it has a word from writeWords
	into       bool   // it has the word INTO, by which a SELECT makes a table
	unknown    bool   // it calls an unknown function, or reads a system view
	notifies   bool   // it calls pg_notify
}

// writeWords are the words of statements that change or lock rows, such as FOR UPDATE.
var writeWords = wordsOf("insert update delete merge into for")

// harmlessWords can stand before a parenthesis without calling a function that changes something. They are keywords,
// and functions that only compute a value, or read the time or a setting.
var harmlessWords = wordsOf(`
	select values in any some all and or not on as over filter group by where having when then
	else case from join using exists distinct union except intersect with materialized limit
	offset fetch set conflict order array row default returning is between like ilike similar
	extract cast coalesce nullif greatest least count sum avg min max array_agg string_agg
	json_agg jsonb_agg json_build_object jsonb_build_object bool_and bool_or row_number rank
	dense_rank lag lead now clock_timestamp statement_timestamp transaction_timestamp
	current_timestamp make_interval interval date_trunc date_part to_char to_timestamp epoch
	lower upper length trim trim_scale substring substr left right replace concat concat_ws
	position strpos abs round floor ceil mod numeric decimal varchar char cardinality
	array_length unnest gen_random_uuid md5 to_jsonb to_json encode decode
	version current_database current_schema current_setting`)

// columnListWords are the words before a table or alias with a list of columns, such as INTO t (a, b).
var columnListWords = wordsOf("into as with recursive")

func wordsOf(text string) map[string]bool {
	words := map[string]bool{}
	for _, word := range strings.Fields(text) {
		words[word] = true
	}
	return words
}

func (f *accessFinder) add(t token) {
	previous := f.latest
	f.latest = t
	f.notifies = f.notifies || t.text == "pg_notify"
	switch {
	case t.text == "(" && !t.quoted:
		if isName(previous) && (previous.quoted || !harmlessWords[previous.text]) && !columnListWords[f.beforeName] {
			f.unknown = true
		}
	case !isName(t):
	case previous.text == "." && !previous.quoted:
		f.unknown = f.unknown || !t.quoted && strings.HasPrefix(t.text, "pg_")
	default:
		f.beforeName = previous.text
		f.into = f.into || !t.quoted && t.text == "into"
		f.writes = f.writes || !t.quoted && writeWords[t.text]
		f.unknown = f.unknown || strings.HasPrefix(t.text, "pg_")
	}
}

// access returns what the statement can do at most. The parameter first is the statement's first word.
func (f *accessFinder) access(first string) history.Access {
	switch first {
	case "begin", "start":
		return history.Begins
	case "set", "reset", "discard", "deallocate", "listen", "unlisten":
		return history.Configures
	case "show":
		return history.Reads
	case "select", "with", "values", "table":
		if !f.unknown && !f.writes {
			return history.Reads
		}
		if first == "select" && !f.unknown && !f.into {
			return history.Locks
		}
		fallthrough
	case "insert", "update", "delete", "merge":
		if !f.unknown {
			return history.Changes
		}
	}
	return history.Unknown
}

// firstWord is a statement's first token that is not a parenthesis.
func firstWord(tokens []token) string {
	for _, t := range tokens {
		if t.text != "(" {
			return t.text
		}
	}
	return ""
}
