package source

import (
	"fmt"
	"regexp"
	"slices"

	"lostreply/harness/history"
	"lostreply/harness/internal/items"
)

// Lines maps operation IDs to the source lines that sent them. Ambiguous operations are omitted.
type Lines map[int]*history.Source

// Of returns the source line that all given operations share, or nil.
func (l Lines) Of(operations ...*history.Operation) *history.Source {
	return commonSource(operations, func(op *history.Operation) *history.Source { return l[op.ID] })
}

// commonSource returns the source line that all items share, or nil.
func commonSource[T any](items []T, sourceOf func(T) *history.Source) (common *history.Source) {
	for _, item := range items {
		source := sourceOf(item)
		if source == nil || common != nil && source.Location != common.Location {
			return nil
		}
		common = source
	}
	return common
}

// Run is the result of an instrumented run: its operations and their source lines. It can be serialized as JSON, and
// may contain secrets.
type Run struct {
	Operations []*history.Operation
	Lines      Lines
	// Minified is a file that has sent a request, but is minified and has no source map. It is empty if there is none.
	Minified string
}

// Match finds the source lines for the wanted operations of h, another run that had the same steps up to those
// operations. It also reports whether each has a counterpart in r.
func (r Run) Match(h history.History, wanted []*history.Operation) (lines Lines, hasAll bool) {
	own, other := indexOf(r.Operations), indexOf(h.Operations)
	lines, hasAll = Lines{}, true
	for _, op := range wanted {
		located, judged := own.alike[other.shapes[op.ID]], other.alike[other.shapes[op.ID]]
		nth := slices.IndexFunc(judged, func(each *history.Operation) bool { return each.ID == op.ID })
		if nth < 0 || nth >= len(located) {
			hasAll = false
			continue
		}
		equal := items.Filter(located, func(each *history.Operation) bool {
			return each.Request.Text == judged[nth].Request.Text && each.Item == judged[nth].Item
		})
		// Several lines may send such a request. Then its values tell which, or else its place in the order.
		source := r.Lines.Of(located...)
		if source == nil {
			source = r.Lines.Of(equal...)
		}
		if twin := located[nth]; source == nil && (len(equal) == 0 || slices.Contains(equal, twin)) &&
			isSerial(located) && isSerial(judged) && own.previous[twin.ID] == other.previous[op.ID] {
			source = r.Lines[twin.ID]
		}
		if source != nil {
			lines[op.ID] = source
		}
	}
	return lines, hasAll
}

// index groups the operations of a run by shape: a fingerprint of the request that ignores its values.
type index struct {
	alike map[string][]*history.Operation
	// By operation ID: the operation's shape, and that of the worker's previous request to the same server.
	shapes, previous map[int]string
}

func indexOf(operations []*history.Operation) index {
	x, last := index{map[string][]*history.Operation{}, map[int]string{}, map[int]string{}}, map[string]string{}
	for _, op := range operations {
		shape, pair := shapeOf(op), fmt.Sprint(op.WorkerID, op.To)
		x.alike[shape], x.shapes[op.ID], x.previous[op.ID] = append(x.alike[shape], op), shape, last[pair]
		if !op.Reply.Idle {
			last[pair] = shape
		}
	}
	return x
}

// literal matches a string in SQL or a value in JSON, even if its end is cut off.
var literal = regexp.MustCompile(`'[^']*('|$)|: ?"[^"]*("|$)`)

// shapeOf returns a fingerprint that is equal for requests of one worker process that differ only in their values.
// Polls that found nothing get a separate fingerprint, because their number varies between runs.
func shapeOf(op *history.Operation) string {
	const compared = 1000 // bytes. Where a longer text is cut depends on its values
	bare := *op
	bare.Request = history.Message{}
	if op.Transactional && !op.Observed {
		bare.Request.Text = literal.ReplaceAllString(statementOf(op.Request.Text), "?")
	}
	return fmt.Sprint(op.WorkerID, op.Reply.Idle, history.Truncate(bare.Shape(), compared))
}

// isSerial reports whether each operation began after the reply to the one before. Otherwise their order is chance.
func isSerial(operations []*history.Operation) bool {
	for i := 1; i < len(operations); i++ {
		if operations[i].Request.Sequence < operations[i-1].Reply.Sequence {
			return false
		}
	}
	return true
}
