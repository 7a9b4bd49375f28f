package prepare

import (
	"errors"
	"os"
	"path/filepath"
	"syscall"
	"testing"
	"time"

	"lostreply/harness/internal/compose"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

func TestProjectChanged(t *testing.T) {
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
		"shop/tests/report.html": false, "other/app.py": false, "try.log": false,
	}
	write := func(file string) (changed time.Time) {
		var stat syscall.Stat_t
		err := os.MkdirAll(filepath.Dir(file), 0o700)
		if err = errors.Join(err, os.WriteFile(file, []byte("x"), 0o600), syscall.Stat(file, &stat)); err != nil {
			t.Fatal(err)
		}
		return time.Unix(stat.Ctim.Unix())
	}
	for file := range counts {
		write(file)
	}
	for link, target := range map[string]string{"shop/lib": "../linked", "linked/cycle": "../shop", "shop/x": "gone"} {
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
		since := files{write("try.log"), shared.listingsAbove(system)}
		for changed := since.Began; !changed.After(since.Began); { // file times are coarse
			changed = write(file)
		}
		if got := shared.projectChanged(system, since); got != want {
			t.Errorf("after a write to %s: changed is %v", file, got)
		}
	}
}
