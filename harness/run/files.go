package run

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"lostreply/harness/check"
	"lostreply/harness/history"
	"lostreply/harness/sandbox"
	"lostreply/harness/scenario"
)

// setupKey identifies the run of a database's setup programs.
type setupKey struct{ system, database, variant, start string }

func (shared *Shared) setupKey(s *scenario.Scenario, database string) setupKey {
	return setupKey{s.System.File, database, shared.VariantOf(s), s.ClockOf().Start.UTC().String()}
}

// filesOfSetup returns what the setup programs of a database have written.
func (shared *Shared) filesOfSetup(key setupKey) []sandbox.Layer {
	stored, _ := shared.setupFiles.Load(key)
	layers, _ := stored.([]sandbox.Layer)
	return layers
}

// Files are the files of a run.
type Files struct {
	fx        *Fixture
	scratch   string // the folder for ${scratch}
	ofSetup   []sandbox.Layer
	unchanged []string // those that checks have read as they are on the machine
}

// open makes the folder for ${scratch}, and the run's sandbox. What the setup programs wrote is in the sandbox.
func (f *Files) open(ctx context.Context) (err error) {
	fx := f.fx
	if f.scratch, err = os.MkdirTemp("", "lostreply-scratch-"); err != nil {
		return fmt.Errorf("make the scenario's scratch folder: %w", err)
	}
	if err := fx.shared.keeper.WatchDirectory(f.scratch); err != nil {
		return err
	}
	for _, database := range fx.system.Databases.Names() {
		f.ofSetup = append(f.ofSetup, fx.shared.filesOfSetup(fx.shared.setupKey(fx.scenario, database))...)
	}
	fx.sandbox, err = fx.shared.openSandbox(ctx, fx.system, f.ofSetup)
	fx.Stores.files = fx.sandbox
	return err
}

func (f *Files) close() error {
	fx := f.fx
	if f.scratch == "" {
		return nil
	}
	return errors.Join(fx.sandbox.Close(), os.RemoveAll(f.scratch), fx.shared.keeper.ForgetDirectory(f.scratch))
}

// filesPlace is the history.Effect.Place of files. No store or service can have this name.
const filesPlace = "/"

// effects returns how the files at the end of the run differ from those at its start.
func (f *Files) effects() (effects []history.Effect) {
	fx := f.fx
	if !fx.shared.options.Effects {
		return nil
	}
	changes, err := fx.sandbox.Changes()
	if fx.sandbox == nil {
		err = errors.New("without a sandbox, changes of files are not recorded")
	}
	if err != nil {
		fx.Stores.Incomplete[filesPlace] = err.Error()
	}
	ofStores := f.ofStores()
	for _, change := range changes {
		if slices.Contains(ofStores, change.Path) { // their effects are rows
			continue
		}
		effect := history.Effect{Place: filesPlace, Kind: history.FileEffect, Transaction: 1,
			Object: strings.Replace(change.Path, f.scratch, "${scratch}", 1)}
		effect.Before, _ = history.Plain(change.Before) // texts are always valid JSON
		effect.After, _ = history.Plain(change.After)
		effects = append(effects, effect)
	}
	return effects
}

// Read reads a file as the run's programs see it. The table has one column, and a row for each line. A relative name is
// looked up in ${scratch}, in the system's folder, and in those of its programs. If there is no such file, the error
// wraps fs.ErrNotExist.
//
// Without a sandbox, a file outside of ${scratch} is Inconclusive: an earlier run may have left it.
func (f *Files) Read(name string) (check.Table, error) {
	fx, table := f.fx, check.Table{Columns: []string{"line"}}
	path := filepath.Join(f.scratch, name)
	if _, err := fx.sandbox.Stat(path); err != nil || !filepath.IsLocal(name) {
		if path, err = findFile(fx, name); err != nil {
			return table, err
		}
		if fx.sandbox == nil && (!filepath.IsLocal(name) || exists(path)) {
			return table, Inconclusive{Reason: fmt.Sprintf("without a sandbox, an earlier run may have left %s: "+
				"have the worker write it to ${scratch}/%s", name, filepath.Base(name))}
		}
	}
	info, err := fx.sandbox.Stat(path)
	if err != nil {
		return table, err
	}
	if !info.Mode().IsRegular() { // reading a pipe or a device may never end
		return table, Inconclusive{Reason: filepath.Base(path) + " is not a regular file"}
	}
	if real, err := os.Stat(path); fx.sandbox != nil && err == nil && real.ModTime().Equal(info.ModTime()) {
		f.unchanged = append(f.unchanged, name)
	}
	file, err := fx.sandbox.Open(path)
	if err != nil {
		return table, err
	}
	defer file.Close()
	content, err := io.ReadAll(file)
	for line := range strings.Lines(string(content)) {
		table.Rows = append(table.Rows, []any{strings.TrimSuffix(line, "\n")})
	}
	return table, err
}

// findFile returns the first path at which a file is: in the system's folder, or in that of a program.
func findFile(fx *Fixture, name string) (string, error) {
	first, err := filepath.Abs(fx.system.Path(name))
	if _, statErr := fx.sandbox.Stat(first); err != nil || statErr == nil || filepath.IsAbs(name) {
		return first, err
	}
	for _, program := range fx.system.Programs.Entries {
		path, err := filepath.Abs(filepath.Join(fx.system.Path(program.Value.Folder.Value), name))
		if _, statErr := fx.sandbox.Stat(path); err == nil && statErr == nil {
			return path, nil
		}
	}
	return first, nil
}

func exists(path string) bool {
	_, err := os.Lstat(path)
	return !errors.Is(err, fs.ErrNotExist)
}

// WhyFull returns an error if the run's layer or a temporary disk is full. Nothing that the workers did is their fault
// then. With askWorkers, it also counts if one has printed that a disk was full.
func (f *Files) WhyFull(askWorkers bool) error {
	fx := f.fx
	var printed strings.Builder
	for _, worker := range append(fx.Workers(), fx.sidecars...) {
		if askWorkers {
			for _, line := range worker.Lines() {
				printed.WriteString(line.Text + "\n")
			}
		}
	}
	return whyFull(fx.sandbox, printed.String())
}

// noSpace matches the error ENOSPC, as the C library, Go and Node.js print it.
var noSpace = regexp.MustCompile(`[Nn]o space left on device`)

// whyFull looks at the disks, and at what a program has printed. A program may have removed the file that did not fit.
func whyFull(box *sandbox.Sandbox, printed string) error {
	if err := box.Full(); err != nil || !noSpace.MatchString(printed) {
		return err
	}
	return box.LayerFull()
}
