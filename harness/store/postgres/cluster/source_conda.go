package cluster

import (
	"context"
	"errors"
	"fmt"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"syscall"

	"lostreply/harness/clock"
)

// condaSource installs PostgreSQL and its libraries from conda-forge.
func condaSource(options Options) source {
	conda := source{
		name: "the conda-forge package",
		key:  "conda",
		fix:  "install micromamba, or let it reach conda-forge",
	}
	final := cachedBinaries(options, conda)
	conda.find = func(ctx context.Context, dir string) (string, error) {
		options.Log("postgres: fetching PostgreSQL " + options.release() + " from conda-forge")
		root := filepath.Join(dir, "root")
		return filepath.Join(root, "bin"), condaCreate(ctx, options.release(), root, final)
	}
	return conda
}

// condaCreate installs PostgreSQL into dir, so that it works once dir is renamed to final. It calls the user's
// micromamba or mamba, which knows the user's mirror and checks the packages.
func condaCreate(ctx context.Context, release, dir, final string) error {
	client, err := exec.LookPath("micromamba")
	if err != nil {
		client, err = exec.LookPath("mamba")
	}
	if err != nil {
		return errors.New("neither micromamba nor mamba is installed")
	}
	ctx, cancel := clock.WithDeadline(ctx, fetchTimeout)
	defer cancel()
	command := exec.CommandContext(ctx, client, "create", "--yes", "--quiet", "--override-channels",
		"--channel", "conda-forge", "--prefix", dir, "--relocate-prefix", final, "postgresql="+release)
	command.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	runtime.LockOSThread() // Pdeathsig kills the client when this thread ends
	defer runtime.UnlockOSThread()
	if output, err := command.CombinedOutput(); err != nil {
		if ctx.Err() != nil {
			err = context.Cause(ctx)
		}
		return fmt.Errorf("%s create: %w: %s", client, err, strings.TrimSpace(string(output)))
	}
	return nil
}
