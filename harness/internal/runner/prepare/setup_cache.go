package prepare

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"lostreply/harness/internal/cache"
	"lostreply/harness/internal/runner/timeline"
	"lostreply/harness/internal/store"
	"lostreply/harness/internal/store/all"
	"lostreply/harness/realtime"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// SetupCache controls whether the results of setup programs, such as migrations, are cached between invocations. It
// applies only to runs with a fixed start date: those of `init`, of searches, and with `clock.start`.
type SetupCache int

// The cache modes.
const (
	NoSetupCache      SetupCache = iota
	UseSetupCache                // take a result if nothing has changed since it was saved
	RefreshSetupCache            // run the setup programs, and save their result
)

// setupKeyVariable names the environment variable for a user-defined setup cache key, such as a hash of the migrations.
// The key replaces the checks of the project's files, the environment and lostreply's version, which all appear to
// change in every CI run.
const setupKeyVariable = "LOSTREPLY_SETUP_KEY"

// worthSaving is the minimum real duration of a setup whose result is cached on disk.
const worthSaving = 3 * time.Second

// savedSetup is an entry of the cache: all stores and files of a system after its setup programs, at one date.
//
//	setup.json    this value
//	stores/NAME   see store.Saver
//	layers/N      the files that the setup programs have written
type savedSetup struct {
	files               // before the setup
	Ended time.Time     // the date that the programs saw at its end
	Took  time.Duration // see Shared.setupTime
	// Dropped is that of setupResult.
	Dropped []string

	folder  string
	inputs  inputs
	isSaved bool // the directory has a result that is still valid
}

// setupEntry returns the cache entry for the results of a scenario's setup programs, or nil if caching does not apply.
// The first call restores the cached files if they are still valid. The caller holds Shared.setup.
func (shared *Shared) setupEntry(ctx context.Context, s *scenario.Scenario) (*savedSetup, error) {
	stores := storesWithSetup(s)
	cannotSave := func(each scenario.Store) bool {
		_, saves := shared.drivers.byKind[all.KindOf(each)].(store.Saver)
		return !saves
	}
	hasFixedDate := !s.ClockOf().Start.IsZero() // otherwise the dates in the setup's data would be out of date
	isWanted := shared.options.SetupCache != NoSetupCache && hasFixedDate && len(stores) > 0
	if !isWanted || shared.WhyRealClock(ctx) != "" || slices.ContainsFunc(stores, cannotSave) {
		return nil, nil
	}
	in := shared.setupInputs(ctx, s)
	folder := shared.setupFolder(in)
	if known, found := shared.savedSetups.Load(folder); found {
		return known.(*savedSetup), nil
	}
	entry := &savedSetup{folder: folder, inputs: in}
	if !shared.readSetup(s, entry) {
		entry.files = shared.filesNow(s.System)
		shared.savedSetups.Store(folder, entry)
		return entry, nil
	}
	layers, err := shared.sandboxes.Import(filepath.Join(folder, "layers"))
	if err != nil {
		return nil, fmt.Errorf("take the setup's files from the cache (--fresh runs it again): %w", err)
	}
	shared.keepResultOfSetup(s, setupResult{Dropped: entry.Dropped, files: layers, saved: folder})
	entry.isSaved = cache.Touch(folder)
	shared.remember(shared.setupOwner(s), in)
	shared.savedSetups.Store(folder, entry)
	shared.clocks.NoteSetupEnd(s.ClockOf().Start, entry.Ended)
	shared.addSetupTime(s.ClockOf().Start, entry.Took)
	why := "your files have"
	if os.Getenv(setupKeyVariable) != "" {
		why = setupKeyVariable + " has"
	}
	shared.options.Log("the setup's result comes from the cache, as " + why + " not changed (--fresh runs it again)")
	return entry, nil
}

// savedStore returns the path of a store's cached state after its setup programs, or "" if no cached state is in use.
func (shared *Shared) savedStore(s *scenario.Scenario, definition scenario.Store) string {
	result, _ := shared.resultOfSetup(s)
	if result.saved == "" || len(definition.Setup) == 0 {
		return ""
	}
	return filepath.Join(result.saved, "stores", definition.Name)
}

func storesWithSetup(s *scenario.Scenario) []scenario.Store {
	return slices.DeleteFunc(s.System.Stores(), func(each scenario.Store) bool { return len(each.Setup) == 0 })
}

// setupInputs returns the setup's inputs, except for the project's files.
func (shared *Shared) setupInputs(ctx context.Context, s *scenario.Scenario) inputs {
	in := inputs{}
	var definition strings.Builder
	fmt.Fprintln(&definition, shared.setupOwner(s), s.System.Postgres)
	for _, each := range storesWithSetup(s) {
		fmt.Fprintln(&definition, each.Name, each.Kind.Name, each.Superuser, each.Schema.Values(), routingOf(s, each))
		for _, name := range each.Setup {
			fmt.Fprintln(&definition, yaml.Print(yaml.Encode(shared.programOf(s, name.Value))))
			shared.addContainer(ctx, in, s.System, name.Value)
		}
	}
	for _, each := range s.System.Programs.Entries {
		if each.Value.Sidecar {
			fmt.Fprintln(&definition, yaml.Print(yaml.Encode(each.Value)))
		}
	}
	variant, _ := yaml.Get(s.System.Variants, shared.VariantOf(s))
	fmt.Fprintln(&definition, yaml.Print(yaml.Encode(s.System.Install)), yaml.Print(yaml.Encode(variant.Install)))
	in["its definition in system.yaml"] = definition.String()
	in["a stubbed response"] = fmt.Sprintln(stubbedResponses(s.System))
	in["the start date"] = s.ClockOf().Start.UTC().String()
	if key := os.Getenv(setupKeyVariable); key != "" {
		in["the variable "+setupKeyVariable] = key
	} else {
		in.addEnvironment()
	}
	return in
}

// setupOwner identifies a setup while its inputs change.
func (shared *Shared) setupOwner(s *scenario.Scenario) string {
	file, _ := filepath.Abs(s.System.File)
	return file + " " + shared.VariantOf(s)
}

func (shared *Shared) setupFolder(in inputs) string {
	return filepath.Join(shared.cache, "setup", in.checksum())
}

// readSetup fills an entry from its directory, and reports whether that result is valid. If an earlier result can't be
// used, it logs why: the user is about to wait for a slow setup.
func (shared *Shared) readSetup(s *scenario.Scenario, entry *savedSetup) (isValid bool) {
	if shared.options.SetupCache == RefreshSetupCache {
		return false
	}
	var changed string
	text, err := os.ReadFile(filepath.Join(entry.folder, "setup.json"))
	if isValid = err == nil && cache.IsIntact(entry.folder) && json.Unmarshal(text, entry) == nil; !isValid {
		changed = shared.changedInput(shared.setupOwner(s), entry.inputs)
	} else if os.Getenv(setupKeyVariable) == "" {
		changed = shared.changedFile(s.System, entry.files)
	}
	if changed != "" {
		shared.options.Log("the setup runs again, as " + changed + " has changed")
	}
	return isValid && changed == ""
}

// stubbedResponses returns the distinct responses that system.yaml or --answer stubs, each with its method and path.
// The result stays the same when `init` discovers the call of an --answer.
func stubbedResponses(system *scenario.System) (responses []string) {
	for _, each := range system.Answers.Entries {
		responses = append(responses, each.Name+" "+each.Value)
	}
	for _, name := range system.CallNames() {
		call, _ := system.Call(name)
		method, paths := call.Method()
		request := method + " " + strings.Join(paths, " ") + " "
		switch {
		case call.File.Value != "":
			responses = append(responses, request+"@"+call.File.Value)
		case call.Answer == nil || call.Answer.At.File != system.File: // built in, or in a file of the project
		case call.Answer.Status == 0 && call.Answer.Body.Given():
			responses = append(responses, request+fmt.Sprint(call.Answer.Body.Plain()))
		default:
			responses = append(responses, request+yaml.Print(yaml.Encode(call.Answer)))
		}
	}
	slices.Sort(responses)
	return slices.Compact(responses)
}

// saveSetup fills an entry after the setup programs have run. If that fails, the next command just runs them again.
func (shared *Shared) saveSetup(ctx context.Context, s *scenario.Scenario, entry *savedSetup, t *timeline.Timeline) {
	if entry == nil || entry.isSaved {
		return
	}
	entry.isSaved, entry.Ended, entry.Took = true, t.Now(), shared.setupTime(s.ClockOf().Start)
	if realtime.Since(entry.Began) < worthSaving {
		_ = os.Remove(filepath.Join(entry.folder, "setup.json")) // an older result must not come back
		_ = os.Remove(shared.digestsFile(shared.setupOwner(s)))  // a fast setup needs no explanation
		return
	}
	shared.remember(shared.setupOwner(s), entry.inputs)
	partial := entry.folder + "-" + shared.runID
	result, _ := shared.resultOfSetup(s)
	entry.Dropped = result.Dropped
	err := os.MkdirAll(filepath.Join(partial, "stores"), 0o700)
	err = errors.Join(err, shared.sandboxes.Export(result.files, filepath.Join(partial, "layers")))
	for _, each := range storesWithSetup(s) {
		saver := shared.drivers.byKind[all.KindOf(each)].(store.Saver)
		err = errors.Join(err, saver.Save(ctx, shared.storeSpec(ctx, s, each, t), filepath.Join(partial, "stores", each.Name)))
	}
	if text, _ := json.Marshal(entry); err == nil {
		err = errors.Join(os.WriteFile(filepath.Join(partial, "setup.json"), text, 0o600), os.RemoveAll(entry.folder))
	}
	if err == nil {
		err = cache.Publish(partial, entry.folder)
	}
	if err = errors.Join(err, os.RemoveAll(partial)); err != nil && ctx.Err() == nil {
		shared.options.Log(fmt.Sprintf("the setup's result is not kept for the next time: %v", err))
	}
}
