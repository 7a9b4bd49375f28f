package compose

import (
	"cmp"
	"fmt"
	"maps"
	"os"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/compose-spec/compose-go/v2/types"
)

// Service is the configuration of one Compose service. Empty fields default to the image's configuration.
type Service struct {
	Name string
	// Err is the reason why the service can't run, such as a missing variable, or nil.
	Err error
	// Images lists the candidate names of the service's image. There are several only if IsBuilt is true, because
	// Docker and podman name built images differently.
	Images  []string
	IsBuilt bool
	// Profiles lists the profiles that enable the service. A service without profiles is always enabled.
	Profiles []string

	// Entrypoint and Command are nil if the file does not set them. An empty list clears the image's value.
	Entrypoint, Command []string
	Env                 map[string]string
	// User is NAME or NAME:GROUP, each also as a number. StopSignal is a name such as SIGQUIT.
	User, Folder, Hostname, StopSignal string
	// Init is true if the container runs an init process, so that the program is not PID 1.
	Init bool
	// Health is the health check in HEALTHCHECK format: ["CMD", args...], ["CMD-SHELL", command] or ["NONE"].
	Health []string
	Mounts []Mount
	// Tmpfs are directories that are empty at each start.
	Tmpfs []string

	// Hosts lists the host names by which other services reach this one.
	Hosts []string
	// Ports lists the service's declared TCP ports. Published maps host ports to container ports.
	Ports     []uint16
	Published map[uint16]uint16
	// DependsOn maps each dependency to the condition to wait for: Started, Healthy or Completed.
	DependsOn map[string]string

	// Unsupported lists the features that the service requests and lostreply does not support.
	Unsupported []string
}

// The conditions in Service.DependsOn.
const (
	started   = types.ServiceConditionStarted
	Healthy   = types.ServiceConditionHealthy
	Completed = types.ServiceConditionCompletedSuccessfully
)

// Mount describes what is mounted at Target: a bind-mounted host path if one is set, else a named volume, else a file
// with the given Content.
type Mount struct {
	Target, Bind, Volume, Content string
	ReadOnly                      bool
}

func serviceOf(project *types.Project, c types.ServiceConfig) *Service {
	s := &Service{
		Name:        c.Name,
		Images:      []string{c.Image},
		IsBuilt:     c.Build != nil,
		Profiles:    c.Profiles,
		Entrypoint:  c.Entrypoint,
		Command:     c.Command,
		User:        c.User,
		Folder:      c.WorkingDir,
		Hostname:    c.Hostname,
		StopSignal:  c.StopSignal,
		Init:        c.Init != nil && *c.Init,
		Hosts:       hostsOf(project, c),
		Published:   map[uint16]uint16{},
		DependsOn:   map[string]string{},
		Unsupported: unsupported(c),
	}
	if c.Image == "" { // as Docker names it, and as podman-compose does
		s.Images = []string{project.Name + "-" + c.Name, project.Name + "_" + c.Name}
	}
	if check := c.HealthCheck; check != nil && check.Disable {
		s.Health = []string{"NONE"}
	} else if check != nil {
		s.Health = check.Test
	}
	for name, dependency := range c.DependsOn {
		s.DependsOn[name] = dependency.Condition
	}
	for _, port := range c.Ports {
		if port.Protocol == "udp" {
			continue
		}
		s.Ports = append(s.Ports, uint16(port.Target))
		if published := firstPort(port.Published); published != 0 {
			s.Published[published] = uint16(port.Target)
		}
	}
	for _, port := range c.Expose {
		s.Ports = append(s.Ports, firstPort(port))
	}
	s.addVolumes(project, c)
	for _, secret := range c.Secrets {
		s.addFile(
			project,
			"/run/secrets",
			types.FileReferenceConfig(secret),
			types.FileObjectConfig(project.Secrets[secret.Source]),
		)
	}
	for _, config := range c.Configs {
		s.addFile(
			project,
			"/",
			types.FileReferenceConfig(config),
			types.FileObjectConfig(project.Configs[config.Source]),
		)
	}
	// A fresh tmpfs on every start would hide the mounts below it, so such a directory persists for the whole run.
	s.Tmpfs = slices.DeleteFunc(s.Tmpfs, func(folder string) bool {
		hasMounts := slices.ContainsFunc(s.Mounts, func(m Mount) bool {
			return strings.HasPrefix(m.Target, folder+"/")
		})
		if hasMounts {
			s.Mounts = append(s.Mounts,
				Mount{Target: folder, Volume: c.Name + "@" + strings.ReplaceAll(folder, "/", "-")})
		}
		return hasMounts
	})
	return s
}

// firstPort parses the first port number in a string such as "80", "80/tcp" or "80-90". It returns 0 if there is none.
func firstPort(text string) uint16 {
	var port uint16
	_, _ = fmt.Sscanf(text, "%d", &port)
	return port
}

func hostsOf(project *types.Project, c types.ServiceConfig) []string {
	hosts := []string{c.Name, c.ContainerName, c.Hostname}
	for _, network := range c.Networks {
		if network != nil {
			hosts = append(hosts, network.Aliases...)
		}
	}
	for _, other := range project.Services {
		for _, link := range other.Links {
			if name, alias, _ := strings.Cut(link, ":"); name == c.Name {
				hosts = append(hosts, alias)
			}
		}
	}
	for i := range hosts {
		hosts[i] = strings.ToLower(hosts[i])
	}
	slices.Sort(hosts)
	return slices.DeleteFunc(slices.Compact(hosts), func(host string) bool { return host == "" || host == "localhost" })
}

func (s *Service) addVolumes(project *types.Project, c types.ServiceConfig) {
	for _, each := range c.Tmpfs {
		folder, _, _ := strings.Cut(each, ":")
		s.Tmpfs = append(s.Tmpfs, path.Clean(folder))
	}
	for i, volume := range c.Volumes {
		mount := Mount{Target: path.Clean("/" + volume.Target), ReadOnly: volume.ReadOnly}
		if options := project.Volumes[volume.Source].DriverOpts; strings.Contains(options["o"], "bind") {
			volume.Type, volume.Source = types.VolumeTypeBind, project.RelativePath(options["device"])
		}
		info, err := os.Stat(volume.Source)
		switch {
		case volume.Type == types.VolumeTypeTmpfs:
			s.Tmpfs = append(s.Tmpfs, mount.Target)
			continue
		case volume.Type == types.VolumeTypeVolume && !strings.HasPrefix(volume.Source, ".") && (volume.Volume == nil || volume.Volume.Subpath == ""):
			mount.Volume = cmp.Or(volume.Source, c.Name+"@"+strconv.Itoa(i+1))
		case volume.Type != types.VolumeTypeBind:
			s.Unsupported = append(s.Unsupported, "the volume at "+mount.Target)
			continue
		case strings.HasSuffix(volume.Source, ".sock") || err == nil && !info.IsDir() && !info.Mode().IsRegular():
			s.Unsupported = append(s.Unsupported, "the socket or device "+volume.Source)
			continue
		case err != nil:
			s.Unsupported = append(s.Unsupported, volume.Source+", which does not exist: it gets an empty folder")
			fallthrough
		default:
			mount.Bind = volume.Source
		}
		s.Mounts = append(s.Mounts, mount)
	}
}

// addFile adds a read-only mount for a Compose secret or config. A relative target path is resolved against folder.
func (s *Service) addFile(
	project *types.Project,
	folder string,
	use types.FileReferenceConfig,
	file types.FileObjectConfig,
) {
	target := cmp.Or(use.Target, use.Source)
	if !path.IsAbs(target) {
		target = path.Join(folder, target)
	}
	if file.External {
		s.Unsupported = append(s.Unsupported, "the external file "+target)
		return
	}
	s.Mounts = append(s.Mounts, Mount{
		Target:   target,
		Bind:     file.File,
		Content:  cmp.Or(file.Content, project.Environment[file.Environment]),
		ReadOnly: true,
	})
}

func unsupported(c types.ServiceConfig) []string {
	asked := map[string]bool{
		"privileged": c.Privileged,
		"cap_add":    len(c.CapAdd) > 0,
		"devices":    len(c.Devices) > 0,
		"pid":        c.Pid != "",
		"gpus": len(c.Gpus) > 0 ||
			c.Deploy != nil && c.Deploy.Resources.Reservations != nil &&
				len(c.Deploy.Resources.Reservations.Devices) > 0,
		"volumes_from":        len(c.VolumesFrom) > 0,
		"use_api_socket":      c.UseAPISocket,
		"group_add":           len(c.GroupAdd) > 0,
		"read_only":           c.ReadOnly,
		"extra_hosts":         len(c.ExtraHosts) > 0,
		"network_mode":        c.NetworkMode != "" && c.NetworkMode != "bridge",
		"post_start":          len(c.PostStart) > 0,
		"pre_stop":            len(c.PreStop) > 0,
		"replicas (one runs)": c.GetScale() > 1,
	}
	maps.DeleteFunc(asked, func(_ string, is bool) bool { return !is })
	return slices.Sorted(maps.Keys(asked))
}
