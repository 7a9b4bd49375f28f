package docs

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"lostreply/harness/internal/faultkind"
	"lostreply/harness/internal/search/plan"
	"lostreply/harness/internal/testinput"
)

// binary is the path of lostreply, built once for all tests.
var binary string

func TestMain(m *testing.M) {
	folder, err := os.MkdirTemp("", "lostreply-docs-")
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
	binary = filepath.Join(folder, "lostreply")
	status := m.Run()
	_ = os.RemoveAll(folder) // best effort
	os.Exit(status)
}

var build sync.Once

// command builds lostreply and returns its path.
func command(t *testing.T) string {
	t.Helper()
	build.Do(func() {
		toolchain := exec.Command("go", "build", "-ldflags=-w", "-o", binary, "./cmd/lostreply")
		toolchain.Dir = moduleRoot(t)
		if out, err := toolchain.CombinedOutput(); err != nil {
			t.Fatalf("build the harness: %v\n%s", err, out)
		}
		if err := testinput.TrackBuild("lostreply/cmd/lostreply"); err != nil {
			t.Fatal(err)
		}
	})
	return binary
}

// track tells Go's test cache which directories of the repository a test's child processes read.
func track(t *testing.T, folders ...string) {
	t.Helper()
	for _, each := range folders {
		if err := testinput.Track(filepath.Join(moduleRoot(t), each)); err != nil {
			t.Fatal(err)
		}
	}
}

var longFlag = regexp.MustCompile(`(?m)^\s+(?:-\w, +)?--([a-z-]+)`)

// flagsOf returns the flags in a subcommand's help.
func flagsOf(t *testing.T, word string) []string {
	t.Helper()
	out, err := exec.Command(command(t), word, "--help").Output()
	if err != nil {
		t.Fatalf("lostreply %s --help: %v", word, err)
	}
	flags := []string{}
	for _, match := range longFlag.FindAllStringSubmatch(string(out), -1) {
		if match[1] != "help" && match[1] != "version" {
			flags = append(flags, match[1])
		}
	}
	return flags
}

var helpCommand = regexp.MustCompile(`(?m)^  ([a-z]+)(?: [[<].*)?$`)

// commandsOf returns the subcommands in the help.
func commandsOf(t *testing.T) []string {
	t.Helper()
	out, err := exec.Command(command(t), "--help").Output()
	if err != nil {
		t.Fatalf("lostreply --help: %v", err)
	}
	_, list, found := strings.Cut(string(out), "Flags:\n")
	if !found {
		t.Fatalf("the help lists no commands:\n%s", out)
	}
	var words []string
	for _, match := range helpCommand.FindAllStringSubmatch(list, -1) {
		words = append(words, match[1])
	}
	return words
}

var commandRow = regexp.MustCompile("(?m)^\\| `([a-z]+)(?: [^`]*)?` \\|")

func TestTableOfFaults(t *testing.T) {
	families, named := "| family | kind | what happens |\n|---|---|---|\n", "| kind | what happens |\n|---|---|\n"
	previous := ""
	for _, kind := range faultkind.Table {
		row := fmt.Sprintf("| `%s` | %s |\n", kind.Name, kind.Summary)
		switch kind.Family {
		case "":
			named += row
		case previous:
			families += "| " + row
		default:
			families += "| `" + kind.Family + "` " + row
		}
		previous = kind.Family
	}
	page := withTable(read(t, "docs/reference/FAULTS.md"), "families", families)
	page = withTable(page, "named", named)
	generated(t, "docs/reference/FAULTS.md", []byte(withTable(page, "faults", tableOfFaults())))
}

// withTable replaces the generated part of a page that has a name.
func withTable(page, name, table string) string {
	begin, end := "<!-- "+name+" -->\n", "<!-- end -->\n"
	before, rest, _ := strings.Cut(page, begin)
	_, after, _ := strings.Cut(rest, end)
	return before + begin + "\n" + table + "\n" + end + after
}

func tableOfFaults() string {
	table := "| kind | quick | at | fault | typical bug | row |\n|---|---|---|---|---|---|\n"
	byKind := func(a, b plan.Fault) int {
		return slices.Index(faultkind.Table, faultkind.Of(a.Kind)) - slices.Index(faultkind.Table, faultkind.Of(b.Kind))
	}
	for _, f := range slices.SortedStableFunc(slices.Values(plan.Faults), byKind) {
		quick := "no"
		if f.QuickAt&f.At == f.At {
			quick = "yes"
		} else if f.IsQuickInJob {
			quick = "in a background job"
		} else if f.QuickAt&f.At != 0 {
			quick = "not at a " + (f.At &^ f.QuickAt).String()
		}
		table += fmt.Sprintf("| `%s` | %s | %s | %s | %s | `%s` |\n", f.Kind, quick, f.At, f.Description, f.TypicalBug, f.FaultID)
	}
	return table
}

var commonFlag = regexp.MustCompile(`(?m)^ +(-h, --help|--version) .*\n+`)

func TestFlags(t *testing.T) {
	page := "# Flags\n\nThis page is generated from `lostreply COMMAND --help`. [COMMANDS.md](COMMANDS.md) has the overview.\n"
	for _, word := range commandsOf(t) {
		help := exec.Command(command(t), word, "--help")
		help.Env = []string{"LOSTREPLY_COMMAND=lostreply", "COLUMNS=120"}
		out, err := help.Output()
		if err != nil {
			t.Fatalf("lostreply %s --help: %v", word, err)
		}
		if text := commonFlag.ReplaceAllString(string(out), ""); longFlag.MatchString(text) {
			page += fmt.Sprintf("\n## %s\n\n```\n%s```\n", word, text)
		}
	}
	generated(t, "docs/reference/FLAGS.md", []byte(page))
}

// Every subcommand needs a row.
func TestCommandsTable(t *testing.T) {
	table, _, _ := strings.Cut(read(t, "docs/reference/COMMANDS.md"), "\n## ")
	var listed []string
	for _, row := range commandRow.FindAllStringSubmatch(table, -1) {
		listed = append(listed, row[1])
	}
	if words := commandsOf(t); !slices.Equal(listed, words) {
		t.Errorf("docs/reference/COMMANDS.md: the table has the commands %v, and the help %v", listed, words)
	}
}

// The subcommands, flags and files in shell examples must exist.
func TestCommandLines(t *testing.T) {
	root, words, flags := moduleRoot(t), commandsOf(t), map[string][]string{}
	for _, word := range words {
		flags[word] = flagsOf(t, word)
	}
	for _, page := range pages(t) {
		for _, each := range blocks(read(t, filepath.FromSlash(page))) {
			if each.info != "sh" {
				continue
			}
			for i, line := range strings.Split(strings.TrimSpace(each.text), "\n") {
				if wrong := wrongLine(root, flags, line); wrong != "" {
					t.Errorf("%s:%d: %s: %s", page, each.line+i, line, wrong)
				}
			}
		}
	}
}

// wrongLine reports an unknown subcommand, flag or file in a command line.
func wrongLine(root string, flags map[string][]string, line string) string {
	line, _, _ = strings.Cut(line, " # ")
	fields := strings.Fields(line)
	if len(fields) == 0 || fields[0] != "./run.sh" && fields[0] != "lostreply" {
		return ""
	}
	word, rest := "run", fields[1:]
	if len(rest) > 0 && flags[rest[0]] != nil {
		word, rest = rest[0], rest[1:]
	}
	for _, field := range rest {
		name, isFlag := strings.CutPrefix(field, "--")
		name, _, _ = strings.Cut(name, "=")
		if isFlag && !slices.Contains(flags[word], name) {
			return fmt.Sprintf("`%s` has no flag --%s (%s)", word, name,
				strings.Join(flags[word], ", "))
		}
		if fields[0] == "./run.sh" && strings.Contains(field, "/") { // only that runs in the clone
			if _, err := os.Stat(filepath.Join(root, field)); err != nil {
				return err.Error()
			}
		}
	}
	return ""
}

var exitConstant = regexp.MustCompile(`(?m)^\texit\w+\s+= (\d+)$`)

func TestExitStatuses(t *testing.T) {
	_, table, _ := strings.Cut(read(t, "docs/reference/COMMANDS.md"), "| Exit status | Meaning |")
	table, _, _ = strings.Cut(table, "\n\n")
	for _, status := range exitConstant.FindAllStringSubmatch(read(t, "harness/cli/exit.go"), -1) {
		if !strings.Contains(table, "\n| "+status[1]+" |") {
			t.Errorf("docs/reference/COMMANDS.md: the table of exit statuses has no row for %s", status[1])
		}
	}
}

// GitHub waits forever for a required check whose workflow a filter has skipped.
func TestWorkflowCanBeRequired(t *testing.T) {
	_, workflow, _ := strings.Cut(read(t, "docs/guides/CI.md"), "```yaml workflow\n")
	if !strings.HasPrefix(workflow, "on:\n  pull_request:\n  merge_group:\n") {
		t.Error("docs/guides/CI.md: the workflow must run for every pull request, and in a merge queue")
	}
}
