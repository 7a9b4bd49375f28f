// Package recorded stores recorded runs of the benchmark and of real applications, so that the oracle and the report
// can be tested without a server. See README.md.
package recorded

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"lostreply/harness/history"
	"lostreply/harness/internal/items"
	"lostreply/harness/internal/try/project"
	"lostreply/harness/internal/try/saved"
	"lostreply/harness/internal/try/verdict"
)

// Case is a case of the benchmark: see ../testdata/bench/README.md.
type Case struct {
	Folder string
	Keys   map[string]string
	// IsShort marks a case of the short benchmark, which adds ShortArguments, such as "--only race".
	IsShort        bool
	ShortArguments string
}

// IsRecorded is false if `try` stops before it judges, or if the verdict depends on more than the runs.
func (c Case) IsRecorded() bool { return c.Keys["asks"]+c.Keys["live only"] == "" }

// Cases reads all benchmark cases below a directory.
func Cases(benchmark string) (all []Case, err error) {
	files, _ := filepath.Glob(filepath.Join(benchmark, "*", "*", "case")) // the pattern is valid
	short, err := readShort(filepath.Join(benchmark, "short"))
	if err != nil {
		return nil, err
	}
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			return nil, err
		}
		c := Case{Folder: filepath.Dir(file), Keys: map[string]string{}}
		c.ShortArguments, c.IsShort = short[c.Name()]
		for line := range strings.Lines(string(text)) {
			key, value, _ := strings.Cut(strings.TrimSpace(line), ": ")
			c.Keys[key] = value
		}
		all = append(all, c)
	}
	return all, nil
}

// readShort returns the further arguments of each case in the short benchmark, by its name.
func readShort(file string) (map[string]string, error) {
	text, err := os.ReadFile(file)
	short := map[string]string{}
	for line := range strings.Lines(string(text)) {
		name, arguments, _ := strings.Cut(strings.TrimSpace(line), " ")
		short[name] = arguments
	}
	return short, err
}

// Name returns the case's directory relative to the benchmark, such as traps/big-table.
func (c Case) Name() string {
	return filepath.Base(filepath.Dir(c.Folder)) + "/" + filepath.Base(c.Folder)
}

// Programs returns the values of the parameter `fixed` to test: false, and true if the case has a fixed version.
func (c Case) Programs() []bool {
	if c.Keys["fixed"] == "" {
		return []bool{false}
	}
	return []bool{false, true}
}

// Nothing is the expected result for a correct program.
const Nothing = "NOTHING"

// Finds returns a regular expression for the expected headline of the broken or fixed program, or Nothing.
func (c Case) Finds(fixed bool) string {
	if fixed {
		return Nothing
	}
	return c.Keys["finds"]
}

// ExitIfCorrect returns the expected exit status of `try` for the case's correct program.
func (c Case) ExitIfCorrect() (status int) {
	_, _ = fmt.Sscanf(c.Keys["correct exits"], "%d", &status) // the key is optional
	return status
}

// Program names the case's broken or fixed program, such as "big-table" or "big-table+fixed".
func (c Case) Program(fixed bool) string {
	if fixed {
		return filepath.Base(c.Folder) + "+fixed"
	}
	return filepath.Base(c.Folder)
}

// File returns the path of a program's recording, relative to testdata.
func (c Case) File(fixed bool) string { return filepath.Join("cases", c.Program(fixed)+extension) }

// BaselinesFile returns the path of the case's recorded fault-free runs. Only the short benchmark has them.
func (c Case) BaselinesFile() string {
	return filepath.Join("plans", filepath.Base(c.Folder)+extension)
}

// Write records a job's verdict input, including its runs. It omits the data that a verdict does not read.
func Write(file string, all verdict.Input) error {
	whole, calibration := all.Runs, all.Calibration
	differs := map[string]bool{}
	for _, o := range verdict.Decide(all, nil).Outcomes() {
		differs[o.Key] = len(o.Open())+len(o.Accepted) > 0
		differs[o.Fault.Key] = differs[o.Key]
	}
	edit(&all, func(h history.History) history.History { return trimmed(h, false) })
	for _, f := range all.Faults {
		if f.HoldsInsert { // only the polls show whether it has happened
			differs[f.Key] = true
			all.Calibration.Baseline = trimmed(calibration.Baseline, true)
			all.Calibration.Restart = trimmed(calibration.Restart, true)
		}
	}
	for key, run := range all.Runs {
		if differs[key] || strings.HasPrefix(key, "repeat") { // its reads may show the mistake
			run.History = trimmed(whole[key].History, true)
		}
		run.Problem, _, _ = strings.Cut(run.Problem, "\n") // the rest is what the workers print
		all.Runs[key] = run
	}
	all.Calibration.Known.BuiltIn = nil // Read supplies the current ones
	r, err := saved.RecordingOf(all)
	if err != nil {
		return err
	}
	return pack(file, r)
}

// Read returns the verdict input that Write has recorded, with the current built-in roles.
func Read(file string) (verdict.Input, error) {
	r, err := unpack(file)
	if err != nil {
		return verdict.Input{}, err
	}
	input, err := r.VerdictInput()
	input.Calibration.Known.BuiltIn = project.KnownRoles()
	return input, err
}

// NeedsRenewal reports whether a case's recording is missing, or lacks a run that the verdict requests. Other
// recordings are kept, because every new version stays in the history of the repository.
func NeedsRenewal(file string) bool {
	input, err := Read(file)
	return err != nil || len(verdict.Decide(input, nil).RunRequests()) > 0
}

// edit applies change to every history of a verdict input.
func edit(all *verdict.Input, change func(history.History) history.History) {
	e := &all.Calibration
	for _, h := range []*history.History{
		&e.Start, &e.Restart, &e.Baseline, &e.Later, &e.Renumbered, &e.Two, &e.Refusal,
	} {
		*h = change(*h)
	}
	all.Runs = maps.Clone(all.Runs)
	for key, run := range all.Runs {
		run.History = change(run.History)
		all.Runs[key] = run
	}
}

// trimmed removes polls, files, program output, and responses other than those to clients. Files and output would also
// reveal the recording machine. With withReads, only repeated empty polls are removed from the reads.
func trimmed(h history.History, withReads bool) history.History {
	h.Workers = slices.Clone(h.Workers)
	last := map[history.WorkerID]history.Command{}
	h.Effects = items.Filter(h.Effects, func(e history.Effect) bool { return e.Kind != history.FileEffect })
	for i := range h.Workers {
		h.Workers[i].Command, h.Workers[i].LastLines, h.Workers[i].Output = nil, nil, nil
		h.Workers[i].OutputAfter = nil
	}
	requests := h.Where(func(op *history.Operation) bool { return op.Sending > 0 })
	return h.Where(func(op *history.Operation) bool {
		isHeld := slices.ContainsFunc(h.Steps, func(s history.Step) bool {
			return s.Event != 0 && (s.Event == op.Reply.Sequence || s.Event == op.Request.Sequence)
		})
		isNew := withReads &&
			(op.Object != "" && last[op.WorkerID] != op.Command || (op.Object != "" || op.Verb == "select") && !op.Reply.Idle)
		if op.Object != "" {
			last[op.WorkerID] = op.Command
		}
		return op.Kind != history.Query || op.Fault != "" || isHeld || isNew || op.MayChange() && !op.Reply.Idle ||
			requests.Any(
				func(request *history.Operation) bool {
					return len(request.Names) == 0 && history.IsServing(op, request)
				},
			)
	}).Edit(func(op *history.Operation) {
		if op.Reply.Detail, op.Request.Detail = "", ""; op.Sending == 0 {
			op.Reply.Text = ""
		}
		if op.Kind != history.Query {
			op.Request.Text = ""
		}
	})
}
