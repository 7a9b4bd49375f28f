package generated

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"syscall"

	"lostreply/harness/realtime"
)

const (
	// testsDir is lostreply's output directory. unanswered is a copy of it from before any answer.
	testsDir   = "lostreply-tests"
	unanswered = "unanswered"
	// maxRounds limits the rounds of answers, since an answer can raise a new question.
	maxRounds = 10
)

// project runs lostreply in the directory of one program.
type project struct {
	lostreply, dir string
	// log receives each command line and its output.
	log io.Writer
	try Try
}

// tryAnew runs `try` on the program, and copies the output directory for judgeAgain.
func (p *project) tryAnew(ctx context.Context, flags []string) error {
	if err := p.declareInvariants(ctx); err != nil {
		return err
	}
	if err := p.run(ctx, slices.Concat(list("try"), p.try.Program.Arguments(), flags)); err != nil {
		return err
	}
	return os.CopyFS(filepath.Join(p.dir, unanswered), os.DirFS(filepath.Join(p.dir, testsDir)))
}

// declareInvariants lets a dry run write system.yaml, and adds the program's invariants to it, if it has any.
func (p *project) declareInvariants(ctx context.Context) error {
	invariants, file := p.try.Program.invariantsText(), filepath.Join(p.dir, testsDir, "system.yaml")
	if invariants == "" {
		return nil
	}
	if output, err := p.command(ctx, append(list("try", "--dry-run"), p.try.Program.Arguments()...)).
		CombinedOutput(); err != nil {
		return fmt.Errorf("the dry run: %w\n%s", err, output)
	}
	system, err := os.ReadFile(file)
	if err != nil {
		return err
	}
	return os.WriteFile(file, append(system, invariants...), 0o644)
}

// judgeAgain discards the answers, and runs `judge` on the cached runs.
func (p *project) judgeAgain(ctx context.Context) error {
	tests, before := filepath.Join(p.dir, testsDir), filepath.Join(p.dir, unanswered)
	if _, err := os.Stat(before); err != nil {
		return errors.New("its try has left nothing to judge: score it with --fresh")
	}
	if err := errors.Join(os.RemoveAll(tests), os.CopyFS(tests, os.DirFS(before))); err != nil {
		return err
	}
	return p.run(ctx, list("judge"))
}

// answerAll answers lostreply's questions from the ground truth, until none is left or the answers change nothing.
func (p *project) answerAll(ctx context.Context) error {
	var before []Question
	for range maxRounds {
		questions := p.try.Reports[len(p.try.Reports)-1].Questions
		answers, err := p.try.Program.Answers(questions)
		if err != nil || len(questions) == 0 || reflect.DeepEqual(questions, before) {
			return err
		}
		if err := p.run(ctx, append(list("judge"), answers...)); err != nil {
			return err
		}
		before = questions
	}
	return nil
}

// run runs a lostreply command and keeps its report.
func (p *project) run(ctx context.Context, arguments []string) error {
	var output, progress bytes.Buffer
	command := p.command(ctx, append(arguments, "--json"))
	command.Stdout, command.Stderr = &output, io.MultiWriter(p.log, &progress)
	began := realtime.Now()
	err := command.Run()
	p.try.Took += realtime.Since(began)
	if command.ProcessState == nil {
		return err
	}
	report := Report{Exit: command.ProcessState.ExitCode()}
	if json.Unmarshal(output.Bytes(), &report) != nil {
		lines := strings.Split(strings.TrimSpace(progress.String()), "\n")
		return fmt.Errorf("%s exits with %d: %s", arguments[0], report.Exit, lines[len(lines)-1])
	}
	p.try.Reports = append(p.try.Reports, report)
	var readable bytes.Buffer
	err = json.Indent(&readable, output.Bytes(), "", "  ")
	fmt.Fprintf(p.log, "%sexit status %d\n\n", &readable, report.Exit)
	return err
}

func shellWords(words []string) string {
	var quoted []string
	for _, each := range words {
		if strings.ContainsAny(each, " $*[") {
			each = "'" + strings.ReplaceAll(each, "'", `'\''`) + "'"
		}
		quoted = append(quoted, each)
	}
	return strings.Join(quoted, " ")
}

// command logs a lostreply command and returns it ready to run.
func (p *project) command(ctx context.Context, arguments []string) *exec.Cmd {
	command := exec.CommandContext(ctx, p.lostreply, arguments...)
	command.Dir = p.dir
	// The directory may be inside an unrelated git repository.
	command.Env = append(command.Environ(), "GIT_CEILING_DIRECTORIES="+filepath.Dir(p.dir))
	// Ctrl-C reaches it only through the context, so that no interrupted try is taken for a finished one.
	command.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	command.Cancel = func() error { return command.Process.Signal(syscall.SIGTERM) } // so it stops its servers
	fmt.Fprintf(p.log, "$ lostreply %s\n", shellWords(arguments))
	return command
}
