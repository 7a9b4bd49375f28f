package sqltext

import (
	"slices"
	"strings"

	"lostreply/harness/history"
)

// Statement is one SQL statement.
type Statement struct {
	// Text is the statement as it was sent, with its comments.
	Text string
	// Verb and Object are the statement's action and its main table, such as "update" (or "with-update") and
	// "river_job". See Label.
	Verb, Object string
	// Writes is true if the statement modifies rows of Object.
	Writes bool
	// Command is the expected command tag, such as "UPDATE" or "COMMIT".
	Command string
	// Access is an upper bound on the statement's side effects.
	Access history.Access
	// HidesWrites is true if the statement can change rows even if its reply counts 0 rows. That happens if a WITH
	// query writes: the reply counts only the rows of the main SELECT or INSERT.
	HidesWrites bool
	// Notifies is true if the statement calls pg_notify.
	Notifies bool
}

// HistoryCommand returns the statement's verb and object as a history.Command.
func (s Statement) HistoryCommand() history.Command {
	return history.Command{Verb: s.Verb, Object: s.Object}
}

// Label is the verb and the table, such as "update delivery_task", "with-update river_job" or "commit".
func (s Statement) Label() string { return s.HistoryCommand().Label() }

// Split splits SQL text into statements, and classifies each.
func Split(text string) []Statement {
	var statements []Statement
	for _, piece := range splitStatements(text) {
		statement := summarize(piece.tokens)
		statement.Text, statement.Access, statement.Notifies = piece.text, piece.access, piece.notifies
		statements = append(statements, statement)
	}
	return statements
}

// CommandOf finds the verb and the object of a text that need not be SQL, such as "insert orders" or "publish jobs".
// Both are empty if the text has no word.
func CommandOf(text string) history.Command {
	text = strings.ReplaceAll(text, "`", `"`) // some servers quote names with backticks
	for _, piece := range splitStatements(text) {
		for tokens := piece.tokens; len(tokens) > 0; tokens = tokens[1:] {
			if isName(tokens[0]) {
				return summarize(tokens).HistoryCommand()
			}
		}
	}
	return history.Command{}
}

// summarize derives a Statement's Verb, Object, Command and write flags from its tokens, which must not be empty.
func summarize(tokens []token) Statement {
	for len(tokens) > 1 && tokens[0].text == "(" {
		tokens = tokens[1:]
	}
	first := tokens[0].text
	switch first {
	case "with":
		return summarizeWith(tokens)
	case "select", "insert", "update", "delete", "merge", "values", "table":
		return Statement{
			Verb:    first,
			Object:  mainTable(tokens),
			Writes:  isWriteVerb(first),
			Command: strings.ToUpper(first),
		}
	case "begin", "start":
		return Statement{Verb: "begin", Command: "BEGIN"}
	case "commit", "end":
		return summarizeEnd("commit", tokens)
	case "rollback", "abort":
		return summarizeEnd("rollback", tokens)
	case "create", "alter", "drop":
		return summarizeDefinition(tokens)
	case "prepare":
		if len(tokens) > 1 && tokens[1].text == "transaction" {
			return Statement{Verb: "prepare transaction", Command: "PREPARE TRANSACTION"}
		}
	case "savepoint", "release", "do", "explain", "declare", "fetch", "move", "close":
		return Statement{Verb: first, Command: strings.ToUpper(first)}
	}
	return Statement{Verb: first, Object: nameAfter(tokens[1:], "table", "only", "local", "session"),
		Command: strings.ToUpper(first)}
}

// summarizeWith summarizes a statement that begins with WITH. The label has the verb and table of the main statement.
// But if the main statement only reads and a WITH query writes, the label has those of the first such query.
func summarizeWith(tokens []token) Statement {
	var modifying []token // from the verb of the first WITH query that writes
	depth := tokens[0].depth
	for before, t := range tokens[1:] {
		i, previous := before+1, tokens[before]
		opened := t.depth == depth+1 && previous.text == "(" && previous.depth == depth
		if opened && modifying == nil && isWriteVerb(t.text) {
			modifying = tokens[i:]
		}
		main := isWriteVerb(t.text) || t.text == "select" || t.text == "values"
		if !main || t.depth != depth || t.quoted || previous.text != ")" {
			continue
		}
		summary := Statement{
			Verb: "with-" + t.text, Object: mainTable(tokens[i:]), Command: strings.ToUpper(t.text),
			Writes: isWriteVerb(t.text) || modifying != nil,
		}
		switch t.text {
		case "select":
			summary.HidesWrites = modifying != nil && !hasReturning(modifying)
		case "insert", "values":
			summary.HidesWrites = modifying != nil
		}
		if !isWriteVerb(t.text) && modifying != nil {
			summary.Verb, summary.Object = "with-"+modifying[0].text, mainTable(modifying)
		}
		return summary
	}
	return Statement{Verb: "with", Command: "SELECT", HidesWrites: true}
}

// hasReturning reports whether a WITH query has a RETURNING.
func hasReturning(query []token) bool {
	for _, t := range query {
		if t.depth < query[0].depth {
			break
		}
		if t.depth == query[0].depth && !t.quoted && t.text == "returning" {
			return true
		}
	}
	return false
}

func isWriteVerb(word string) bool {
	return word == "insert" || word == "update" || word == "delete" || word == "merge"
}

// mainTable is a statement's first table: the one after INTO, FROM or UPDATE, outside of parentheses. For a SELECT
// without a table, mainTable is the function that the SELECT calls. For `select exists (select …)` and
// `select … from (select …)`, it is the table of the inner SELECT.
func mainTable(tokens []token) string {
	depth := tokens[0].depth
	switch tokens[0].text {
	case "update", "table":
		return nameAfter(tokens[1:], "only")
	case "values":
		return ""
	}
	function, innerSelect := "", 0
	for i, t := range tokens[1:] {
		if t.depth < depth {
			break
		}
		if t.depth == depth && !t.quoted && (t.text == "from" || t.text == "into") {
			rest := tokens[i+2:]
			if len(rest) > 1 && rest[0].text == "(" && rest[1].text == "select" {
				return mainTable(rest[1:])
			}
			return nameAfter(rest, "only", "table", "temp", "temporary", "unlogged")
		}
		if i == 0 && isName(t) {
			function = nameAfter(tokens[1:])
		}
		if innerSelect == 0 && t.text == "select" && !t.quoted && t.depth > depth {
			innerSelect = i + 1
		}
	}
	switch {
	case tokens[0].text != "select":
	case function != "" && function != "exists" && followedByCall(tokens[1:]):
		return function
	case innerSelect > 0:
		return mainTable(tokens[innerSelect:])
	}
	return ""
}

// followedByCall reports whether a name is a function's: a parenthesis follows. The name may have a schema.
func followedByCall(tokens []token) bool {
	i := 1
	for i+1 < len(tokens) && tokens[i].text == "." {
		i += 2
	}
	return i < len(tokens) && tokens[i].text == "("
}

// summarizeEnd summarizes COMMIT and ROLLBACK. ROLLBACK TO and COMMIT PREPARED do not end the open transaction.
func summarizeEnd(word string, tokens []token) Statement {
	for _, t := range tokens[1:] {
		switch t.text {
		case "to":
			return Statement{Verb: word + " to", Command: "ROLLBACK"}
		case "prepared":
			return Statement{Verb: word + " prepared", Command: strings.ToUpper(word) + " PREPARED"}
		}
	}
	return Statement{Verb: word, Command: strings.ToUpper(word)}
}

// summarizeDefinition summarizes CREATE, ALTER and DROP, with the object's kind and name.
func summarizeDefinition(tokens []token) Statement {
	for i, t := range tokens[1:] {
		switch t.text {
		case "or", "replace", "temp", "temporary", "global", "local", "unlogged", "unique", "if",
			"not", "exists", "recursive", "constraint", "foreign", "materialized":
			continue
		}
		name := nameAfter(tokens[i+2:], "if", "not", "exists", "concurrently", "only")
		verb := tokens[0].text + " " + t.text
		return Statement{Verb: verb, Object: name, Command: strings.ToUpper(verb)}
	}
	return Statement{Verb: tokens[0].text, Command: strings.ToUpper(tokens[0].text)}
}

// nameAfter is the name at the beginning of the tokens, with its schema. It skips the noise words before it.
func nameAfter(tokens []token, noise ...string) string {
	for len(tokens) > 0 && !tokens[0].quoted && slices.Contains(noise, tokens[0].text) {
		tokens = tokens[1:]
	}
	if len(tokens) == 0 || !isName(tokens[0]) {
		return ""
	}
	name := tokens[0].text
	for i := 1; i+1 < len(tokens) && tokens[i].text == "." && isName(tokens[i+1]); i += 2 {
		name += "." + tokens[i+1].text
	}
	return name
}

func isName(t token) bool { return t.quoted || t.text != "" && isWordStart(t.text[0]) }

// accessFinder classifies a statement's possible side effects, such as reading, locking or writing: see history.Access.
// It must see every token, including the nested ones that the scanner discards.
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
	version current_database current_schema current_setting
	ifnull if database schema last_insert_id found_rows row_count connection_id utc_timestamp unix_timestamp
	from_unixtime date date_add date_sub date_format timestampadd timestampdiff convert convert_tz uuid hex unhex
	json_extract json_unquote json_object json_array group_concat index`)

// columnListWords are the words before a table or alias with a list of columns, such as INTO t (a, b).
var columnListWords = wordsOf("into as with recursive")

func wordsOf(text string) map[string]bool {
	words := map[string]bool{}
	for word := range strings.FieldsSeq(text) {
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
