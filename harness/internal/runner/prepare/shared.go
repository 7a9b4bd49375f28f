// Package prepare does the work that all runs of one command share: it builds programs, installs their dependencies,
// loads schemas and runs setup programs. [Shared.Begin] then returns the [Resources] for each run.
//
//   - shared.go detects what the machine supports, and run.go assembles the Resources
//   - build.go builds programs, container.go unpacks images, and program.go builds command lines
//   - setup.go creates store templates, setup_program.go runs a setup program, and setup_cache.go caches its result
package prepare

import (
	"context"
	"crypto/rand"
	"crypto/tls"
	"encoding/hex"
	"errors"
	"fmt"
	"maps"
	"os"
	"slices"
	"sync"
	"sync/atomic"

	"golang.org/x/sync/errgroup"

	"lostreply/harness/internal/cache"
	"lostreply/harness/internal/items"
	"lostreply/harness/internal/runner/timeline"
	"lostreply/harness/internal/sandbox"
	"lostreply/harness/internal/sandbox/process"
	"lostreply/harness/internal/sandbox/trust"
	"lostreply/harness/internal/store/all"
	"lostreply/harness/internal/variant/build"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// Options are the settings for all scenarios of one lostreply command.
type Options struct {
	// Variant is a mutation, or a variant in system.yaml. It replaces the variants of the scenarios.
	Variant string
	// Effects makes the stores record their effects, for the history.
	Effects bool
	// KeepDatabases keeps the databases after the run. KeptDatabases says how to connect to them.
	KeepDatabases bool
	// HideFacts omits the results of the system's named queries from a failed check.
	HideFacts bool
	// SaveResults is true if the results are saved. They then include the workers' full output.
	SaveResults bool
	// SetupCache says whether the results of setup programs are kept between commands.
	SetupCache SetupCache
	// Out is the output directory, if any. Files written there don't count as changes to the project.
	Out string
	// Log gets a line for each slow operation, and for warnings. It may be nil.
	Log func(line string)
	// Progress receives status updates while an image is unpacked or a setup program runs, and "" at the end. It may be
	// nil.
	Progress func(line string)
	// Advice is logged once, after the first warning about the machine. It may be empty.
	Advice string
	// HideMachineWarnings suppresses the warnings about a missing sandbox or virtual clock.
	HideMachineWarnings bool
	// OnLayerProblem, if set, replaces Log for the warnings about a sandbox's file system overlays.
	OnLayerProblem func(problem string)
}

func (o Options) warnOfLayer(problem string) {
	if o.OnLayerProblem != nil {
		o.OnLayerProblem(problem)
		return
	}
	o.Log("warning: " + problem)
}

func (o Options) warnOfMachine(line string) {
	if o.HideMachineWarnings {
		return
	}
	o.Log(line)
	if o.Advice != "" {
		o.Log(o.Advice)
	}
}

// Shared holds the resources that all scenarios of one lostreply command share.
type Shared struct {
	options Options
	runID   string // a random name, in the markers of all processes
	keeper  *process.Keeper
	cache   string // the cache's directory
	// releaseCache allows others to delete from the cache. Call it only when nothing uses the cache.
	releaseCache func() error
	runs         atomic.Int64 // how many runs of scenarios nameRun has named

	builder  build.Builder
	builds   sync.Map // *once[string] by buildKey
	installs installs
	images   sync.Map // *once[*trustingImage] by image.Wanted, as a string

	authority       *once[*savedAuthority]
	authorityFolder string // for Close; empty until the authority is made
	isolation       *once[isolation]
	sandboxes       *sandbox.Factory // that of isolation, for Close
	drivers         drivers
	clocks          timeline.Clocks
	whyReal         *once[string]
	setup           sync.Mutex // held while SetupSlot is in use

	setupResults sync.Map // setupResult by setupKey
	setupErrors  sync.Map // see runSetupOnce
	setupTimes   sync.Map // time.Duration by date: see setupTime
	savedSetups  sync.Map // *savedSetup by its directory
	// wantedBySetup has a RefusedConnection by *scenario.System: see WantedBySetup.
	wantedBySetup sync.Map
}

// Open starts the keeper process, which cleans up if lostreply is killed. Everything else starts on demand. Call Close
// at the end.
func Open(options Options) (*Shared, error) {
	options.Log = deduplicated(options.Log)
	if err := process.BecomeSubreaper(); err != nil {
		return nil, fmt.Errorf("prepare the run: %w", err)
	}
	name := make([]byte, 6)
	_, _ = rand.Read(name) // it never fails
	folder := cache.DefaultDir()
	release, err := cache.Use(folder)
	if err != nil {
		return nil, err
	}
	shared := &Shared{
		options: options, runID: hex.EncodeToString(name), cache: folder, releaseCache: release,
		builder:  build.Builder{CacheDir: folder},
		installs: installs{npm: build.Installer{CacheDir: folder, Log: options.Log}},
	}
	shared.authority = newOnce(shared.makeAuthority)
	shared.isolation = newOnce(shared.isolate)
	shared.whyReal = newOnce(shared.chooseClock)
	keeper, err := process.StartKeeper(shared.runID)
	if err != nil {
		return nil, errors.Join(fmt.Errorf("prepare the run: %w", err), release())
	}
	shared.keeper = keeper
	shared.openDrivers()
	return shared, nil
}

// deduplicated returns a function that logs each line only the first time. If log is nil, nothing is logged.
func deduplicated(log func(string)) func(string) {
	var mutex sync.Mutex
	logged := map[string]bool{}
	return func(line string) {
		mutex.Lock()
		defer mutex.Unlock()
		if log != nil && !logged[line] {
			log(line)
		}
		logged[line] = true
	}
}

// CacheDir returns the directory of lostreply's cache. It removes the entries of its subdirectories when they are old.
func (shared *Shared) CacheDir() string { return shared.cache }

// SavesResults returns Options.SaveResults.
func (shared *Shared) SavesResults() bool { return shared.options.SaveResults }

// nameRun returns a unique name for one run of a scenario. The name is part of each marker: the environment variable by
// which lostreply finds a worker's processes. If two runs had the same name, one would end the other's processes.
func (shared *Shared) nameRun(s *scenario.Scenario) string {
	return fmt.Sprintf("%s:%s:%d", s.System.Name.Value, s.Name(), shared.runs.Add(1))
}

// Prepare prepares the stores of all scenarios, and builds the programs of the first; the others are built on demand.
// It returns the first failure, such as a missing PostgreSQL or a compile error.
func (shared *Shared) Prepare(ctx context.Context, scenarios []*scenario.Scenario) error {
	for _, s := range scenarios {
		if err := shared.mayRun(ctx, s.System); err != nil {
			return err
		}
	}
	group, ctx := errgroup.WithContext(ctx)
	group.Go(func() error {
		_, err := shared.whyReal.get(ctx)
		return err
	})
	runnable := shared.runnable(ctx, scenarios)
	group.Go(func() error {
		for _, s := range runnable {
			if err := shared.GetImages(ctx, s.System); err != nil {
				return err
			}
		}
		return shared.prepareStores(ctx, runnable...)
	})
	group.Go(func() error {
		if err := shared.Expect(runnable); err != nil {
			return err
		}
		return shared.buildAll(ctx, runnable[:min(1, len(runnable))], shared.options.Log)
	})
	return group.Wait()
}

// Close frees the shared resources. It returns an error that names any leaked processes.
func (shared *Shared) Close(ctx context.Context) error {
	failures := []error{os.RemoveAll(shared.authorityFolder)}
	for _, kind := range slices.Backward(all.Kinds) {
		failures = append(failures, shared.drivers.byKind[kind].Close(ctx))
	}
	if shared.sandboxes != nil { // after the servers, which run in sandboxes and on clocks
		failures = append(failures, shared.clocks.Close(), shared.sandboxes.Close())
	}
	leftovers, err := shared.keeper.Close()
	failures = append(failures, err)
	for _, line := range leftovers {
		failures = append(failures, errors.New(scenario.NewVariables().Secrets().Redact(line)))
	}
	if err := shared.releaseCache(); err != nil {
		shared.options.Log(err.Error()) // harmless: the cache just stays larger
	}
	return errors.Join(failures...)
}

// once makes a value at the first call of get. Later calls return the same value or error. If making it failed because
// the context had ended, the next call tries again.
type once[T any] struct {
	make  func(ctx context.Context) (T, error)
	mutex sync.Mutex
	made  bool
	value T
	err   error
}

func newOnce[T any](make func(ctx context.Context) (T, error)) *once[T] {
	return &once[T]{make: make}
}

func (o *once[T]) get(ctx context.Context) (T, error) {
	o.mutex.Lock()
	defer o.mutex.Unlock()
	if !o.made {
		o.value, o.err = o.make(ctx)
		o.made = o.err == nil || ctx.Err() == nil
	}
	return o.value, o.err
}

// networkVariable is the environment variable that turns sandboxes off, with the value "shared".
const networkVariable = "LOSTREPLY_NETWORK"

// alpnProtocols lists the protocols that lostreply offers over TLS (RFC 7301). The first one that the client knows is
// used. So HTTP/2 is used only if the client knows nothing else, as with gRPC.
var alpnProtocols = slices.Concat([]string{"http/1.1", "http/1.0"}, all.ALPN(), []string{"h2"})

// isolation says whether the programs of a run get a sandbox. Exactly one field is set.
type isolation struct {
	maker     *sandbox.Factory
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
	maker, err := sandbox.NewFactory(sandbox.Config{
		TLS:       &tls.Config{GetCertificate: authority.Certificate, NextProtos: alpnProtocols},
		Overrides: coversOf(authority.files.SystemBundles()), Keeper: shared.keeper, Log: shared.options.warnOfLayer,
	})
	if forbidden, ok := errors.AsType[sandbox.ForbiddenError](err); ok {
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

// mayRun returns an error if the programs of a system would get no sandbox, and are not declared safe without one.
func (shared *Shared) mayRun(ctx context.Context, system *scenario.System) error {
	isolation, err := shared.isolation.get(ctx)
	if err != nil || isolation.whyShared == nil || system.SafeWithoutSandbox {
		return err
	}
	return fmt.Errorf("nothing has run, because without a sandbox the programs of %s could change real files and call "+
		"real servers: %w\nIf they can do no harm, add `safe_without_sandbox: true` to that file",
		system.File, isolation.whyShared)
}

// openSandbox makes a sandbox for the programs of a system. It is nil if the machine allows none.
func (shared *Shared) openSandbox(
	ctx context.Context, system *scenario.System, options sandbox.Options,
) (*sandbox.Sandbox, error) {
	isolation, err := shared.isolation.get(ctx)
	if err != nil {
		return nil, err
	}
	if errors.As(isolation.whyShared, new(sandbox.ForbiddenError)) {
		shared.options.warnOfMachine(fmt.Sprintf("programs get no sandbox, and can reach real services and files: %v",
			isolation.whyShared))
	}
	for _, program := range system.Programs.Entries {
		options.Projects = append(options.Projects, system.Path(program.Value.Folder.Value))
		c, err := shared.containerOf(ctx, system, program.Name)
		if err != nil {
			return nil, err
		}
		if c != nil {
			options.Containers = append(options.Containers, c.root)
		}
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
		addresses[program.Name] = items.Without(program.Value.Host, scenario.Place.IsLocal)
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
	covers sync.Map // []sandbox.FileOverride by trust.Program.Key
}

// coversFor returns the file replacements that make a program trust the certificate authority.
func (a *savedAuthority) coversFor(program trust.Program) []sandbox.FileOverride {
	covers, found := a.covers.Load(program.Key())
	if !found {
		covers, _ = a.covers.LoadOrStore(program.Key(), coversOf(a.files.Bundles(program)))
	}
	return covers.([]sandbox.FileOverride)
}

func (shared *Shared) makeAuthority(context.Context) (*savedAuthority, error) {
	authority, err := trust.NewAuthority()
	if err != nil {
		return nil, fmt.Errorf("make the run's certificate authority: %w", err)
	}
	folder, err := os.MkdirTemp("", "lostreply-tls-")
	if err != nil {
		return nil, fmt.Errorf("make the run's certificate authority: %w", err)
	}
	shared.authorityFolder = folder
	if err := shared.keeper.WatchDirectory(folder); err != nil {
		return nil, err
	}
	files, err := authority.Save(folder)
	return &savedAuthority{Authority: authority, files: files}, err
}

// WhyRealClock says why programs run in real time. It is empty if they get a virtual clock.
func (shared *Shared) WhyRealClock(ctx context.Context) string {
	why, _ := shared.whyReal.get(ctx) // a run reports the error
	return why
}

// chooseClock finds out whether this machine allows a virtual clock.
func (shared *Shared) chooseClock(ctx context.Context) (whyReal string, err error) {
	isolation, err := shared.isolation.get(ctx)
	switch choice := os.Getenv(timeline.ClockVariable); {
	case err != nil:
		return "", err
	case choice != "" && choice != "real" && choice != "virtual":
		return "", fmt.Errorf("%s=%s: expected real or virtual", timeline.ClockVariable, choice)
	case choice == "real":
		return timeline.ClockVariable + " is real", nil
	case isolation.maker == nil:
		return "they have no sandbox", nil
	}
	_, err = shared.clocks.Of(isolation.maker, timeline.SetupSlot)
	if errors.As(err, new(sandbox.ForbiddenError)) {
		return err.Error(), nil
	}
	return "", err
}

// coversOf returns the sandbox file overrides that replace the machine's CA bundles with copies that include
// lostreply's certificate authority.
func coversOf(bundles []trust.Bundle) []sandbox.FileOverride {
	covers := make([]sandbox.FileOverride, 0, len(bundles))
	for _, bundle := range bundles {
		covers = append(covers, sandbox.FileOverride{Target: bundle.Target, With: bundle.Source})
	}
	return covers
}
