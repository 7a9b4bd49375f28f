package prepare

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"lostreply/harness/internal/compose"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

func TestChangedFile(t *testing.T) {
	root := t.TempDir()
	t.Chdir(root)
	t.Setenv("ROOT", root)
	t.Setenv("PYTHONPATH", root+"/inherited::../relative")
	t.Setenv("CLASSPATH", root+"/jars/*")
	t.Setenv("UPLOAD_PATH", root+"/other")
	counts := map[string]bool{
		"shop/app.py": true, "linked/retry.py": true, "mounted/retry.py": true, "api/main.py": true,
		"api/retry.py": true, "shop/tests/schema.sql": true, "job.sh": true,
		"inherited/a/b.py": true, "relative/a.py": true, "jars/a.jar": true, "declared/a.js": true, "inline/a.rb": true,
		"absolute/main.rb": true, "absolute/retry.rb": true,
		"venv/pyvenv.cfg": true, "venv/bin/python": true, "venv/lib/stripe.py": true,
		"shop/tests/seed.sql": true, "shop/tests/data/seed.yaml": true, "shop/tests/system.yaml": false,
		"shop/tests/report.html": false, "other/app.py": false, "init.log": false,
	}
	write := func(file string) time.Time { return writeFile(t, file, "x") }
	for file := range counts {
		write(file)
	}
	for link, target := range map[string]string{"shop/lib": "../linked", "linked/cycle": "../shop", "shop/x": "gone", "shop/fd": "/proc/self/fd"} {
		if err := os.Symlink(target, link); err != nil {
			t.Fatal(err)
		}
	}
	shared, system := &Shared{}, &scenario.System{File: "shop/tests/system.yaml", Folder: "shop/tests"}
	yaml.Set(&system.Programs, "worker", scenario.Program{
		Folder:   yaml.Text{Value: ".."},
		Command:  []yaml.Text{{Value: "psql -f tests/schema.sql; ls tests; sh ../job.sh; python ../api/main.py"}},
		Composed: &compose.Service{Mounts: []compose.Mount{{Bind: "mounted"}, {Volume: "data"}}},
	})
	second := scenario.Program{Folder: yaml.Text{Value: ".."}, Command: []yaml.Text{
		{Value: "RUBYLIB=$ROOT/inline ruby " + root + "/absolute/main.rb"},
		{Value: "../venv/bin/python --prefix / --spool /tmp >/dev/null; sh $ROOT/job.sh"},
	}}
	yaml.Set(&second.Env, "NODE_PATH", yaml.Text{Value: "${env.ROOT}/declared"})
	yaml.Set(&system.Programs, "second", second)
	for file, want := range counts {
		since := files{Began: write("init.log"), Listings: shared.ownPathsOf(system).listings()}
		for changed := since.Began; !changed.After(since.Began); { // file times are coarse
			changed = write(file)
		}
		if got := shared.changedFile(system, since); want && got != "the file "+file || !want && got != "" {
			t.Errorf("after a write to %s: got %q", file, got)
		}
	}
}

func writeFile(t *testing.T, file, text string) (changed time.Time) {
	t.Helper()
	var stat syscall.Stat_t
	err := os.MkdirAll(filepath.Dir(file), 0o700)
	if err = errors.Join(err, os.WriteFile(file, []byte(text), 0o600), syscall.Stat(file, &stat)); err != nil {
		t.Fatal(err)
	}
	return time.Unix(stat.Ctim.Unix())
}

func TestWhatChanged(t *testing.T) {
	const result = "{\n  \"scenario\": \"a\",\n  \"title\": \"\",\n  \"system\": \"shop\"\n}"
	for name, c := range map[string]struct{ out, written, text, removed, swapped, debug, want string }{
		"nothing":               {},
		"a variable":            {debug: "hunter2", want: "the variable DEBUG"},
		"a new file":            {written: "app/new.json", text: "{}", want: "the file app/new.json"},
		"the same content":      {written: "app/tasks.py"},
		"another content":       {written: "app/tasks.py", text: "x", want: "the file app/tasks.py"},
		"accepted failures":     {written: "tests/pay.known", text: "x"},
		"another directory":     {swapped: "app", want: "the directory app"},
		"a removed file":        {removed: "app/tasks.py", want: "the directory app"},
		"the cache":             {written: "app/.cache/lostreply/setup/a"},
		"a nested output":       {out: "app/build/out", written: "app/build/out/junit.xml"},
		"output to the project": {out: ".", written: "shop/a.json", text: result},
		"code among the output": {out: ".", written: "app/tasks.py", text: "x", want: "the file app/tasks.py"},
		"an earlier output":     {out: "second", written: "first/shop/a.json", text: result},
	} {
		t.Run(name, func(t *testing.T) {
			clock := filepath.Join(t.TempDir(), "clock")
			t.Chdir(t.TempDir())
			t.Setenv("DEBUG", "")
			writeFile(t, "app/tasks.py", "")
			writeFile(t, "app/models.py", "")
			writeFile(t, "tests/system.yaml", "")
			other := t.TempDir()
			writeFile(t, other+"/new/tasks.py", "x")
			writeFile(t, other+"/new/models.py", "")
			shared := &Shared{cache: "app/.cache/lostreply", options: Options{Out: c.out}}
			system := &scenario.System{File: "tests/system.yaml", Folder: "tests"}
			yaml.Set(&system.Programs, "worker", scenario.Program{Folder: yaml.Text{Value: ".."}})
			stamp := shared.StampOf(t.Context(), system)
			for !writeFile(t, clock, "x").After(stamp.Began) { // file times are coarse
			}
			t.Setenv("DEBUG", c.debug)
			t.Setenv("TMUX_PANE", name)
			if c.written != "" {
				writeFile(t, c.written, c.text)
			}
			if c.swapped != "" {
				if err := errors.Join(os.Rename(c.swapped, other+"/old"), os.Rename(other+"/new", c.swapped)); err != nil {
					t.Fatal(err)
				}
			}
			if c.removed != "" {
				if err := os.Remove(c.removed); err != nil {
					t.Fatal(err)
				}
			}
			if got := shared.WhatChanged(t.Context(), stamp, system); got != c.want {
				t.Errorf("got %q, want %q", got, c.want)
			}
			saved, err := os.ReadFile(shared.digestsFile(shared.StampOf(t.Context(), system).Checksum))
			if err != nil || strings.Contains(string(saved), "hunter2") {
				t.Errorf("the cache has %s (%v)", saved, err)
			}
		})
	}
}

func TestOnlyTheVariablesOfTerminalsAreIgnored(t *testing.T) {
	for name, isIgnored := range map[string]bool{
		"TERM": true, "TERM_PROGRAM": true, "TMUX_PANE": true, "KITTY_PID": true, "SSH_TTY": true,
		"TERM_DAYS": false, "TERMS": false, "SSH_KEY": false, "DISPLAY_NAME": false, "ORDER_LINES": false, "PATH": false,
	} {
		if got := ofTerminal.MatchString(name); got != isIgnored {
			t.Errorf("%s: ignored is %t", name, got)
		}
	}
}
