package source

import (
	"maps"
	"slices"
	"strings"

	"lostreply/harness/history"
	"lostreply/harness/internal/items"
)

// replaceHelpers attributes each query and call to its most informative stack frame. It skips wrappers such as query(sql), and
// lines that delegate all work to a library.
func replaceHelpers(run Run) {
	byStore := map[string][]*history.Operation{}
	for _, op := range run.Operations {
		if op.UsesServer() && run.Lines[op.ID] != nil {
			byStore[op.To] = append(byStore[op.To], op)
		}
	}
	for _, queries := range byStore {
		skipWrappers(run.Lines, queries)
		byWorker := map[string][]*history.Operation{}
		for _, op := range queries {
			if op.Object != "" && op.Kind == history.Query {
				byWorker[op.Worker] = append(byWorker[op.Worker], op)
			}
		}
		for _, own := range byWorker {
			useLibrary(run.Lines, own)
			dropWrappers(run.Lines, own)
		}
	}
}

// dropWrappers removes a line that sends statements for many tables, if its callers are unknown. That happens with an ORM
// whose promises hide the stack, and the line then says nothing.
func dropWrappers(lines Lines, queries []*history.Operation) {
	const mostTables = 4
	queries = items.Filter(queries, func(op *history.Operation) bool { return len(op.Callers) == 0 && lines[op.ID] == op.Source })
	tables := map[history.Location][]string{}
	for _, op := range queries {
		if at := op.Source.Location; !slices.Contains(tables[at], op.Object) {
			tables[at] = append(tables[at], op.Object)
		}
	}
	for _, op := range queries {
		if len(tables[op.Source.Location]) > mostTables {
			delete(lines, op.ID)
		}
	}
}

// statements is a set of query summaries, such as "update orders".
type statements map[history.Command]bool

// skipWrappers moves each query up its stack, to the first line that is not a wrapper.
func skipWrappers(lines Lines, queries []*history.Operation) {
	stackOf := func(op *history.Operation) []*history.Source {
		return append([]*history.Source{lines[op.ID]}, op.Callers...)
	}
	// For each stack from the driver up to a line: what is sent through it, by the rest of the stack.
	sent := map[string]map[string]statements{}
	for _, op := range queries {
		stack := stackOf(op)
		for depth := 1; depth < len(stack) && op.Object != ""; depth++ {
			inner, outer := pathOf(stack[:depth]), pathOf(stack[depth:])
			if sent[inner] == nil {
				sent[inner] = map[string]statements{}
			}
			if sent[inner][outer] == nil {
				sent[inner][outer] = statements{}
			}
			sent[inner][outer][history.Command{Verb: op.Verb, Object: history.PathPattern(op.Object)}] = true
		}
	}
	for _, op := range queries {
		stack, at := stackOf(op), 0
		for ; at+1 < len(stack); at++ {
			// An outer wrapper may be used only once in a run. Then the code shows where the statement is.
			passesOn := at > 0 && !hasStatement(stack[at], op) && hasStatement(stack[at+1], op)
			if !passesOn && !dependsOnCaller(sent[pathOf(stack[:at+1])]) {
				break
			}
		}
		lines[op.ID] = stack[at]
	}
}

func pathOf(stack []*history.Source) string {
	var path strings.Builder
	for _, each := range stack {
		path.WriteString(each.String() + "\n")
	}
	return path.String()
}

// dependsOnCaller reports whether a source line is a generic wrapper such as query(sql): two of its callers send
// disjoint sets of statements through it. A line such as get_or_create() does not qualify, because its callers have
// some statements in common.
func dependsOnCaller(byCaller map[string]statements) bool {
	for _, one := range byCaller {
		own := slices.Collect(maps.Keys(one))
		for _, other := range byCaller {
			if !slices.ContainsFunc(own, func(c history.Command) bool { return other[c] }) {
				return true
			}
		}
	}
	return false
}

// hasStatement reports whether the code around a line has the verb and the table of a query.
func hasStatement(s *history.Source, op *history.Operation) bool {
	code := strings.ToLower(s.Text)
	return op.Object != "" && hasWord(code, strings.ToLower(op.Verb)) && hasWord(code, strings.ToLower(op.Object))
}

// useLibrary attributes queries to source lines in a library, if those differ while all queries share a single line in
// the project.
func useLibrary(lines Lines, queries []*history.Operation) {
	differs := func(op *history.Operation) bool { return op.Command != queries[0].Command }
	if !slices.ContainsFunc(queries, differs) || lines.Of(queries...) == nil {
		return
	}
	others, places := Lines{}, map[history.Location]bool{}
	for _, op := range queries {
		if op.Library != nil {
			others[op.ID], places[op.Library.Location] = op.Library, true
		}
	}
	if len(places) > 1 {
		maps.Copy(lines, others)
	}
}
