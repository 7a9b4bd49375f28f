package run

import (
	"cmp"
	"context"
	"crypto/tls"
	"fmt"
	"maps"
	"os"
	"slices"

	"lostreply/harness/sandbox/network"
	"lostreply/harness/sandbox/network/trust"
	"lostreply/harness/sandbox/process"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
	"lostreply/harness/store/postgres/wire"
)

// networkVariable is the environment variable that turns private networks off, with the value "shared".
const networkVariable = "LOSTREPLY_NETWORK"

// alpnProtocols lists the protocols that lostreply offers over TLS (RFC 7301). The first one that the client knows is
// used. So HTTP/2 is used only if the client knows nothing else, as with gRPC.
var alpnProtocols = []string{"http/1.1", "http/1.0", "postgresql", "h2"}

// networks is the kind of network that the programs of a run get. Exactly one of private, container and whyShared is
// set.
type networks struct {
	private   *network.Maker     // makes a private network for each worker
	container *network.Container // all workers share a container without internet
	whyShared error              // why all workers use the machine's own network

	containerLock chan struct{} // a lock that the running scenario holds in a container
}

// openNetworks finds out which kind of network is possible on this machine.
func (shared *Shared) openNetworks(ctx context.Context) (*networks, error) {
	if os.Getenv(networkVariable) == "shared" {
		return &networks{whyShared: fmt.Errorf("%s is shared", networkVariable)}, nil
	}
	authority, err := shared.authority.get(ctx)
	if err != nil {
		return nil, err
	}
	covers, err := network.Covers(authority.folder)
	if err != nil {
		return nil, err
	}
	covers = append(covers, coversOf(authority.files.SystemBundles())...)
	tlsConfig := &tls.Config{GetCertificate: authority.Certificate, NextProtos: alpnProtocols}
	n := &networks{containerLock: make(chan struct{}, 1)}
	if n.private, err = network.OpenMaker(covers, tlsConfig); err != nil {
		var containerErr error
		if n.container, containerErr = network.OpenContainer(tlsConfig); n.container == nil {
			n.whyShared = cmp.Or(containerErr, err)
			shared.options.Log(fmt.Sprintf("programs share the machine's network, and can reach real services: %v", n.whyShared))
			return n, nil
		}
	}
	shared.onClose(n.close)
	shared.secrets = process.SecretsOf(os.Environ()) // programs in a private network inherit them
	return n, nil
}

func (n *networks) close(context.Context) error {
	if n.private != nil {
		return n.private.Close()
	}
	return n.container.Close()
}

// lockContainer makes scenarios run one at a time if they share a container, because two of them may need the same
// port. Without a container, it returns at once. Call unlock after the scenario.
func (shared *Shared) lockContainer(ctx context.Context) (unlock func(), err error) {
	networks, err := shared.networks.get(ctx)
	if err != nil || networks.container == nil {
		return func() {}, err
	}
	select {
	case networks.containerLock <- struct{}{}:
		return func() { <-networks.containerLock }, nil
	case <-ctx.Done():
		return func() {}, context.Cause(ctx)
	}
}

// joinContainer connects a worker in a container. There, lostreply listens only at the ports that system.yaml names.
// The system's programs call each other directly.
func (r *router) joinContainer(container *network.Container) (err error) {
	close(r.listening)
	var hosts []string
	for _, program := range r.system.Programs.Entries {
		for _, place := range program.Value.Host {
			hosts = append(hosts, place.Host)
		}
	}
	ports := []uint16{80, 443, wire.Port}
	for _, service := range r.system.Services.Entries {
		ports = append(ports, service.Value.Host.Ports()...)
	}
	for _, database := range r.system.Databases.Entries {
		ports = append(ports, database.Value.Places.Ports()...)
	}
	if r.system.Redis != nil {
		ports = append(append(ports, redisPorts...), r.system.Redis.Places.Ports()...)
	}
	r.network, err = container.Network(ports, hosts, r.handlers()...)
	return err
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
		networks, err := shared.networks.get(ctx)
		if err != nil || networks.whyShared == nil {
			return "", err
		}
		return fmt.Sprintf("its programs would call the real %s: redirecting it to a fake needs a private "+
			"network, but %v", places[0], networks.whyShared), nil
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
