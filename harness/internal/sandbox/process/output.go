package process

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"unicode"
	"unicode/utf8"

	"golang.org/x/sys/unix"

	"lostreply/harness/internal/items"
	"lostreply/harness/realtime"
)

const (
	maxOutputBytes = 16 << 20 // how much of a worker's output is kept
	lineOverhead   = 64       // the memory overhead of a line
	lineLimit      = 1 << 20  // a longer line becomes several
	readSize       = 32 << 10
)

// Stream is the stream that a line was written to.
type Stream string

// The output streams. Note is for lostreply's own notice of how many lines were dropped.
const (
	Stdout Stream = "stdout"
	Stderr Stream = "stderr"
	Note   Stream = "note"
)

// Line is a line of a worker's output, without its end. U+FFFD replaces bytes that are not UTF-8. The lines of
// one stream are in order. Lines of the two streams are in the order in which they were read.
type Line struct {
	Stream Stream
	Text   string
	// Position orders the line relative to the run's other events: see Spec.Position.
	Position int
}

// String is the line with its stream: "stdout: worker up".
func (l Line) String() string { return string(l.Stream) + ": " + l.Text }

// output contains the lines that a worker has written: see Group.Lines.
type output struct {
	sources  []*source
	work     *realtime.Work
	editLine func(string) (string, bool) // see Spec
	onLine   func(Line)                  // see Spec
	position func() int                  // see Spec
	drained  chan struct{}               // closed when both streams have been read to EOF

	mutex   sync.Mutex // guards the fields below
	lines   []Line
	size    int
	dropped int
}

// source is the read end of a worker's stdout or stderr pipe. It is read in the background by output.read, and on
// demand by output.catchUp.
type source struct {
	stream Stream
	file   *os.File // non-blocking

	mutex       sync.Mutex // held during a read, until its lines have been kept
	buffer      []byte
	partialLine []byte // a line whose end has not been read yet
}

// drain starts one goroutine per source, which collects its lines in the returned output until EOF.
func drain(sources []*source, spec Spec) *output {
	o := &output{
		sources: sources, work: spec.Work, editLine: spec.EditLine, onLine: spec.OnLine, position: spec.Position,
		drained: make(chan struct{}),
	}
	var readers sync.WaitGroup
	for _, src := range sources {
		o.work.Watch(src.file, realtime.Readable) // a worker blocks if the pipe is full
		readers.Go(func() { o.read(src) })
	}
	go func() {
		readers.Wait()
		close(o.drained)
	}()
	return o
}

// read reads a stream to its end, and closes it. If read stopped earlier, the worker would block.
func (o *output) read(src *source) {
	defer src.file.Close()
	raw, err := src.file.SyscallConn()
	if err != nil {
		return
	}
	_ = raw.Read(func(fd uintptr) bool {
		o.work.Begin()
		defer o.work.End()
		for {
			switch count, err := o.readOnce(src, int(fd)); {
			case err == unix.EAGAIN:
				return false // wait for more
			case count <= 0:
				return true
			}
		}
	})
	src.mutex.Lock()
	defer src.mutex.Unlock()
	if len(src.partialLine) > 0 {
		o.addLine(src.stream, src.partialLine)
	}
}

// catchUp blocks until all lines that the worker has written so far have been read and stored.
func (o *output) catchUp() {
	for _, src := range o.sources {
		raw, err := src.file.SyscallConn()
		if err != nil {
			continue
		}
		// An error means that the stream has been read to its end and closed.
		_ = raw.Control(func(fd uintptr) {
			unread, _ := unix.IoctlGetInt(int(fd), unix.TIOCINQ)
			if unread > 0 {
				o.work.Begin()
				defer o.work.End()
			}
			// Read even if the pipe is empty. The background reader may have taken bytes that it has not stored yet,
			// and readOnce waits for its lock.
			for count := 1; count > 0 && unread >= 0; unread -= count {
				count, _ = o.readOnce(src, int(fd))
			}
		})
	}
}

// readOnce performs one read on a worker's output pipe, stores the complete lines, and buffers the rest.
func (o *output) readOnce(src *source, fd int) (count int, err error) {
	src.mutex.Lock()
	defer src.mutex.Unlock()
	for {
		if count, err = unix.Read(fd, src.buffer); err != unix.EINTR {
			break
		}
	}
	for piece := range bytes.Lines(src.buffer[:max(count, 0)]) {
		src.partialLine = append(src.partialLine, piece...)
		if text, complete := bytes.CutSuffix(src.partialLine, []byte{'\n'}); complete || len(text) > lineLimit {
			o.addLine(src.stream, text)
			src.partialLine = src.partialLine[:0]
		}
	}
	return count, err
}

func (o *output) addLine(stream Stream, text []byte) {
	line := Line{Stream: stream, Text: strings.ToValidUTF8(string(bytes.TrimSuffix(text, []byte{'\r'})), "\uFFFD")}
	if o.editLine != nil {
		var keep bool
		if line.Text, keep = o.editLine(line.Text); !keep {
			return
		}
	}
	if o.position != nil {
		line.Position = o.position()
	}
	o.mutex.Lock()
	defer o.mutex.Unlock()
	if o.onLine != nil {
		o.onLine(line)
	}
	o.lines = append(o.lines, line)
	o.size += len(line.Text) + lineOverhead
	if o.size <= maxOutputBytes {
		return
	}
	half := len(o.lines) / 2
	o.dropped += half
	o.lines = slices.Clone(o.lines[half:]) // a clone, so that the memory of the others is free
	o.size = 0
	for _, line := range o.lines {
		o.size += len(line.Text) + lineOverhead
	}
}

// ReadOutput blocks until all output written so far has been read, and so has been assigned its Line.Position.
func (g *Group) ReadOutput() { g.output.catchUp() }

// Lines returns the worker's output so far. If the output is very long, the oldest lines are replaced by a Note line
// that counts them.
func (g *Group) Lines() []Line {
	g.output.catchUp()
	g.output.mutex.Lock()
	defer g.output.mutex.Unlock()
	if g.output.dropped == 0 {
		return slices.Clone(g.output.lines)
	}
	note := Line{Stream: Note, Text: fmt.Sprintf("[%d lines dropped here]", g.output.dropped)}
	return append([]Line{note}, g.output.lines...)
}

// LastLines returns up to count final lines of the output, with stack traces shortened.
func (g *Group) LastLines(count int) []Line {
	lines := g.Lines()
	lines = withoutTraces(lines[max(0, len(lines)-longestTrace):])
	return lines[max(0, len(lines)-count):]
}

// WaitLine waits until the worker has written a line that matches. It returns ErrEnded if the worker ends without such
// a line, and the error of until if that gives up first.
func (g *Group) WaitLine(ctx context.Context, until realtime.Waiter, match func(Line) bool) error {
	err := until(ctx, func(context.Context) (bool, error) {
		hasEnded := realtime.IsClosed(g.ended) // before Lines, which then has the last ones, too
		if slices.ContainsFunc(g.Lines(), match) {
			return true, nil
		}
		if hasEnded {
			return false, ErrEnded
		}
		return false, nil
	})
	if err == nil {
		return nil
	}
	state := "; it is still running"
	if realtime.IsClosed(g.leaderEnded) {
		state = fmt.Sprintf(" (%s)", g.Ending())
	}
	return fmt.Errorf("wait for a line of %s: %w%s%s", g.spec.Name, err, state, g.outputTail())
}

// outputTail is the part of an error message with the worker's last lines.
func (g *Group) outputTail() string {
	lines := g.LastLines(10)
	if len(lines) == 0 {
		return "; it wrote nothing"
	}
	text := "; its last lines:"
	for _, line := range lines {
		shown := line.String()
		if len(shown) > 500 {
			shown = strings.ToValidUTF8(shown[:500], "") + "…"
		}
		text += "\n  " + shown
	}
	return text
}

// Printable is the line's text for a terminal. It writes control characters, and bytes that are not UTF-8, as
// Go does (\x1b). So a worker's output can't move the cursor, hide lines or change colours in a report.
func (l Line) Printable() string {
	var text strings.Builder
	for rest := l.Text; rest != ""; {
		r, size := utf8.DecodeRuneInString(rest)
		if r == utf8.RuneError && size == 1 || !unicode.IsPrint(r) && r != '\t' {
			quoted := strconv.Quote(rest[:size])
			text.WriteString(quoted[1 : len(quoted)-1])
		} else {
			text.WriteString(rest[:size])
		}
		rest = rest[size:]
	}
	return text.String()
}

// longestTrace is how many of the last lines are searched for stack traces.
const longestTrace = 400

// framesShown is how many frames of a stack trace are shown: those nearest to the error.
const framesShown = 2

// Lines of the stack traces of Node.js, Java, Ruby, Python and Go.
var (
	traceLine   = regexp.MustCompile(`^(\s|[\])}]|goroutine \d|created by |panic\(|[\w./*()-]+\.\S*\(.*\)$)`)
	frameLine   = regexp.MustCompile(`^\s+(at |from |File "|\S+\.go:\d)`)
	libraryPath = regexp.MustCompile(
		`node_modules/|node:|<anonymous>|site-packages/|/lib/(python|ruby)|/go/src/|/pkg/mod/`)
	causeLine = regexp.MustCompile(`^\s+(\[cause\]|\w*Error): `)
)

// IsStackFrame reports whether a line of output names a position in a stack trace.
func IsStackFrame(line string) bool { return frameLine.MatchString(line) }

// withoutTraces removes blank lines and most lines of stack traces, so that an error message stands out. Of a
// trace, it keeps the causes and a few frames in the program's own code.
func withoutTraces(lines []Line) []Line {
	lines = items.Filter(lines, func(l Line) bool { return strings.TrimSpace(l.Text) != "" })
	var kept []Line
	for len(lines) > 0 {
		end := max(
			1,
			slices.IndexFunc(append(lines, Line{}), func(l Line) bool { return !traceLine.MatchString(l.Text) }),
		)
		kept = append(kept, shortenTrace(lines[:end])...)
		lines = lines[end:]
	}
	return kept
}

// shortenTrace removes most lines of a stack trace. It keeps all lines if they have no frame, and so are not a trace.
func shortenTrace(trace []Line) []Line {
	var frames, selected []int
	for i, line := range trace {
		if IsStackFrame(line.Text) {
			frames = append(frames, i)
			if !libraryPath.MatchString(line.Text) {
				selected = append(selected, i)
			}
		}
	}
	if len(frames) == 0 {
		return trace
	}
	if len(selected) == 0 {
		selected = frames
	}
	if strings.Contains(trace[selected[0]].Text, `File "`) { // Python prints the frame nearest to the error last
		selected = selected[max(0, len(selected)-framesShown):]
	}
	selected = selected[:min(len(selected), framesShown)]
	var kept []Line
	for i, line := range trace {
		if slices.Contains(selected, i) || causeLine.MatchString(line.Text) {
			kept = append(kept, line)
		}
	}
	return kept
}
