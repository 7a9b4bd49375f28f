package image

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net"
	"net/http"
	"os"
	"os/exec"
	"runtime"
	"strings"

	"github.com/google/go-containerregistry/pkg/authn"
	"github.com/google/go-containerregistry/pkg/name"
	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/remote"
	"github.com/google/go-containerregistry/pkg/v1/tarball"

	"lostreply/harness/internal/input"
)

// source is an image that has been found. Its layers have not been read.
type source struct {
	digest string // in hexadecimal
	// open may save the image as a file at this path first.
	open func(archive string) (v1.Image, error)
}

// find searches for an image in order of precedence: archives, the local engine, then registries.
func find(ctx context.Context, wanted Wanted) (source, error) {
	for _, archive := range wanted.Archives {
		if found, err := inArchive(archive, wanted.Names); found.open != nil || err != nil {
			return found, err
		}
	}
	for _, each := range []engine{engineCommand("docker"), engineCommand("podman"), engineSocket()} {
		for _, name := range wanted.Names {
			if id, err := each.idOf(ctx, name); err == nil {
				return inEngine(ctx, each, id), nil
			}
		}
	}
	const orArchive = "or give the file from `docker save` with --images"
	if wanted.IsBuilt {
		return source{}, Unavailable{
			fmt.Errorf("neither Docker nor podman has the image %s: run `docker compose build` or `pull`, %s",
				wanted.Names[0], orArchive),
		}
	}
	found, err := inRegistry(ctx, wanted.Names[0])
	if err != nil && ctx.Err() == nil {
		err = Unavailable{
			fmt.Errorf(
				"the image %s is not on this machine, and can't be pulled: %w\nRun `docker login` and `docker compose pull`, %s",
				wanted.Names[0],
				err,
				orArchive,
			),
		}
	}
	return found, err
}

// inArchive searches a `docker save` archive for an image with one of the given names. It returns the zero source if
// there is none.
func inArchive(archive string, names []string) (source, error) {
	if err := input.Check(archive); err != nil {
		return source{}, err
	}
	opener := func() (io.ReadCloser, error) { return os.Open(archive) }
	manifest, err := tarball.LoadManifest(opener)
	if errors.Is(err, fs.ErrNotExist) {
		return source{}, Unavailable{fmt.Errorf("%w: save the images again, or take this file out of system.yaml", err)}
	}
	if err != nil {
		return source{}, Unavailable{
			fmt.Errorf("%s: %w: expected a file from `docker save`, without compression", archive, err),
		}
	}
	for _, entry := range manifest {
		for _, text := range entry.RepoTags {
			tag, err := name.NewTag(text)
			if err != nil || !isOneOf(text, names) {
				continue
			}
			packed, err := tarball.Image(opener, &tag)
			if err != nil {
				return source{}, err
			}
			id, err := packed.ConfigName()
			return source{id.Hex, func(string) (v1.Image, error) { return packed, nil }}, err
		}
	}
	return source{}, nil
}

// isOneOf reports whether the image reference text equals one of names, ignoring the default registry, the default tag
// and podman's localhost/ prefix.
func isOneOf(text string, names []string) bool {
	full := func(text string) string {
		reference, err := name.ParseReference(strings.TrimPrefix(text, "localhost/"))
		if err != nil {
			return text
		}
		return reference.Name()
	}
	for _, each := range names {
		if full(each) == full(text) {
			return true
		}
	}
	return false
}

func inRegistry(ctx context.Context, text string) (source, error) {
	reference, err := name.ParseReference(text)
	if err != nil {
		return source{}, err
	}
	options := []remote.Option{
		remote.WithContext(ctx), remote.WithAuthFromKeychain(authn.DefaultKeychain),
		remote.WithPlatform(v1.Platform{OS: "linux", Architecture: runtime.GOARCH}),
	}
	head, err := remote.Head(reference, options...) // unlike a GET, this does not count against a limit of pulls
	if err != nil {
		return source{}, err
	}
	return source{head.Digest.Hex, func(string) (v1.Image, error) {
		return remote.Image(reference.Context().Digest(head.Digest.String()), options...)
	}}, nil
}

// engine is the user's Docker or podman.
type engine interface {
	idOf(ctx context.Context, name string) (string, error)
	save(ctx context.Context, id string, to io.Writer) error
}

func inEngine(ctx context.Context, e engine, id string) source {
	digest := strings.TrimPrefix(id, "sha256:")
	if _, err := v1.NewHash("sha256:" + digest); err != nil { // it becomes the name of a directory
		digest = fmt.Sprintf("%x", sha256.Sum256([]byte(id)))
	}
	return source{digest, func(archive string) (v1.Image, error) {
		file, err := os.Create(archive)
		if err != nil {
			return nil, err
		}
		if err := errors.Join(e.save(ctx, id, file), file.Close()); err != nil {
			return nil, err
		}
		return tarball.ImageFromPath(archive, nil)
	}}
}

// engineCommand is the docker or podman CLI, which honors the user's configuration.
type engineCommand string

func (e engineCommand) idOf(ctx context.Context, name string) (string, error) {
	id, err := exec.CommandContext(ctx, string(e), "image", "inspect", "--format", "{{.Id}}", "--", name).Output()
	return strings.TrimSpace(string(id)), err
}

func (e engineCommand) save(ctx context.Context, id string, to io.Writer) error {
	var complaint strings.Builder
	command := exec.CommandContext(ctx, string(e), "save", id)
	command.Stdout, command.Stderr = to, &complaint
	if err := command.Run(); err != nil {
		return fmt.Errorf("%s save: %w: %s", e, err, strings.TrimSpace(complaint.String()))
	}
	return nil
}

// socketEngine is a client of the Docker Engine API. It is needed when lostreply itself runs in a container, which has
// the Docker socket but no CLI.
type socketEngine struct{ *http.Client }

func engineSocket() engine {
	path := cmp.Or(strings.TrimPrefix(os.Getenv("DOCKER_HOST"), "unix://"), "/var/run/docker.sock")
	return socketEngine{&http.Client{Transport: &http.Transport{
		DisableKeepAlives: true,
		DialContext: func(ctx context.Context, _, _ string) (net.Conn, error) {
			return new(net.Dialer).DialContext(ctx, "unix", path)
		},
	}}}
}

func (e socketEngine) get(ctx context.Context, path string, to io.Writer) error {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://engine/images/"+path, nil)
	if err != nil {
		return err
	}
	reply, err := e.Do(request)
	if err != nil {
		return err
	}
	defer reply.Body.Close()
	if reply.StatusCode != http.StatusOK {
		return fmt.Errorf("the container engine responded with %s", reply.Status)
	}
	_, err = io.Copy(to, reply.Body)
	return err
}

func (e socketEngine) idOf(ctx context.Context, name string) (string, error) {
	var text strings.Builder
	var image struct{ ID string }
	if err := e.get(ctx, name+"/json", &text); err != nil {
		return "", err
	}
	err := json.Unmarshal([]byte(text.String()), &image)
	return image.ID, err
}

func (e socketEngine) save(ctx context.Context, id string, to io.Writer) error {
	return e.get(ctx, id+"/get", to)
}
