package selftest

import (
	"archive/tar"
	"bytes"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"strings"

	"github.com/google/go-containerregistry/pkg/authn"
	"github.com/google/go-containerregistry/pkg/name"
	"github.com/google/go-containerregistry/pkg/registry"
	"github.com/google/go-containerregistry/pkg/v1/mutate"
	"github.com/google/go-containerregistry/pkg/v1/remote"
	"github.com/google/go-containerregistry/pkg/v1/tarball"
	"github.com/rogpeppe/go-internal/testscript"
)

var registryLogin = &authn.Basic{Username: "ann", Password: "sesame"}

// startRegistry is the command `registry`. The registry is at $REGISTRY, and wants registryLogin.
func startRegistry(ts *testscript.TestScript, _ bool, _ []string) {
	images := registry.New(registry.Logger(log.New(io.Discard, "", 0)))
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if user, password, _ := r.BasicAuth(); user != registryLogin.Username || password != registryLogin.Password {
			w.Header().Set("WWW-Authenticate", `Basic realm="tests"`)
			w.WriteHeader(http.StatusUnauthorized)
			return
		}
		images.ServeHTTP(w, r)
	}))
	ts.Defer(server.Close)
	ts.Setenv("REGISTRY", strings.TrimPrefix(server.URL, "http://"))
}

// addHostileLayer is the command `hostile IMAGE FOLDER`. It adds a layer that tries to change a folder of the machine.
// No engine would build that.
func addHostileLayer(ts *testscript.TestScript, _ bool, arguments []string) {
	folder := arguments[1]
	var layer bytes.Buffer
	archive := tar.NewWriter(&layer)
	for _, header := range []tar.Header{
		{Name: strings.Repeat("../", 20) + folder + "/by-dots"},
		{Name: "link", Typeflag: tar.TypeSymlink, Linkname: folder},
		{Name: "link/by-link"},
		{Name: "link/.wh.precious"},
		{Name: "etc", Typeflag: tar.TypeSymlink, Linkname: folder}, // lostreply adds files there
		{Name: "dev", Typeflag: tar.TypeSymlink, Linkname: folder},
		{Name: "data", Typeflag: tar.TypeSymlink, Linkname: folder}, // and a volume
	} {
		ts.Check(archive.WriteHeader(&header))
	}
	ts.Check(archive.Close())
	reference, login := must(name.ParseReference(arguments[0])), remote.WithAuth(registryLogin)
	added := must(
		tarball.LayerFromOpener(
			func() (io.ReadCloser, error) { return io.NopCloser(bytes.NewReader(layer.Bytes())), nil },
		),
	)
	ts.Check(remote.Write(reference, must(mutate.AppendLayers(must(remote.Image(reference, login)), added)), login))
}
