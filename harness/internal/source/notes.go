package source

import (
	"bytes"
	"cmp"
	"encoding/hex"
	"fmt"
	"io"
	"math"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"

	"lostreply/harness/history"
)

// notesFile is the call site log, in the directory of the instrumentation scripts. Before each request, a script
// appends a line with these tab-separated fields:
//
//   - the request's first bytes in hex: the wire format, or only the SQL, or "POST /path "
//   - "project", or "package" if the stack has only frames of the installed package that was started
//   - the call site's line number and absolute path
//   - other frames, as in >12:/app/pay.py: first the library that the call site called, then its callers
//
// A request with an unknown call site is logged with line 0. Otherwise it could match another request's entry.
const notesFile = "notes"

// note is a call site that an instrumentation script logged for a request that lostreply has not received yet.
type note struct {
	text   string            // in lower case, as drivers differ in how they write verbs
	source *history.Source   // nil if it is in doubt
	others []*history.Source // the library, and then the callers; nil for an unknown one
}

// noteReader reads the call site log (notesFile) of one worker process.
type noteReader struct {
	files   Files
	path    string
	offset  int64
	pending []*note
	sources map[string]*history.Source // by the three fields after the first
	// A started package may only be the library that runs the project's code. Its lines count if there is no such code.
	ofPackage  []*history.Source
	hasProject bool
	minified   string // see Run.Minified
}

// Locator attributes the operations of one run to source lines. The zero value is ready to use, and is safe for
// concurrent use.
type Locator struct {
	mutex sync.Mutex
	books map[history.WorkerID]*noteReader
}

// Preload installs the instrumentation scripts for a worker, and returns the environment that loads them.
func (l *Locator) Preload(worker history.WorkerID, files Files, environment []string) ([]string, error) {
	l.mutex.Lock()
	defer l.mutex.Unlock()
	if l.books == nil {
		l.books = map[history.WorkerID]*noteReader{}
	}
	folder := fmt.Sprint("/dev/shm/lostreply-source-", len(l.books)) // each image has that, even one without /tmp
	l.books[worker] = &noteReader{
		files:   files,
		path:    folder + "/" + notesFile,
		sources: map[string]*history.Source{},
	}
	contents := map[string][]byte{notesFile: nil}
	entries, _ := preloads.ReadDir("preload") // they are embedded
	for _, each := range entries {
		contents[each.Name()], _ = preloads.ReadFile("preload/" + each.Name())
	}
	return withPreloads(environment, folder), files.AddFolder(folder, contents)
}

// Locate sets the Source of a request that has just arrived. Source stays nil if several different lines may
// have sent it.
func (l *Locator) Locate(op *history.Operation) {
	fits := matcher(op)
	if fits == nil {
		return
	}
	l.mutex.Lock()
	defer l.mutex.Unlock()
	var fitting []*note
	for worker, book := range l.books {
		if worker != op.WorkerID && !op.BypassesBreakpoints() { // the worker of such a write is a guess
			continue
		}
		book.readNew()
		book.pending = slices.DeleteFunc(book.pending, func(n *note) bool {
			if !fits(n.text) {
				return false
			}
			fitting = append(fitting, n)
			return len(fitting) == 1 || op.Observed // that stands for all statements since the last one
		})
	}
	if op.Source = commonSource(fitting, func(n *note) *history.Source { return n.source }); op.Source == nil {
		for _, n := range fitting { // nobody knows which of them are left
			n.source = nil
		}
		return
	}
	if slices.ContainsFunc(fitting, func(n *note) bool { return !slices.Equal(n.others, fitting[0].others) }) {
		for _, n := range fitting {
			n.others = nil
		}
	}
	if others := fitting[0].others; len(others) > 0 {
		op.Library, op.Callers = others[0], callersOf(op.Source, others[1:])
	}
}

// callersOf returns the stack frames above source, up to the first unknown one. stack may start below source, because
// the instrumentation skips some inner frames, such as an overridden save method.
func callersOf(source *history.Source, stack []*history.Source) []*history.Source {
	if unknown := slices.Index(stack, nil); unknown >= 0 {
		stack = stack[:unknown]
	}
	return stack[1+slices.IndexFunc(stack, func(s *history.Source) bool { return s.Location == source.Location }):]
}

// Result returns the source lines of all operations. Call it after the run has ended.
func (l *Locator) Result(h history.History) Run {
	l.mutex.Lock()
	defer l.mutex.Unlock()
	var ofLibraries []*history.Source
	run := Run{Operations: h.Operations, Lines: Lines{}}
	for _, book := range l.books {
		if run.Minified = max(run.Minified, book.minified); book.hasProject {
			ofLibraries = append(ofLibraries, book.ofPackage...)
		}
	}
	for _, op := range h.Operations {
		if op.Source != nil && !slices.Contains(ofLibraries, op.Source) {
			run.Lines[op.ID] = op.Source
		}
	}
	replaceHelpers(run)
	return run
}

// readNew appends the call sites logged since its last call to b.pending.
func (b *noteReader) readNew() {
	file, err := b.files.Open(b.path)
	if err != nil {
		b.pending = nil
		return
	}
	defer file.Close()
	added, _ := io.ReadAll(io.NewSectionReader(file, b.offset, math.MaxInt32)) // the next call reads what is left
	added = added[:bytes.LastIndexByte(added, '\n')+1]
	b.offset += int64(len(added))
	for line := range strings.Lines(string(added)) {
		fields := strings.Split(strings.TrimSuffix(line, "\n"), "\t")
		if text, err := hex.DecodeString(fields[0]); err == nil && len(fields) >= 4 {
			b.pending = append(b.pending, b.noteOf(string(text), fields))
		}
	}
}

func (b *noteReader) noteOf(text string, fields []string) *note {
	n := &note{text: strings.ToLower(text), source: b.sourceAt(strings.Join(fields[1:4], "\t"))}
	for _, other := range fields[4:] {
		n.others = append(n.others, b.sourceAt("\t"+strings.Replace(strings.TrimPrefix(other, ">"), ":", "\t", 1)))
	}
	return n
}

func (b *noteReader) sourceAt(place string) *history.Source {
	source, isKnown := b.sources[place]
	fields := strings.SplitN(place, "\t", 3)
	if isKnown {
		return source
	}
	if line, _ := strconv.Atoi(fields[1]); line > 0 {
		source = read(b.files, fields[2], line)
	}
	if source != nil && source.Line == 0 {
		b.minified, source = max(b.minified, source.File), nil
	}
	if fields[0] == "package" {
		b.ofPackage = append(b.ofPackage, source)
	}
	b.sources[place], b.hasProject = source, b.hasProject || fields[0] == "project"
	return source
}

// CanLocate reports whether op can have a source line in the application. Exits and webhook deliveries, for example,
// can't.
func CanLocate(op *history.Operation) bool {
	return op.Kind != history.Exit && op.Sending == 0 && op.Webhook == nil && (op.Call == nil || !op.Call.ByBuyer) &&
		(op.Handling == "" || op.Handling == history.Publishes)
}

// matcher returns a predicate that reports whether the text logged by a preload script could belong to op. It returns
// nil if no text can match.
func matcher(op *history.Operation) func(text string) bool {
	content, _ := op.Request.Content()
	sent := cmp.Or(op.HTTP, op.Command)
	content, verb, object := strings.ToLower(content), strings.ToLower(sent.Verb), strings.ToLower(sent.Object)
	switch {
	case !CanLocate(op):
		return nil
	case op.Kind != history.Query && verb == "data": // of SMTP
		return func(text string) bool { return strings.TrimSpace(text) == verb }
	case op.Kind != history.Query, op.IsHTTPQuery():
		return func(text string) bool {
			rest, found := strings.CutPrefix(text, verb+" ")
			if !found {
				return false
			}
			target, _, _ := strings.Cut(rest, " ")
			address, err := url.ParseRequestURI(target)
			return err == nil && (address.Path == object || address.EscapedPath() == object)
		}
	case op.Observed:
		return func(text string) bool {
			match := writtenTable.FindStringSubmatch(text)
			return match != nil && match[1] == object && hasWord(text, verb)
		}
	case op.Transactional && !strings.HasPrefix(content, "{"):
		statement, isCut := strings.CutSuffix(statementOf(content), "…")
		return func(text string) bool {
			_, rest, found := strings.Cut(text, statement)
			rest = strings.TrimLeft(rest, "; \t\r\n")
			return found && statement != "" && (isCut || rest == "" || rest[0] == 0)
		}
	}
	words := []string{verb, object, strings.ToLower(op.Item)}
	if values := strings.Split(strings.ToLower(op.Request.Values), "\r\n"); len(values) > 2 {
		words = []string{values[0], values[1], strings.ToLower(op.Item)} // its verb may be the name of a script
	} else if op.Handling == history.Publishes {
		body := strings.TrimSuffix(content, "…")
		return func(text string) bool { return len(body) >= shortestBody && strings.Contains(text, body) }
	}
	if words = slices.DeleteFunc(words, func(word string) bool { return word == "" }); len(words) < 2 {
		return nil
	}
	return func(text string) bool {
		return !slices.ContainsFunc(words, func(word string) bool { return !hasWord(text, word) })
	}
}

// shortestBody is the minimum length of a published message that is matched to a call site by its body. A shorter one
// could match by chance.
const shortestBody = 6

var writtenTable = regexp.MustCompile(
	`^\s*(?:insert|replace|update|delete)(?:\s+or\s+\w+)?(?:\s+into|\s+from)?\s+\W?(\w+)`,
)

// statementOf returns the text of a query without its parameters.
func statementOf(content string) string {
	statement, _, _ := strings.Cut(content, "\n$1 = ")
	return statement
}

// hasWord reports whether a string has a word, and not just as a part of a longer one.
func hasWord(text, word string) bool {
	isLetter := func(at int) bool {
		return at >= 0 && at < len(text) && strings.IndexByte("abcdefghijklmnopqrstuvwxyz0123456789_", text[at]) >= 0
	}
	for at := 0; at < len(text); at++ {
		next := strings.Index(text[at:], word)
		if next < 0 {
			break
		}
		if at += next; !isLetter(at-1) && !isLetter(at+len(word)) {
			return true
		}
	}
	return false
}
