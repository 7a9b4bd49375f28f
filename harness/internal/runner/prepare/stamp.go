package prepare

import (
	"cmp"
	"context"
	"crypto/sha256"
	"debug/elf"
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"

	"lostreply/harness/realtime"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// Stamp is a fingerprint of a project's files, images and environment, and of lostreply's binary. It can be serialized
// as JSON. The zero value matches no project.
type Stamp struct {
	files
	Checksum string // of all but the files
}

// files contains the data that changedFile needs to detect a change to the project's files.
type files struct {
	Began    time.Time         // in real time
	Listings map[string]string // see ownPaths.listings
	// Contents has the hashes of files and directories that count as unchanged even if they were written: see ownPaths.contents.
	Contents map[string]string `json:",omitempty"`
}

func (shared *Shared) filesNow(system *scenario.System) files {
	return files{Began: realtime.Now(), Listings: shared.ownPathsOf(system).listings()}
}

// StampOf returns the current fingerprint of the system's project.
func (shared *Shared) StampOf(ctx context.Context, system *scenario.System) Stamp {
	in := shared.inputsOf(ctx, system)
	shared.remember(in.checksum(), in)
	stamp := Stamp{shared.filesNow(system), in.checksum()}
	stamp.Contents = shared.ownPathsOf(system).contents()
	return stamp
}

// WhatChanged names what has changed since stamp was taken, such as "the file app/tasks.py", "the variable DEBUG" or
// "lostreply itself". It returns "" if nothing has. It does not compare system.yaml and the scenarios next to it. It
// stats every file, which takes about a second per 100,000.
func (shared *Shared) WhatChanged(ctx context.Context, stamp Stamp, system *scenario.System) string {
	if in := shared.inputsOf(ctx, system); in.checksum() != stamp.Checksum {
		return cmp.Or(shared.changedInput(stamp.Checksum, in), "a variable, an image or lostreply itself")
	}
	return shared.changedFile(system, stamp.files)
}

// inputs holds what a result depends on, apart from the project's files. A key is a description, such as "the variable
// DEBUG". The values may be secrets.
type inputs map[string]string

func (shared *Shared) inputsOf(ctx context.Context, system *scenario.System) inputs {
	in := inputs{}
	for _, name := range yaml.Names(system.Programs) {
		shared.addContainer(ctx, in, system, name)
	}
	in.addEnvironment()
	return in
}

// addContainer adds a program's image and container settings, if it has any.
func (shared *Shared) addContainer(ctx context.Context, in inputs, system *scenario.System, program string) {
	if c, _ := shared.containerOf(ctx, system, program); c != nil { // running it reports an error
		in["the container of "+program] = fmt.Sprintln(c.root.Image, c.root.Mounts, c.user, c.command, c.env)
	}
}

// ofTerminal matches the variables with which a terminal, a login session or a shell describes itself.
// An application's variable must not match, such as TERM_DAYS.
var ofTerminal = regexp.MustCompile(`^(_|OLDPWD|SHLVL|SHELL|PS[0-4]|PROMPT_COMMAND|HIST(FILE|SIZE|FILESIZE|CONTROL)|LINES|COLUMNS|` +
	`TERM(CAP|INFO|_PROGRAM|_PROGRAM_VERSION|_SESSION_ID)?|COLORTERM|COLORFGBG|LS_COLORS|DISPLAY|WAYLAND_DISPLAY|WINDOWID|STY|` +
	`TMUX(_PANE)?|ZELLIJ|GPG_TTY|VTE_VERSION|WT_(SESSION|PROFILE_ID)|WSL_INTEROP|DBUS_SESSION_BUS_ADDRESS|` +
	`SSH_(TTY|CLIENT|CONNECTION|AUTH_SOCK|AGENT_PID)|XDG_(SESSION_\w+|VTNR|SEAT)|` +
	`(ZELLIJ|ITERM|KITTY|WEZTERM|ALACRITTY|GHOSTTY|KONSOLE|GNOME_TERMINAL|VSCODE|STARSHIP|ATUIN)_\w+)$`)

// addEnvironment adds lostreply's build ID and environment variables.
func (in inputs) addEnvironment() {
	in["lostreply itself"] = ownBuild()
	for _, variable := range os.Environ() {
		name, value, _ := strings.Cut(variable, "=")
		if !ofTerminal.MatchString(name) && name != scenario.TodayVariable { // the start date is an input of its own
			in["the variable "+name] = value
		}
	}
}

func (in inputs) checksum() string { return hashOf(map[string]string(in)) }

func hashOf(values ...any) string {
	sum := sha256.Sum256(fmt.Appendf(nil, "%q", values))
	return fmt.Sprintf("%x", sum[:12])
}

// digests returns 16 bits for each input: enough to name the one that differs, and too few to identify a secret. Only
// the checksum decides whether something has changed.
func (in inputs) digests() map[string]string {
	digests := map[string]string{}
	for name, value := range in {
		digests[name] = hashOf(name, value)[:4]
	}
	return digests
}

// remember saves the digests of the inputs under a key, for changedInput. They stay in the private cache, because a
// Stamp may be published. If that fails, a later message is only less specific.
func (shared *Shared) remember(key string, in inputs) {
	text, _ := json.Marshal(in.digests())
	if path := shared.digestsFile(key); os.MkdirAll(filepath.Dir(path), 0o700) == nil {
		_ = os.WriteFile(path, text, 0o600)
	}
}

func (shared *Shared) digestsFile(key string) string {
	return filepath.Join(shared.cache, "inputs", hashOf(key))
}

// changedInput names the first input that differs from those remembered under a key. It returns "" if it knows of none.
func (shared *Shared) changedInput(key string, in inputs) string {
	var then map[string]string
	if text, err := os.ReadFile(shared.digestsFile(key)); err != nil || json.Unmarshal(text, &then) != nil {
		return ""
	}
	now := in.digests()
	names := slices.AppendSeq(slices.Collect(maps.Keys(then)), maps.Keys(now))
	slices.Sort(names)
	for _, name := range names {
		if then[name] != now[name] {
			return name
		}
	}
	return ""
}

// ownBuild returns the build ID of this binary. The modification time won't do: run.sh calls `go build` each time,
// which touches the file.
var ownBuild = sync.OnceValue(func() string {
	if binary, err := elf.Open("/proc/self/exe"); err == nil {
		defer binary.Close()
		if note := binary.Section(".note.go.buildid"); note != nil {
			if id, err := note.Data(); err == nil {
				return string(id)
			}
		}
	}
	return realtime.Now().String() // so nothing is taken from a cache
})
