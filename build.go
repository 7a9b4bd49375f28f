// Package lostreply identifies the source from which this binary was built. It is at the module's root, because a package
// can embed only the files below its own directory.
package lostreply

import (
	"crypto/sha256"
	"embed"
	"encoding/hex"
	"fmt"
	"io/fs"
	"path"
	"strings"
	"sync"
)

//go:embed go.mod go.sum fakes harness/check harness/cli harness/fault harness/history harness/internal
//go:embed harness/network harness/realtime harness/scenario
var source embed.FS

// Build returns a checksum of lostreply's source and of the versions of its libraries. Results can be combined only if it
// is equal, since another build may name, plan or judge a fault differently.
//
// The version won't do, as all checkouts have the same one. Nor will Go's build ID, which depends on the directory and
// the architecture, while each shard of a CI run builds its own binary.
func Build() string { return build() }

var build = sync.OnceValue(func() string { return checksumOf(source) })

// checksumOf leaves out the tests, which don't change what the binary does.
func checksumOf(files fs.FS) string {
	sum := sha256.New()
	err := fs.WalkDir(files, ".", func(name string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case entry.IsDir() && path.Base(name) == "testdata":
			return fs.SkipDir
		case entry.IsDir(), strings.HasSuffix(name, "_test.go"):
			return nil
		}
		content, err := fs.ReadFile(files, name)
		fmt.Fprintf(sum, "%q %x\n", name, sha256.Sum256(content))
		return err
	})
	if err != nil {
		panic(err) // the files are in memory
	}
	return hex.EncodeToString(sum.Sum(nil)[:6])
}
