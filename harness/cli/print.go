package cli

import (
	"fmt"
	"os"

	"lostreply/harness/internal/plain"
)

// printf is fmt.Printf for messages, which may quote a user's title or a program's output.
func printf(format string, arguments ...any) {
	fmt.Print(plain.Text(fmt.Sprintf(format, arguments...)))
}

func printLine(line string) { printf("%s\n", line) }

func logToStderr(line string) { fmt.Fprintln(os.Stderr, plain.Text(line)) }
