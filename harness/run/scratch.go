package run

import (
	"fmt"
	"os"
	"path/filepath"
)

// scratchFolder returns the folder for ${scratch}, where the scenario's workers can write files. The first call creates
// it, and TearDown removes it.
func (fx *Fixture) scratchFolder() (string, error) {
	fx.mutex.Lock()
	defer fx.mutex.Unlock()
	if fx.scratch != "" {
		return fx.scratch, nil
	}
	folder, err := os.MkdirTemp("", "lostreply-scratch-")
	if err != nil {
		return "", fmt.Errorf("make the scenario's scratch folder: %w", err)
	}
	fx.scratch = folder
	// If lostreply is killed, TearDown does not run. Then the keeper removes the folder.
	if err := fx.shared.keeper.WatchDirectory(folder); err != nil {
		return "", fmt.Errorf("keep the scenario's scratch folder: %w", err)
	}
	return folder, nil
}

// ScratchFile returns the path of a file in the scratch folder, for a check to read. Only this run can have written a
// file there. The error is Inconclusive if the file exists only in the system's folder: an earlier run may have left
// it.
func (fx *Fixture) ScratchFile(name string) (string, error) {
	folder, err := fx.scratchFolder()
	if err != nil {
		return "", err
	}
	path := filepath.Join(folder, name)
	if _, err := os.Lstat(path); err == nil {
		return path, nil
	}
	if _, err := os.Lstat(fx.system.Path(name)); err == nil {
		return "", Inconclusive{Reason: fmt.Sprintf("%s is in the system's folder, where an earlier run may "+
			"have left it: have the worker write it to ${scratch}/%s", name, name)}
	}
	return path, nil
}

func (fx *Fixture) removeScratch() error {
	if fx.scratch == "" {
		return nil
	}
	if err := os.RemoveAll(fx.scratch); err != nil {
		return fmt.Errorf("remove the scenario's scratch folder: %w", err)
	}
	return fx.shared.keeper.ForgetDirectory(fx.scratch)
}
