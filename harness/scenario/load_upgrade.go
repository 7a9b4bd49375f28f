package scenario

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"lostreply/harness/scenario/yaml"
	"lostreply/harness/upgrade"
)

// Upgrade rewrites files that are in an old form. It takes the same paths as Load. It returns a text for each rewritten
// file: its path, followed by lines of advice if the file now checks less. It skips files that can't be read, because
// Load reports them.
func Upgrade(paths ...string) ([]string, error) {
	loader := newLoader(nil)
	loader.upgrader = &upgrader{}
	for _, path := range paths {
		_ = loader.loadPath(filepath.Clean(path)) // Load reports the error
	}
	return loader.upgrader.files, errors.Join(loader.upgrader.errs...)
}

// upgradeScenario rewrites a scenario file, and its system file before it.
func (l *loader) upgradeScenario(document *yaml.Document, source []byte) {
	if system := l.systemNamedIn(document); system != nil {
		l.upgrader.rewriteFile(document.File(), source, system.document)
	}
}

// systemNamedIn loads the system of a scenario that is not decoded. It returns nil if there is none.
func (l *loader) systemNamedIn(document *yaml.Document) *System {
	name := child(document.Root(), "system")
	if name == nil {
		return nil
	}
	return l.systemOf(document.File(), yaml.Text{Value: name.Value, At: document.PositionOf(name)})
}

// upgrader rewrites the files that a loader finds, and collects the results.
type upgrader struct {
	files []string // with advice; see Upgrade
	errs  []error
}

// rewriteFile rewrites a file if it is in an old form. The argument system is the root node of the system file.
func (u *upgrader) rewriteFile(path string, source []byte, system *yaml.Node) {
	rewritten, err := upgrade.Rewrite(source, system)
	if err == nil && bytes.Equal(rewritten, source) {
		return
	}
	if err == nil {
		err = writeAtomically(path, rewritten)
	}
	if err != nil {
		u.errs = append(u.errs, fmt.Errorf("rewrite %s: %w", path, err))
		return
	}
	for _, service := range upgrade.NoLongerRefused(source) {
		path += fmt.Sprintf("\n  an unlisted call to %s no longer fails the scenario: add "+
			"`check: {journal: %s, count: {requests: …}}`", service, service)
	}
	if upgrade.UsesPolls(source) {
		path += "\n  a check with `polls` used to retry while the workers ran, but now runs once: put " +
			"`wait: {worker: …, rest: true}` before it"
	}
	u.files = append(u.files, path)
}

// oldMutationsFolder is the name that mutationsFolder used to have.
const oldMutationsFolder = "defects"

// rewriteMutations rewrites the mutations of the system in a folder.
func (u *upgrader) rewriteMutations(folder string, system *yaml.Node) {
	newFolder := filepath.Join(folder, mutationsFolder)
	if err := os.Rename(filepath.Join(folder, oldMutationsFolder), newFolder); err != nil && !os.IsNotExist(err) {
		u.errs = append(u.errs, err)
	}
	files, _ := filepath.Glob(filepath.Join(newFolder, "*.yaml"))
	for _, file := range files {
		if source, err := os.ReadFile(file); err == nil {
			u.rewriteFile(file, source, system)
		}
	}
}

// reportOldFolder reports mutations in the old folder, which `variants` would skip. It returns true if it did.
func (p *problemList) reportOldFolder(systemFile string) bool {
	folder := filepath.Dir(systemFile)
	if _, err := os.Stat(filepath.Join(folder, oldMutationsFolder)); err != nil {
		return false
	}
	p.addf(yaml.StartOf(systemFile),
		"the folder `%s` is now `%s`: `lostreply lint --fix %s` renames it", oldMutationsFolder, mutationsFolder, folder)
	return true
}

// writeAtomically replaces the content of a file. If writing fails, the old content stays. The file keeps its
// permissions.
func writeAtomically(path string, content []byte) error {
	path, err := filepath.EvalSymlinks(path)
	if err != nil {
		return err
	}
	info, err := os.Stat(path)
	if err != nil {
		return err
	}
	temp, err := os.CreateTemp(filepath.Dir(path), "."+filepath.Base(path)+"-*")
	if err != nil {
		return err
	}
	defer os.Remove(temp.Name()) // does nothing after the rename
	_, err = temp.Write(content)
	if err := errors.Join(err, temp.Chmod(info.Mode().Perm()), temp.Close()); err != nil {
		return err
	}
	return os.Rename(temp.Name(), path)
}

// reportOldForm reports a file in an old form, and returns true for it. The caller then validates no more of the file.
func (p *problemList) reportOldForm(document *yaml.Document) bool {
	node, change := upgrade.Needed(document.Root())
	if node == nil {
		return false
	}
	p.addf(document.PositionOf(node),
		"%s: `lostreply lint --fix %s` rewrites the files there", change, filepath.Dir(document.File()))
	return true
}
