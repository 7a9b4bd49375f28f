package prepare

import (
	"errors"
	"os"
	"sync"

	"lostreply/harness/internal/sandbox/process"
	"lostreply/harness/internal/sandbox/snapshot"
)

// Starts lets the runs of a search share the starts of their programs. Besides the images, it has the values that would
// otherwise differ between runs, since an image fits only a process with the same arguments and variables.
type Starts struct {
	images  *snapshot.Images
	scratch string // stays empty, as each run writes to its own layer
	ports   sync.Map
	keeper  *process.Keeper
}

// SharedStarts says what a run does with some Starts. The zero value starts all programs cold.
type SharedStarts struct {
	*Starts
	// Records is true for the one run that makes the images.
	Records bool
}

// NewStarts returns Starts without images. The caller must close them.
func (shared *Shared) NewStarts() (_ *Starts, err error) {
	s := &Starts{keeper: shared.keeper}
	if s.images, err = snapshot.NewImages(); err != nil {
		return nil, err
	}
	if s.scratch, err = makeScratch(s.keeper); err != nil {
		return nil, errors.Join(err, s.images.Close())
	}
	return s, nil
}

// Close frees the images. It does nothing for nil.
func (s *Starts) Close() error {
	if s == nil {
		return nil
	}
	return errors.Join(s.images.Close(), removeScratch(s.keeper, s.scratch))
}

func (s SharedStarts) use() snapshot.Use {
	if s.Starts == nil {
		return snapshot.Use{}
	}
	return snapshot.Use{Images: s.images, Records: s.Records}
}

// port is freePort, with the same result for each first start of a worker. s may be nil.
func (s *Starts) port(worker, name string) (string, error) {
	port, err := freePort()
	if s == nil || err != nil {
		return port, err
	}
	first, _ := s.ports.LoadOrStore([2]string{worker, name}, port)
	return first.(string), nil
}

func makeScratch(keeper *process.Keeper) (string, error) {
	folder, err := os.MkdirTemp("", "lostreply-scratch-")
	if err != nil {
		return "", err
	}
	if err := keeper.WatchDirectory(folder); err != nil {
		return "", errors.Join(err, os.Remove(folder))
	}
	return folder, nil
}

func removeScratch(keeper *process.Keeper, folder string) error {
	return errors.Join(os.RemoveAll(folder), keeper.ForgetDirectory(folder))
}
