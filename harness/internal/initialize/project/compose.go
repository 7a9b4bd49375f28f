package project

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"net/url"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"lostreply/harness/internal/compose"
	"lostreply/harness/internal/items"
	"lostreply/harness/internal/store"
	"lostreply/harness/internal/store/all"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// Compose selects the Docker Compose files and services to test.
type Compose struct {
	Files []string
	// Images lists image archives written by `docker save`.
	Images []string
	// Without lists the services to exclude, and Profiles the Compose profiles to enable.
	Without, Profiles []string
	// Setup lists services to run as part of the setup, even though no other service waits for their completion.
	Setup []string
}

// Application maps the services of a Compose project to workers, setup programs and lostreply's own stores.
type Application struct {
	// Workers lists the programs under test, in start order.
	Workers []Program
	// Plan describes the mapping to the user: one line per service, plus one for its unsupported features.
	Plan []string

	system  scenario.System // paths are relative to the working directory
	files   Compose
	project *compose.Project
	stores  map[string]string // store name by service name
}

// mailImages are the usual images of mail catchers.
var mailImages = []string{
	"mailcatcher", "mailcrab", "maildev", "mailhog", "mailpit", "papercut-smtp", "postfix", "smtp", "smtp4dev",
}

// Read loads the Compose files, and maps each enabled service to a worker, a setup program, a store or the fake mail
// server.
func (c Compose) Read() (*Application, error) {
	project, err := compose.Load(c.Files)
	if err != nil {
		return nil, err
	}
	for _, name := range c.Without {
		if project.Service(name) == nil {
			return nil, errors.New("--without: " + yaml.Unknown("service", name, project.Names()))
		}
	}
	a := &Application{files: c, project: project, stores: map[string]string{}}
	width := len(slices.MaxFunc(append(project.Names(), ""), func(x, y string) int { return len(x) - len(y) }))
	var setups, helpers []*compose.Service
	for _, service := range project.Services {
		var becomes string
		var lacks []string
		repository, tag := splitImage(service.Images[0])
		kind, isHelper := kindOf(service)
		switch whyOff := c.whyDisabled(project, service); {
		case whyOff != "":
			becomes = "skipped: " + whyOff
		case c.isSetup(project, service):
			setups, lacks = append(setups, service), service.Unsupported
			becomes = "part of the setup, " + fromImage(service)
			for _, worker := range a.Workers {
				if service.DependsOn[worker.Service] != "" {
					lacks = append(lacks, "a running "+worker.Service+", as the setup comes first")
				}
			}
		case isHelper && len(c.serversOf(project, kind)) > 0:
			helpers = append(helpers, service)
			becomes = "skipped: lostreply's " + kind.Name + " replaces it too"
		case kind != nil && !isHelper:
			becomes, lacks = a.addStore(c, service, kind, repository, tag)
		case slices.Contains(mailImages, repository):
			becomes = "lostreply's mail server"
		default:
			a.Workers, lacks = append(a.Workers, programOf(service)), service.Unsupported
			becomes = "a program, " + fromImage(service)
			before := ", at localhost:"
			for _, port := range slices.Sorted(maps.Keys(service.Published)) {
				becomes, before = fmt.Sprint(becomes, before, port), " and :"
			}
		}
		a.Plan = append(a.Plan, fmt.Sprintf("  %-*s  %s", width, service.Name, becomes))
		if len(lacks) > 0 {
			a.Plan = append(a.Plan, fmt.Sprintf("  %*s  without %s", width, "", strings.Join(lacks, "; ")))
		}
	}
	a.addPoolers(c, helpers)
	a.addSetups(setups)
	return a, nil
}

// Check returns an error if the Compose definition of a worker or setup program is invalid. Call it after printing
// Plan.
func (a *Application) Check() (err error) {
	for _, service := range a.project.Services {
		_, isSetup := yaml.Get(a.system.Programs, nameOf(service.Name))
		isWorker := slices.Contains(a.Workers, programOf(service))
		if service.Err != nil && (isSetup || isWorker) {
			its := fmt.Errorf("service %s: %w (--without %[1]s leaves it out)", service.Name, service.Err)
			err = errors.Join(err, its)
		}
	}
	return err
}

// HasServices reports whether every name is a service in the Compose files.
func (a *Application) HasServices(names []string) bool {
	return !slices.ContainsFunc(names, func(name string) bool { return a.project.Service(name) == nil })
}

// hosts returns the names and aliases of all services, so that they can be exempted from secret redaction.
func (a *Application) hosts() (hosts []string) {
	for _, service := range a.project.Services {
		hosts = append(append(hosts, service.Name), service.Hosts...)
	}
	return hosts
}

// whyDisabled returns the reason why a service is not run, or "" if it is.
func (c Compose) whyDisabled(project *compose.Project, service *compose.Service) string {
	turnedOn := slices.Concat(c.Profiles, project.Profiles)
	isOn := func(profile string) bool { return slices.Contains(turnedOn, profile) || slices.Contains(turnedOn, "*") }
	lacksProfile := len(service.Profiles) > 0 && !slices.ContainsFunc(service.Profiles, isOn)
	switch {
	case slices.Contains(c.Without, service.Name):
		return "excluded by --without"
	case lacksProfile && !slices.Contains(c.Setup, service.Name):
		return "it needs --profile " + service.Profiles[0]
	}
	return ""
}

// isSetup reports whether --setup names the service, or another service waits for its completion.
func (c Compose) isSetup(project *compose.Project, service *compose.Service) bool {
	awaitsItsEnd := func(other *compose.Service) bool {
		if other.DependsOn[service.Name] != compose.Completed {
			return false
		}
		return c.whyDisabled(project, other) == "" || slices.Contains(c.Without, other.Name)
	}
	return slices.Contains(c.Setup, service.Name) || slices.ContainsFunc(project.Services, awaitsItsEnd)
}

func fromImage(service *compose.Service) string {
	if service.IsBuilt {
		return "from " + service.Images[0] + " as last built"
	}
	return "from " + service.Images[0]
}

// splitImage returns "postgres" and "16-alpine" for example.com/library/postgres:16-alpine@sha256:….
func splitImage(image string) (repository, tag string) {
	image, _, _ = strings.Cut(image, "@")
	repository, tag, _ = strings.Cut(path.Base(image), ":")
	return repository, tag
}

// kindOf returns the kind of store that a service runs, or nil. It matches by image name, and then by ports. isHelper
// is true for a companion of the store, such as a connection pooler.
func kindOf(service *compose.Service) (_ *store.Kind, isHelper bool) {
	repository, _ := splitImage(service.Images[0])
	for _, kind := range all.Kinds {
		isHelper = slices.Contains(kind.Helpers, repository)
		if isHelper || slices.Contains(kind.Images, repository) {
			return kind, isHelper
		}
	}
	for _, kind := range all.Kinds {
		isOtherPort := func(port uint16) bool { return !slices.Contains(kind.Ports, port) }
		hasOnlyItsPorts := len(service.Ports) > 0 && !slices.ContainsFunc(service.Ports, isOtherPort)
		if !kind.SharesPorts && hasOnlyItsPorts {
			return kind, false
		}
	}
	return nil, false
}

// serversOf returns the enabled services that run a store of the given kind.
func (c Compose) serversOf(project *compose.Project, kind *store.Kind) []*compose.Service {
	return items.Filter(project.Services, func(service *compose.Service) bool {
		its, isHelper := kindOf(service)
		isServer := its == kind && !isHelper
		return isServer && c.whyDisabled(project, service) == "" && !c.isSetup(project, service)
	})
}

// nameOf converts a Compose service name to a valid, unreserved program name.
func nameOf(service string) string {
	name := strings.ReplaceAll(strings.TrimLeft(service, "._-"), ".", "_")
	if name == scenario.UnnamedJob || name == setupProgram {
		return name + "_service"
	}
	return name
}

func programOf(service *compose.Service) Program {
	return Program{Name: nameOf(service.Name), Service: service.Name}
}

// addStore replaces a Compose service with lostreply's own server. It returns a description and the unsupported
// features, for Application.Plan.
func (a *Application) addStore(
	c Compose,
	service *compose.Service,
	kind *store.Kind,
	repository, tag string,
) (becomes string, lacks []string) {
	becomes = "lostreply's " + kind.Name
	if kind.FromImage != nil {
		var version string
		version, lacks = kind.FromImage(&a.system, repository, tag)
		becomes += version
	}
	places := c.placesOf(a.project, service, kind, kind.Ports[:1])
	if kind.Key != "" {
		if !a.system.AddServer(kind.Key) {
			becomes += ", the same as above"
		}
		a.system.Servers[kind.Key].Places = append(a.system.Servers[kind.Key].Places, places...)
		return becomes, lacks
	}
	database, name := kind.NewDatabase(), nameOf(service.Name)
	if len(a.system.Databases.Entries) == 0 {
		name = mainDatabase
	}
	database.Places, database.Superuser = places, kind.Superuser // like the image's default user
	for _, script := range initScripts(service, kind) {
		for _, variable := range kind.NameVariables {
			database.Alias = cmp.Or(database.Alias, service.Env[variable])
		}
		switch filepath.Ext(script) {
		case ".sql":
			database.Schema = append(database.Schema, text(script))
		case ".sh":
			program := scenario.Program{Command: []yaml.Text{text("bash"), text(script)}}
			programName := fmt.Sprint(name, "_init_", len(database.Setup)+1)
			for _, variable := range sortedKeys(service.Env) {
				yaml.Set(&program.Env, variable, text(fmt.Sprintf("${compose.%s.%s}", service.Name, variable)))
			}
			yaml.Set(&a.system.Programs, programName, program)
			database.Setup = append(database.Setup, text(programName))
		case ".js":
			lacks = append(lacks, script+": run it with --setup")
			continue
		default:
			lacks = append(lacks, script+": give it as a plain file")
			continue
		}
		becomes += ", then " + filepath.Base(script)
	}
	yaml.Set(&a.system.Databases, name, database)
	a.stores[service.Name] = name
	return becomes, lacks
}

// placesOf returns the addresses of a Compose service that need an explicit route to the store. It considers the
// default ports and those configured in the file.
func (c Compose) placesOf(
	project *compose.Project,
	service *compose.Service,
	kind *store.Kind,
	usual []uint16,
) (places scenario.Places) {
	// If there is only one store of a kind, its default ports are already routed to it for every host name.
	hasTwin := kind.Key == "" && len(c.serversOf(project, kind)) > 1
	add := func(host string, ports []uint16) {
		for _, port := range ports {
			place := scenario.Place{Host: host, Port: port}
			mustBeListed := hasTwin || !slices.Contains(kind.Ports, port)
			if mustBeListed && !slices.Contains(places, place) {
				places = append(places, place)
			}
		}
	}
	for _, host := range service.Hosts {
		add(host, slices.Concat(usual, service.Ports, portsOf(service)))
	}
	add("localhost", slices.Sorted(maps.Keys(service.Published)))
	return places
}

// addPoolers routes each connection pooler's addresses to the database that it depends on or names, or else to the
// first one.
func (a *Application) addPoolers(c Compose, helpers []*compose.Service) {
	for _, helper := range helpers {
		kind, _ := kindOf(helper)
		if kind.Key != "" { // a broker's companion speaks a different protocol
			continue
		}
		servers := c.serversOf(a.project, kind)
		used := slices.IndexFunc(servers, func(server *compose.Service) bool { return uses(helper, server) })
		name := a.stores[servers[max(used, 0)].Name]
		database, _ := yaml.Get(a.system.Databases, name)
		database.Places = append(database.Places, c.placesOf(a.project, helper, kind, kind.Ports)...)
		yaml.Set(&a.system.Databases, name, database)
	}
}

// uses reports whether service depends on server, or names its host in an environment variable.
func uses(service, server *compose.Service) bool {
	for name, value := range service.Env {
		address, err := url.Parse(value)
		isItsURL := err == nil && slices.Contains(server.Hosts, address.Hostname())
		isItsHost := strings.Contains(name, "HOST") && slices.Contains(server.Hosts, value)
		if isItsURL || isItsHost {
			return true
		}
	}
	return service.DependsOn[server.Name] != ""
}

// portsOf returns the ports that a server's command or variables set, as in --port 6380 or PGPORT=5433.
func portsOf(service *compose.Service) (ports []uint16) {
	words := strings.Fields(strings.ReplaceAll(strings.Join(service.Command, " "), "=", " "))
	for _, name := range sortedKeys(service.Env) {
		words = append(words, name, service.Env[name])
	}
	for i, word := range words[:max(len(words)-1, 0)] {
		var port uint16
		_, err := fmt.Sscan(words[i+1], &port)
		setsPort := word == "-p" || strings.HasSuffix(strings.ToLower(word), "port")
		if setsPort && err == nil && port != 0 {
			ports = append(ports, port)
		}
	}
	return ports
}

// initDir is the directory whose scripts database images run on their first start, in alphabetical order.
const initDir = "/docker-entrypoint-initdb.d"

// initScripts returns the host files that a service mounts into initDir, relative to the working directory.
func initScripts(service *compose.Service, kind *store.Kind) (scripts []string) {
	byName := map[string]string{}
	for _, mount := range service.Mounts {
		if path.Dir(mount.Target) == initDir {
			name := path.Base(mount.Target)
			byName[name] = cmp.Or(mount.Bind, "the content of "+name+" in the Compose file")
		}
		if entries, _ := os.ReadDir(mount.Bind); mount.Target == initDir {
			for _, entry := range entries {
				byName[entry.Name()] = filepath.Join(mount.Bind, entry.Name())
			}
		}
	}
	for _, name := range sortedKeys(byName) {
		if file, err := relativeTo(".", byName[name]); err == nil && isRunBy(kind, name) {
			scripts = append(scripts, file)
		}
	}
	return scripts
}

// isRunBy reports whether a store's image would run an init script with this name, such as 01-tables.sql.gz.
func isRunBy(kind *store.Kind, name string) bool {
	switch {
	case strings.HasSuffix(name, ".sh"):
		return true
	case kind.SQL:
		return strings.Contains(name, ".sql")
	}
	return strings.HasSuffix(name, ".js")
}

// addSetups registers each service as a setup program of the databases that it depends on, or else of the main
// database.
func (a *Application) addSetups(services []*compose.Service) {
	for _, service := range services {
		yaml.Set(&a.system.Programs, nameOf(service.Name), scenario.Program{Service: text(service.Name)})
		names := a.databasesOf(service)
		if len(names) == 0 {
			names = []string{mainDatabase}
		}
		for _, name := range slices.Compact(slices.Sorted(slices.Values(names))) {
			database, _ := yaml.Get(a.system.Databases, name)
			database.Setup = append(database.Setup, text(nameOf(service.Name)))
			yaml.Set(&a.system.Databases, name, database)
		}
	}
}

func (a *Application) databasesOf(service *compose.Service) (names []string) {
	for name := range service.DependsOn {
		if database := a.stores[name]; database != "" {
			names = append(names, database)
		} else if other := a.project.Service(name); other != nil {
			names = append(names, a.databasesOf(other)...)
		}
	}
	return names
}

// addTo adds the application's files, stores and setup programs to a system, unless it has them already. workDir is the
// working directory, relative to system.yaml.
func (a *Application) addTo(system *scenario.System, workDir string) {
	relative := func(file string) string {
		if filepath.IsAbs(file) {
			return file
		}
		return filepath.Join(workDir, file)
	}
	system.Compose = nil
	for _, file := range a.files.Files {
		system.Compose = append(system.Compose, relative(file))
	}
	for _, file := range a.files.Images {
		system.Images = union(system.Images, []string{relative(file)})
	}
	system.Postgres = cmp.Or(system.Postgres, a.system.Postgres)
	for key, server := range a.system.Servers {
		if system.AddServer(key) {
			system.Servers[key] = server
		}
	}
	for _, each := range a.system.Databases.Entries {
		database, isDeclared := yaml.Get(system.Databases, each.Name)
		if !isDeclared {
			database = each.Value
			database.Schema, database.Setup = nil, nil
			for _, file := range each.Value.Schema {
				database.Schema = append(database.Schema, text(relative(file.Value)))
			}
		}
		for _, program := range each.Value.Setup {
			if !slices.Contains(scenario.Names(database.Setup).Values(), program.Value) {
				database.Setup = append(database.Setup, program)
			}
		}
		yaml.Set(&system.Databases, each.Name, database)
	}
	for _, each := range a.system.Programs.Entries {
		if each.Value.Service.Value == "" {
			each.Value.Folder = text(workDir)
		}
		if _, isDeclared := yaml.Get(system.Programs, each.Name); !isDeclared {
			yaml.Set(&system.Programs, each.Name, each.Value)
		}
	}
}
