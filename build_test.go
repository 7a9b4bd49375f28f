package lostreply

import (
	"io/fs"
	"os/exec"
	"strings"
	"testing"
	"testing/fstest"
)

func TestWhatChangesTheBuild(t *testing.T) {
	plain := checksumOf(fstest.MapFS{"a/a.go": {Data: []byte("1")}})
	for name, row := range map[string]struct {
		files   fstest.MapFS
		differs bool
	}{
		"an edit":          {fstest.MapFS{"a/a.go": {Data: []byte("2")}}, true},
		"a moved file":     {fstest.MapFS{"b/a.go": {Data: []byte("1")}}, true},
		"an embedded file": {fstest.MapFS{"a/a.go": {Data: []byte("1")}, "a/a.sql": {}}, true},
		"the file's mode":  {fstest.MapFS{"a/a.go": {Data: []byte("1"), Mode: 0o600}}, false},
		"tests":            {fstest.MapFS{"a/a.go": {Data: []byte("1")}, "a/a_test.go": {}, "a/testdata/x": {}}, false},
	} {
		if differs := checksumOf(row.files) != plain; differs != row.differs {
			t.Errorf("%s: differs is %v", name, differs)
		}
	}
}

func TestTheBuildCoversEveryPackageOfTheCommands(t *testing.T) {
	listed, err := exec.Command("go", "list", "-deps", "./harness/cli").Output()
	if err != nil {
		t.Fatal(err)
	}
	for name := range strings.FieldsSeq(string(listed)) {
		if dir, isOwn := strings.CutPrefix(name, "lostreply/"); isOwn {
			if _, err := fs.Stat(source, dir); err != nil {
				t.Errorf("add %s to go:embed in build.go", dir)
			}
		}
	}
}
