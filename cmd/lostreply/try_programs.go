package main

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"lostreply/harness/input"
	"lostreply/harness/try"
)

// programs returns the programs to try. An argument can be a command, a script in package.json, or a Procfile
// (https://devcenter.heroku.com/articles/procfile). A Procfile's release command is the setup, unless --setup is given.
// --compose adds services of a Compose file.
func (c *tryCommand) programs() ([]try.Program, error) {
	if err := input.Check("package.json"); err != nil {
		return nil, err
	}
	var all []try.Program
	for _, arg := range c.Commands {
		if filepath.Base(arg) != "Procfile" {
			all = append(all, try.Program{Name: programName(arg), Command: expandNPMScript(arg)})
			continue
		}
		processes, err := readProcfile(arg)
		if err != nil {
			return nil, err
		}
		for _, process := range processes {
			if process.Name == "release" {
				c.Setup = cmp.Or(c.Setup, process.Command)
			} else {
				all = append(all, process)
			}
		}
	}
	for _, arg := range c.Compose {
		_, service, _ := strings.Cut(arg, ":")
		all = append(all, try.Program{Name: identifier(service), Compose: arg})
	}
	if len(all) == 0 {
		return nil, errors.New("give the command that starts your worker, such as: " + commandName() +
			" try 'npm run worker'" + commandHint())
	}
	// Several arguments without a space may be one command whose quotes were forgotten: try node worker.js.
	if len(c.Commands) > 1 && !strings.Contains(strings.Join(c.Commands, ""), " ") {
		if _, err := exec.LookPath(c.Commands[1]); err != nil && npmScripts()[c.Commands[1]] == "" {
			return nil, fmt.Errorf("%s is not a command: put the whole command in quotes, such as %s try '%s'",
				c.Commands[1], commandName(), strings.Join(c.Commands, " "))
		}
	}
	if len(all) == 1 && len(c.Compose) == 0 {
		all[0].Name = "worker"
	}
	taken := map[string]int{}
	for i, program := range all {
		if taken[program.Name]++; taken[program.Name] > 1 {
			all[i].Name = fmt.Sprintf("%s_%d", program.Name, taken[program.Name])
		}
	}
	return all, nil
}

// launcherWord matches words that do not say what a command does, such as "npm run".
var launcherWord = regexp.MustCompile(`^(npm|pnpm|yarn|npx|run|exec|node|bun|deno|tsx|python3?|ruby|bundle|go|sh|` +
	`bash|uv|poetry|env|manage\.py|-\S*|\S+=\S*)$`)

// programName makes a name for a program from its command.
func programName(command string) string {
	for _, word := range strings.Fields(command) {
		base := filepath.Base(word)
		name := identifier(strings.TrimSuffix(base, filepath.Ext(base)))
		if !launcherWord.MatchString(word) && name != "" {
			return name
		}
	}
	return "worker"
}

var notIdentifier = regexp.MustCompile(`[^a-z0-9]+`)

// identifier makes a YAML key: "send:mail" becomes "send_mail".
func identifier(text string) string {
	return strings.Trim(notIdentifier.ReplaceAllString(strings.ToLower(text), "_"), "_")
}

// npmScripts returns the scripts in package.json, if there is one.
func npmScripts() map[string]string {
	var manifest struct{ Scripts map[string]string }
	text, err := input.ReadFile("package.json")
	if err != nil || json.Unmarshal(text, &manifest) != nil {
		return nil
	}
	return manifest.Scripts
}

// expandNPMScript turns the name of a script in package.json into the command that runs it. Other commands stay.
func expandNPMScript(command string) string {
	if _, ok := npmScripts()[command]; ok {
		return "npm run " + command
	}
	return command
}

// commandHint lists the scripts and the Procfile that the user could mean.
func commandHint() string {
	var words []string
	if _, err := os.Stat("Procfile"); err == nil {
		words = append(words, "Procfile")
	}
	words = append(words, slices.Sorted(maps.Keys(npmScripts()))...)
	if len(words) == 0 {
		return ""
	}
	return "\nThis folder has: " + strings.Join(words, ", ")
}

var procfileLine = regexp.MustCompile(`^([A-Za-z0-9_-]+):\s*(.+?)\s*$`)

func readProcfile(file string) ([]try.Program, error) {
	text, err := input.ReadFile(file)
	if err != nil {
		return nil, err
	}
	var programs []try.Program
	for line := range strings.Lines(string(text)) {
		if match := procfileLine.FindStringSubmatch(line); match != nil {
			programs = append(programs, try.Program{Name: identifier(match[1]), Command: match[2]})
		}
	}
	return programs, nil
}
