package prepare

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"path"
	"slices"
	"strings"

	"lostreply/harness/internal/compose"
	"lostreply/harness/internal/sandbox"
	"lostreply/harness/internal/sandbox/image"
	"lostreply/harness/internal/sandbox/trust"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// container is the effective configuration of a Compose service: its image's defaults, overridden by the Compose file.
type container struct {
	root    sandbox.Container
	user    sandbox.User
	command []string
	health  []string // the command of its health check; empty if it has none
	env     map[string]string
	folder  string
	signal  string // that asks it to end, without SIG
	hasInit bool
}

// defaultPath is the PATH of an image that sets none.
const defaultPath = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"

// GetImages unpacks the images of a system. Otherwise the first run does that.
func (shared *Shared) GetImages(ctx context.Context, system *scenario.System) error {
	for _, name := range yaml.Names(system.Programs) {
		if _, err := shared.containerOf(ctx, system, name); err != nil {
			return err
		}
	}
	return nil
}

// containerOf returns the container of a program, or nil if that runs on the machine.
func (shared *Shared) containerOf(ctx context.Context, system *scenario.System, name string) (*container, error) {
	program, _ := yaml.Get(system.Programs, name)
	service := program.Composed
	if service == nil {
		return nil, nil
	}
	wanted := image.Wanted{Names: service.Images, IsBuilt: service.IsBuilt}
	for _, archive := range system.Images {
		wanted.Archives = append(wanted.Archives, system.Path(archive))
	}
	lazy, _ := shared.images.LoadOrStore(fmt.Sprint(wanted), newOnce(func(ctx context.Context) (*trustingImage, error) {
		return shared.getImage(ctx, wanted)
	}))
	found, err := lazy.(*once[*trustingImage]).get(ctx)
	if err != nil {
		return nil, fmt.Errorf("service %s: %w", service.Name, err)
	}
	c, err := newContainer(name, service, found)
	if err != nil {
		return nil, fmt.Errorf("service %s: %w", service.Name, err)
	}
	if c.user.UID == 0 && sandbox.HasOneID() && shared.WhyRealClock(ctx) != "" {
		shared.options.Log(
			"warning: without the virtual clock, only root can run an entry point that changes its user, as gosu " +
				"does: give such a service `user:` in the Compose file",
		)
	}
	return c, nil
}

// trustingImage is an image, plus CA bundles that include the run's certificate authority.
type trustingImage struct {
	*image.Image
	bundles map[string][]byte
}

func (shared *Shared) getImage(ctx context.Context, wanted image.Wanted) (*trustingImage, error) {
	authority, err := shared.authority.get(ctx)
	if err != nil {
		return nil, err
	}
	found, err := image.Get(ctx, shared.cache, wanted, func(line string) {
		shared.options.Log("unpacking the image " + wanted.Names[0] + ", once")
		if shared.options.Progress != nil {
			shared.options.Progress(line)
		}
	})
	if err != nil {
		return nil, err
	}
	if wanted.IsBuilt {
		shared.options.Log(
			fmt.Sprintf("the image %s is as you have last built it: after a change, build it again", wanted.Names[0]),
		)
	}
	bundles, err := authority.files.InImage(found.Root, found.Certificates)
	return &trustingImage{found, bundles}, err
}

// newContainer applies the rules of the Compose specification: what the file says wins over the image.
func newContainer(name string, service *compose.Service, from *trustingImage) (*container, error) {
	config := from.Config
	user, err := from.User(cmp.Or(service.User, config.User))
	if err != nil {
		return nil, err
	}
	hostname, _ := os.Hostname()
	c := &container{
		root: sandbox.Container{Name: name, Image: from.Root, Files: from.bundles},
		user: sandbox.User{Container: name, UID: user.Uid, GID: user.Gid, Groups: user.Sgids, Tmpfs: service.Tmpfs},
		env: map[string]string{
			"PATH":               defaultPath,
			"HOME":               user.Home,
			"HOSTNAME":           cmp.Or(service.Hostname, hostname),
			"NODE_COMPILE_CACHE": "/tmp/node-compile-cache",
		},
		folder:  path.Join("/", cmp.Or(service.Folder, config.WorkingDir)),
		signal:  strings.TrimPrefix(cmp.Or(service.StopSignal, config.StopSignal), "SIG"),
		hasInit: service.Init,
	}
	if service.Entrypoint != nil { // the image's command was meant for its own entry point
		config.Entrypoint, config.Cmd = service.Entrypoint, nil
	}
	if service.Command != nil {
		config.Cmd = service.Command
	}
	if c.command = slices.Concat(config.Entrypoint, config.Cmd); len(c.command) == 0 {
		return nil, errors.New("neither the Compose file nor the image has a command for it")
	}
	health := service.Health
	if len(health) == 0 && config.Healthcheck != nil {
		health = config.Healthcheck.Test
	}
	if len(health) > 1 && health[0] == "CMD-SHELL" {
		c.health = []string{"/bin/sh", "-c", health[1]}
	} else if len(health) > 1 {
		c.health = health[1:]
	}
	for _, entry := range config.Env {
		name, value, _ := strings.Cut(entry, "=")
		c.env[name] = value
	}
	maps.Copy(c.env, service.Env)
	maps.Copy(c.env, trust.Files{PEM: trust.ImageBundle}.Variables())
	for _, m := range service.Mounts {
		c.root.Mounts = append(c.root.Mounts, sandbox.Mount(m))
	}
	return c, nil
}
