// Package image finds container images (https://github.com/opencontainers/image-spec), and unpacks each once into the
// cache.
//
//   - source.go looks in saved archives, in the local Docker or podman, and in registries
//   - unpack.go applies the layers, and keeps them inside their directory
package image

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"strings"

	securejoin "github.com/cyphar/filepath-securejoin"
	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/moby/sys/user"

	"lostreply/harness/internal/cache"
)

// Image is an unpacked container image. Its cache directory contains this struct as image.json, and the files under
// root/.
type Image struct {
	// Root is the directory with the image's files. Its path changes whenever the image does.
	Root   string `json:"-"`
	Config v1.Config
	// Certificates lists the paths, inside the image, of files that may be CA bundles.
	Certificates []string
}

// Wanted specifies the image for Get to find.
type Wanted struct {
	// Names lists the candidate image names, the most common first.
	Names []string
	// IsBuilt is true if the image is built locally by Docker or podman, so no registry is queried.
	IsBuilt bool
	// Archives are files from `docker save`. They are searched first.
	Archives []string
}

// Unavailable is the error for an image that can't be obtained. Its message tells the user how to provide it.
type Unavailable struct{ error }

// Get finds the current version of an image, and unpacks it into the cache if necessary. While unpacking, it calls
// progress with status lines, and finally with "".
func Get(ctx context.Context, cacheDir string, wanted Wanted, progress func(line string)) (*Image, error) {
	found, err := find(ctx, wanted)
	if err != nil {
		return nil, err
	}
	entry := filepath.Join(cacheDir, cache.Images, runtime.GOARCH+"-"+found.digest)
	if !cache.IsIntact(entry) {
		defer progress("")
		err := fill(ctx, entry, found, func(text string) { progress(wanted.Names[0] + ": " + text) })
		if err != nil {
			return nil, fmt.Errorf("image %s: %w", wanted.Names[0], err)
		}
	}
	image := &Image{Root: filepath.Join(entry, "root")}
	text, err := os.ReadFile(filepath.Join(entry, "image.json"))
	if err != nil {
		return nil, err
	}
	return image, json.Unmarshal(text, image)
}

// fill unpacks an image into a cache entry, atomically.
func fill(ctx context.Context, entry string, found source, progress func(string)) error {
	if err := os.MkdirAll(filepath.Dir(entry), 0o700); err != nil {
		return err
	}
	partial, err := os.MkdirTemp(filepath.Dir(entry), "partial-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(partial)
	progress("reading the image")
	archive := filepath.Join(partial, "image.tar")
	packed, err := found.open(archive)
	if err != nil {
		return err
	}
	file, err := packed.ConfigFile()
	if err != nil {
		return err
	}
	if file.OS != "linux" || file.Architecture != runtime.GOARCH {
		return Unavailable{
			fmt.Errorf("it is for %s/%s: pull or build it with --platform linux/%s",
				file.OS, file.Architecture, runtime.GOARCH),
		}
	}
	root := filepath.Join(partial, "root")
	if err := unpack(ctx, packed, root, progress); err != nil {
		return err
	}
	image := Image{Config: file.Config}
	err = filepath.WalkDir(root, func(path string, each fs.DirEntry, err error) error {
		if err == nil && each.Type().IsRegular() && mayHaveAuthorities(path[len(root):]) {
			image.Certificates = append(image.Certificates, path[len(root):])
		}
		return err
	})
	text, _ := json.Marshal(image) // it was read from JSON
	err = errors.Join(
		err,
		os.RemoveAll(archive),
		os.WriteFile(filepath.Join(partial, "image.json"), text, 0o600),
		cache.RecordSize(partial),
	)
	if err != nil {
		return err
	}
	return cache.Publish(partial, entry)
}

// mayHaveAuthorities reports whether a path may be a CA bundle. It excludes the individual certificates from which a
// distribution builds its bundle.
func mayHaveAuthorities(path string) bool {
	extension := filepath.Ext(path)
	return filepath.Base(path) == "cacerts" ||
		(extension == ".pem" || extension == ".crt") && !strings.Contains(path, "/share/ca-certificates/")
}

// User resolves NAME or NAME:GROUP against the image's user database, as Docker does. Both parts may be numeric. The
// default is root.
func (i *Image) User(name string) (*user.ExecUser, error) {
	passwd, _ := securejoin.SecureJoin(i.Root, "/etc/passwd") // after an error, the file counts as missing
	group, _ := securejoin.SecureJoin(i.Root, "/etc/group")
	return user.GetExecUserPath(name, &user.ExecUser{Home: "/"}, passwd, group)
}
