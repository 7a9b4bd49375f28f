package image

import (
	"archive/tar"
	"bytes"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// layerOf creates a layer. An entry is a file, a directory/, a link->target or a hard=>link.
func layerOf(t *testing.T, entries string) *bytes.Buffer {
	var layer bytes.Buffer
	archive := tar.NewWriter(&layer)
	for entry := range strings.FieldsSeq(entries) {
		header := tar.Header{Name: entry}
		if name, target, found := strings.Cut(entry, "->"); found {
			header = tar.Header{Name: name, Typeflag: tar.TypeSymlink, Linkname: target}
		} else if name, target, found := strings.Cut(entry, "=>"); found {
			header = tar.Header{Name: name, Typeflag: tar.TypeLink, Linkname: target}
		}
		if err := archive.WriteHeader(&header); err != nil {
			t.Fatal(err)
		}
	}
	_ = archive.Close()
	return &layer
}

func filesIn(root string) string {
	var names []string
	_ = filepath.WalkDir(root, func(path string, entry fs.DirEntry, _ error) error {
		if !entry.IsDir() {
			names = append(names, path[len(root)+1:])
		}
		return nil
	})
	return strings.Join(names, " ")
}

func TestLayers(t *testing.T) {
	for name, c := range map[string]struct{ layers, want string }{
		"a whiteout":                   {"a/b a/c | a/.wh.b", "a/c"},
		"an opaque folder":             {"a/b a/d/e | a/c a/d/f a/.wh..wh..opq a/g", "a/c a/d/f a/g"},
		"a file replaces a folder":     {"a/b | a", "a"},
		"a link to a folder":           {"usr/lib/a lib->/usr/lib | lib/b", "lib usr/lib/a usr/lib/b"},
		"a hard link":                  {"a | b=>a", "a b"},
		"dots":                         {"../outside/new", "outside/new"},
		"through a link":               {"l->../outside l/new", "l outside/new"},
		"over a link":                  {"l->../outside/precious | l", "l"},
		"a folder over a link":         {"l->../outside | l/ l/new", "l/new"},
		"a whiteout through a link":    {"l->../outside | l/.wh.precious l/.wh..wh..opq", "l"},
		"a whiteout of the parent":     {".wh...", "error"},
		"a hard link to the outside":   {"h=>../outside/precious", "error"},
		"a hard link through a link":   {"l->../outside h=>l/precious", "error"},
		"a hard link to a link, above": {"l->../outside h=>l h/new", "h l outside/new"},
	} {
		t.Run(name, func(t *testing.T) {
			top := t.TempDir()
			root, precious := top+"/root", top+"/outside/precious"
			_ = os.Mkdir(root, 0o755)
			_ = os.Mkdir(top+"/outside", 0o755)
			_ = os.WriteFile(precious, []byte("kept"), 0o600)
			got := ""
			for layer := range strings.SplitSeq(c.layers, "|") {
				err := applyLayer(layerOf(t, layer), root, func(int64) error { return nil })
				if got = filesIn(root); err != nil {
					got = "error"
				}
			}
			if got != c.want {
				t.Errorf("the image has %q, want %q", got, c.want)
			}
			if text, _ := os.ReadFile(precious); string(text) != "kept" || filesIn(top+"/outside") != "precious" {
				t.Errorf("the layer has changed the folder beside its own, which now has %q", filesIn(top+"/outside"))
			}
		})
	}
}
