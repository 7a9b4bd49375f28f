package run

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"maps"
	"os"
	"slices"

	"lostreply/harness/sandbox"
	"lostreply/harness/sandbox/network/trust"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// networkVariable is the environment variable that turns sandboxes off, with the value "shared".
const networkVariable = "LOSTREPLY_NETWORK"

// alpnProtocols lists the protocols that lostreply offers over TLS (RFC 7301). The first one that the client knows is
// used. So HTTP/2 is used only if the client knows nothing else, as with gRPC.
var alpnProtocols = []string{"http/1.1", "http/1.0", "postgresql", "h2"}

// isolation says whether the programs of a run get a sandbox. Exactly one field is set.
type isolation struct {
	maker     *sandbox.Maker
	whyShared error // why all programs share the machine's network, files and processes
}

// isolate finds out whether this machine allows sandboxes.
func (shared *Shared) isolate(ctx context.Context) (isolation, error) {
	if os.Getenv(networkVariable) == "shared" {
		return isolation{whyShared: fmt.Errorf("%s is shared", networkVariable)}, nil
	}
	authority, err := shared.authority.get(ctx)
	if err != nil {
		return isolation{}, err
	}
	maker, err := sandbox.NewMaker(sandbox.Config{
		TLS:    &tls.Config{GetCertificate: authority.Certificate, NextProtos: alpnProtocols},
		Covers: coversOf(authority.files.SystemBundles()), Keeper: shared.keeper, Log: shared.options.Log,
	})
	if forbidden, ok := errors.AsType[sandbox.Forbidden](err); ok {
		return isolation{whyShared: forbidden}, nil
	}
	if err != nil {
		return isolation{}, err
	}
	shared.sandboxes = maker
	return isolation{maker: maker}, nil
}

// RequireSandbox returns an error if programs would get no sandbox. It says how to allow one.
func (shared *Shared) RequireSandbox(ctx context.Context) error {
	isolation, err := shared.isolation.get(ctx)
	if err != nil {
		return err
	}
	return isolation.whyShared
}

// openSandbox makes a sandbox for the programs of a system. It is nil if the machine allows none.
func (shared *Shared) openSandbox(
	ctx context.Context, system *scenario.System, below []sandbox.Layer,
) (*sandbox.Sandbox, error) {
	isolation, err := shared.isolation.get(ctx)
	if err != nil {
		return nil, err
	}
	if errors.As(isolation.whyShared, new(sandbox.Forbidden)) {
		shared.options.Log(fmt.Sprintf("programs get no sandbox, and can reach real services and files: %v",
			isolation.whyShared))
	}
	options := sandbox.Options{Below: below}
	for _, program := range system.Programs.Entries {
		options.Projects = append(options.Projects, system.Path(program.Value.Folder.Value))
	}
	return isolation.maker.Open(options)
}

// whyNeedsPrivateNetwork returns why the system can't run in the machine's own network: its programs would call a real
// service. It returns "" if they would not.
func (shared *Shared) whyNeedsPrivateNetwork(ctx context.Context, system *scenario.System) (string, error) {
	addresses := map[string]scenario.Places{}
	for _, service := range system.Services.Entries {
		addresses[service.Name] = service.Value.Host
	}
	if system.OnlyDatabase() == "" { // with a single database, every program gets DATABASE_URL
		for _, database := range system.Databases.Entries {
			addresses[database.Name] = database.Value.Places
		}
	}
	for _, program := range system.Programs.Entries {
		addresses[program.Name] = slices.DeleteFunc(slices.Clone(program.Value.Host), scenario.Place.IsLocal)
	}
	for _, name := range slices.Sorted(maps.Keys(addresses)) {
		places := addresses[name]
		getsAddress := slices.ContainsFunc(system.Programs.Entries, func(program yaml.Entry[scenario.Program]) bool {
			return program.Value.UsesPlaceholder(name+".url") || program.Value.UsesPlaceholder(name+".host")
		})
		if getsAddress || len(places) == 0 || places[0].Host == "" {
			continue
		}
		isolation, err := shared.isolation.get(ctx)
		if err != nil || isolation.whyShared == nil {
			return "", err
		}
		return fmt.Sprintf("its programs would call the real %s: redirecting it to a fake needs a private "+
			"network, but %v", places[0], isolation.whyShared), nil
	}
	return "", nil
}

// savedAuthority is the certificate authority that this run has made, and the files in which programs find its
// certificate. It signs the certificates of the fakes.
type savedAuthority struct {
	*trust.Authority
	files  trust.Files
	folder string
}

func (shared *Shared) makeAuthority(context.Context) (savedAuthority, error) {
	authority, err := trust.NewAuthority()
	if err != nil {
		return savedAuthority{}, fmt.Errorf("make the run's certificate authority: %w", err)
	}
	folder, err := os.MkdirTemp("", "lostreply-tls-")
	if err != nil {
		return savedAuthority{}, fmt.Errorf("make the run's certificate authority: %w", err)
	}
	shared.onClose(func(context.Context) error { return os.RemoveAll(folder) })
	if err := shared.keeper.WatchDirectory(folder); err != nil {
		return savedAuthority{}, err
	}
	files, err := authority.Save(folder)
	return savedAuthority{Authority: authority, files: files, folder: folder}, err
}
