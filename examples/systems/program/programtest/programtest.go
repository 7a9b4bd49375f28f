// Package programtest lets tests run a command as a real process.
package programtest

import (
	"bytes"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// binary is the path of the program that Main built.
var binary string

// Main builds the command of the working directory and runs its tests.
func Main(m *testing.M) {
	directory, err := os.MkdirTemp("", "program")
	if err != nil {
		panic(err)
	}
	binary = filepath.Join(directory, "program")
	code := 1
	if output, err := exec.Command("go", "build", "-ldflags=-w", "-o", binary, ".").CombinedOutput(); err != nil {
		fmt.Fprintf(os.Stderr, "build the command: %v\n%s", err, output)
	} else {
		code = m.Run()
	}
	os.RemoveAll(directory)
	os.Exit(code)
}

// Command prepares the program to run with only the given environment.
func Command(t *testing.T, environment []string, arguments ...string) *exec.Cmd {
	program := exec.CommandContext(t.Context(), binary, arguments...)
	program.Env = environment
	return program
}

// Run runs the program to its end and returns its exit code and outputs.
func Run(
	t *testing.T, environment []string, input string, arguments ...string,
) (code int, output, errors string) {
	t.Helper()
	program := Command(t, environment, arguments...)
	var printed, complaints bytes.Buffer
	program.Stdin, program.Stdout, program.Stderr = strings.NewReader(input), &printed, &complaints
	if err := program.Run(); err != nil && program.ProcessState == nil {
		t.Fatal(err)
	}
	return program.ProcessState.ExitCode(), printed.String(), complaints.String()
}
