package generated

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"reflect"
	"slices"

	"github.com/gofrs/flock"
)

// Options say how to score.
type Options struct {
	// Out is the folder for the binaries, and for a folder of each program.
	Out string
	// Lostreply is the binary to score. If it is empty, one is built from the working directory's module.
	Lostreply string
	// Flags are passed to `try`.
	Flags []string
	// Again judges the saved runs again, and Fresh makes new ones. Without both, a saved result counts.
	Again, Fresh bool
}

// logFile is the file in a program's folder that gets all that lostreply prints.
func (o Options) logFile() string {
	if o.Again {
		return "output-again.txt"
	}
	return "output.txt"
}

// Scorer scores programs in a folder. It is safe for concurrent use, with different seeds.
type Scorer struct {
	options Options
	lock    *flock.Flock
	// These are the checksums of its own copies of the binaries.
	lostreplySum, shopSum string
}

// saved is the file that a finished try leaves in its program's folder.
type saved struct {
	Try
	Flags           []string
	Lostreply, Shop string // checksums
}

// Open gets ready to score some programs. It fails if their saved results can't be used as the options say.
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

// Close lets another scorer use the folder.
func (s *Scorer) Close() error { return s.lock.Unlock() }

func (s *Scorer) path(parts ...string) string {
	return filepath.Join(s.options.Out, filepath.Join(parts...))
}

// install gets its own binaries, which no later build changes. The old ones stay if the saved results need them.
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
	// Without the commit in it, a binary stays the same until its code changes.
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

// checkSaved keeps the results of another lostreply, or of other flags or programs, out of a summary. Those of an
// older shop count, so that a mend of one design costs only its seeds: see [Scorer.HasOlderShop].
func (s *Scorer) checkSaved(p Program) error {
	old, exists, err := s.read(p)
	folder := s.path(p.Name())
	switch {
	case s.options.Fresh: // at once, so that an interrupted scoring leaves no old result among the new ones
		return os.RemoveAll(folder)
	case err != nil:
		return fmt.Errorf("%w: score it anew with --fresh", err)
	case !exists && s.options.Again:
		return fmt.Errorf("%s has no finished try: score it without --again first", folder)
	case !exists:
		return nil
	case !isSameCode(old.Program, p):
		return fmt.Errorf("seed %d now draws another program than that in %s: add --fresh", p.Seed, folder)
	case s.options.Again:
		return nil
	case !slices.Equal(old.Flags, s.options.Flags):
		return fmt.Errorf("%s was tried with the flags %q: give those, or add --fresh", folder, old.Flags)
	case old.Lostreply != s.lostreplySum:
		return fmt.Errorf("%s was scored with another lostreply. To go on with the last one, add --lostreply %s. "+
			"To judge its runs with this one, add --again; to make new runs, --fresh", folder, s.path("lostreply"))
	}
	return nil
}

// isSameCode reports whether two programs do the same. What their owner knows or expects may differ.
func isSameCode(a, b Program) bool {
	a.Mistakes, a.Names = b.Mistakes, b.Names
	return reflect.DeepEqual(a, b)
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

// Score returns the score of a program. Score a seed's correct program before its broken one: see [ScoreOf].
// What lostreply fails at is a score too. An error is one of the folder, or the end of the context.
func (s *Scorer) Score(ctx context.Context, p Program) (Score, error) {
	if err := ctx.Err(); err != nil { // before an old result is removed
		return Score{}, err
	}
	result, exists, err := s.read(p)
	if err == nil && (!exists || s.options.Again) {
		result, err = s.run(ctx, p, result)
	}
	if err != nil {
		return Score{}, err
	}
	result.Program = p
	var twin Try
	if correct, exists, _ := s.read(p.Correct()); p.Bug != "" && exists && correct.Lostreply == result.Lostreply {
		twin = correct.Try
	}
	return ScoreOf(result.Try, twin), nil
}

// run tries a program or judges its old runs again, answers the questions, and saves the result.
func (s *Scorer) run(ctx context.Context, p Program, old saved) (saved, error) {
	folder := s.path(p.Name())
	result := saved{Flags: s.options.Flags, Lostreply: s.lostreplySum, Shop: s.shopSum}
	if s.options.Again {
		result.Flags, result.Shop = old.Flags, old.Shop
	} else if err := p.write(folder, s.path("shop")); err != nil {
		return result, err
	}
	log, err := os.Create(filepath.Join(folder, s.options.logFile()))
	if err != nil {
		return result, err
	}
	defer log.Close()
	in := project{lostreply: s.path("lostreply"), folder: folder, log: log, try: Try{Program: p}}
	if s.options.Again {
		err = in.judgeAgain(ctx)
	} else {
		err = in.tryAnew(ctx, s.options.Flags)
	}
	if err == nil {
		err = in.answerAll(ctx)
	}
	in.try.Tests = old.Tests // they make new runs, which --again is meant to avoid
	if err == nil && p.Bug != "" && !s.options.Again {
		in.try.Tests, err = in.checkSavedTests(ctx, s.path("shop"))
	}
	if err != nil {
		in.try.Problem = err.Error()
	}
	if ctx.Err() != nil {
		return result, ctx.Err()
	}
	result.Try = in.try
	return result, result.write(filepath.Join(folder, resultFile))
}

// write leaves either the whole file or the old one.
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
