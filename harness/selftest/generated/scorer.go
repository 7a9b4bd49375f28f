package generated

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"reflect"
	"slices"

	"github.com/gofrs/flock"
)

// Options configures a Scorer.
type Options struct {
	// Out is the directory for the binaries, with one subdirectory per program.
	Out string
	// Lostreply is the binary to score. If it is empty, one is built from the working directory's module.
	Lostreply string
	// Fresh discards the saved results. Otherwise they are reused.
	Fresh bool
	// Quick runs the searches with --quick.
	Quick bool
}

// Scorer runs the searches of generated programs and scores the results. It is safe for concurrent use with different
// seeds.
type Scorer struct {
	options Options
	lock    *flock.Flock
	// Checksums of the scorer's private copies of the binaries.
	lostreplySum, shopSum string
}

// saved is the content of result.json in a program's directory.
type saved struct {
	Score
	// Tests has the text of system.yaml and the scenarios, by file name.
	Tests           map[string]string
	Lostreply, Shop string // checksums
	IsQuick         bool
}

// Open locks the output directory and builds the binaries. It fails if a program's saved result is incompatible with
// options.
func Open(ctx context.Context, options Options, programs []Program) (_ *Scorer, err error) {
	if options.Out, err = filepath.Abs(options.Out); err != nil {
		return nil, err
	}
	s := &Scorer{options: options, lock: flock.New(filepath.Join(options.Out, "lock"))}
	if err := os.MkdirAll(s.path("new"), 0o755); err != nil {
		return nil, fmt.Errorf("%w: name another folder with --out", err)
	}
	if isMine, err := s.lock.TryLock(); err != nil {
		return nil, err
	} else if !isMine {
		return nil, fmt.Errorf("another scoring uses %s: wait for it, or name another folder with --out", options.Out)
	}
	if err := errors.Join(s.install(ctx, programs), os.RemoveAll(s.path("new"))); err != nil {
		return nil, errors.Join(err, s.Close())
	}
	return s, nil
}

// Close releases the lock on the output directory.
func (s *Scorer) Close() error { return s.lock.Unlock() }

func (s *Scorer) path(parts ...string) string {
	return filepath.Join(s.options.Out, filepath.Join(parts...))
}

// install puts private copies of the binaries into the output directory. If the saved results are incompatible with
// them, it fails and keeps the old copies.
func (s *Scorer) install(ctx context.Context, programs []Program) (err error) {
	lostreply, shop := s.path("new", "lostreply"), s.path("new", "shop")
	if s.options.Lostreply == "" {
		err = build(ctx, "lostreply/cmd/lostreply", lostreply)
	} else if err = copyBinary(s.options.Lostreply, lostreply); err != nil {
		err = fmt.Errorf("--lostreply: %w. Leave the flag out to build one", err)
	}
	if err != nil {
		return err
	}
	if err := build(ctx, "lostreply/harness/selftest/generated/shop", shop); err != nil {
		return err
	}
	if s.lostreplySum, err = checksum(lostreply); err != nil {
		return err
	}
	if s.shopSum, err = checksum(shop); err != nil {
		return err
	}
	for _, p := range programs {
		if err := s.checkSaved(p); err != nil {
			return err
		}
	}
	return errors.Join(os.Rename(lostreply, s.path("lostreply")), os.Rename(shop, s.path("shop")))
}

func build(ctx context.Context, pkg, binary string) error {
	// Without VCS stamping, a binary's checksum changes only when its code does.
	command := exec.CommandContext(ctx, "go", "build", "-buildvcs=false", "-ldflags=-w", "-o", binary, pkg)
	if output, err := command.CombinedOutput(); err != nil {
		return fmt.Errorf("build %s, which works only inside lostreply's clone: %w\n%s", pkg, err, output)
	}
	return nil
}

func copyBinary(from, to string) error {
	content, err := os.ReadFile(from)
	if err != nil {
		return err
	}
	return os.WriteFile(to, content, 0o755)
}

func checksum(file string) (string, error) {
	content, err := os.ReadFile(file)
	return fmt.Sprintf("%x", sha256.Sum256(content)), err
}

// checkSaved rejects a saved result from a different lostreply binary, program or scenario. Results from an older shop
// binary are accepted, so that fixing one design requires rerunning only its seeds: see [Scorer.HasOlderShop].
func (s *Scorer) checkSaved(p Program) error {
	tests, err := p.tests()
	if err != nil {
		return err
	}
	old, exists, err := s.read(p)
	dir := s.path(p.Name())
	switch {
	case s.options.Fresh: // remove now, so that an interruption leaves no mix of old and new results
		return os.RemoveAll(dir)
	case err != nil:
		return fmt.Errorf("%w: score it anew with --fresh", err)
	case !exists:
		return nil
	case !slices.Equal(old.Program.Surroundings, p.Surroundings):
		return fmt.Errorf("%s has other surroundings: name another folder with --out, or add --fresh", dir)
	case !reflect.DeepEqual(old.Program, p) || !maps.Equal(old.Tests, tests):
		return fmt.Errorf("seed %d now has another program or scenario than that in %s: add --fresh", p.Seed, dir)
	case old.IsQuick != s.options.Quick:
		return fmt.Errorf("quick and complete searches would be mixed in %s: name another folder with --out", s.options.Out)
	case old.Lostreply != s.lostreplySum:
		return fmt.Errorf("%s was scored with another lostreply. To go on with the last one, add --lostreply %s. "+
			"To start over, add --fresh", dir, s.path("lostreply"))
	}
	return nil
}

const resultFile = "result.json"

func (s *Scorer) read(p Program) (old saved, exists bool, _ error) {
	file := s.path(p.Name(), resultFile)
	text, err := os.ReadFile(file)
	if errors.Is(err, fs.ErrNotExist) {
		return old, false, nil
	}
	if err == nil {
		err = json.Unmarshal(text, &old)
	}
	if err != nil {
		return old, false, fmt.Errorf("read %s: %w", file, err)
	}
	return old, true, nil
}

// HasOlderShop reports whether a program's saved runs are from before the last change of the shop's code.
func (s *Scorer) HasOlderShop(p Program) bool {
	old, exists, _ := s.read(p) // Score reports a damaged file
	return exists && old.Shop != s.shopSum
}

// Score runs a program's searches and saves the result, or returns the saved one. A wrong or missing verdict is
// reported in the score. It fails if ctx is cancelled, a file can't be written, or lostreply leaves no report.
func (s *Scorer) Score(ctx context.Context, p Program) (Score, error) {
	if err := ctx.Err(); err != nil { // before its directory is written
		return Score{}, err
	}
	old, exists, err := s.read(p)
	if err != nil || exists {
		return old.Score, err
	}
	dir := s.path(p.Name())
	result := saved{Score: Score{Program: p}, Lostreply: s.lostreplySum, Shop: s.shopSum, IsQuick: s.options.Quick}
	if result.Tests, err = p.tests(); err != nil {
		return Score{}, err
	}
	if err := p.write(dir, s.path("shop")); err != nil {
		return Score{}, err
	}
	if result.Result, err = runSearches(ctx, s.path("lostreply"), dir, s.options.Quick); err != nil {
		return Score{}, err
	}
	return result.Score, result.write(filepath.Join(dir, resultFile))
}

// write replaces file atomically.
func (s saved) write(file string) error {
	text, err := json.MarshalIndent(s, "", "  ")
	if err != nil {
		return err
	}
	if err := os.WriteFile(file+".new", text, 0o644); err != nil {
		return err
	}
	return os.Rename(file+".new", file)
}
