package cli

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"lostreply/harness/internal/compose"
	"lostreply/harness/internal/input"
	"lostreply/harness/internal/report"
	"lostreply/harness/internal/runner/prepare"
	"lostreply/harness/internal/runner/step"
	"lostreply/harness/internal/try"
	"lostreply/harness/internal/try/project"
	"lostreply/harness/internal/try/render"
	"lostreply/harness/internal/try/verdict"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// tryCommand injects faults into an application automatically. It needs no scenario files.
type tryCommand struct {
	Commands    []string          `arg:"" optional:"" name:"command" help:"The command that starts your worker, in quotes: 'npm run worker'. Also accepts several commands, a Procfile, a Compose file, a fault-free scenario, or the names of saved jobs. Default: the last session's commands, or else the Compose file in this directory."`
	Setup       string            `help:"The command that creates your tables, such as 'npm run migrate', or the services of your Compose file that do, such as migrate,seed." placeholder:"COMMAND"`
	Without     []string          `help:"Exclude these Compose services." placeholder:"SERVICE"`
	Profile     []string          `help:"Enable these Compose profiles." placeholder:"NAME"`
	Images      []string          `help:"Load images from this archive, created by 'docker save'." placeholder:"FILE"`
	Fresh       bool              `help:"Start over: repeat --setup and all runs, instead of using cached results."`
	Job         []string          `help:"SQL or a command that submits a job. Use $${n} for the job's number, to also test two distinct jobs. To define several jobs, name each: 'refund: curl …', or 'refund after pay: curl …' if it depends on another. Default: insert a row into the table that the worker polls." placeholder:"[NAME[ after NAME]: ]SQL|COMMAND" sep:"none"`
	Webhook     []string          `help:"The URL to which a provider delivers webhooks, such as localhost:3000/webhooks/stripe. If the path does not name the provider, write NAME=URL." placeholder:"URL" sep:"none"`
	Answer      map[string]string `help:"Stub the response to this call with a body or @FILE. Default: echo the request's fields, and add an id." placeholder:"'POST /v1/x={…}'" mapsep:"none"`
	OpenAPI     []string          `name:"openapi" help:"Generate a fake service from this OpenAPI document." placeholder:"[HOST=]FILE" sep:"none"`
	Sidecar     map[string]string `help:"Serve this address with a helper program that is not under test, such as the API server in docs/guides/SUPABASE.md." placeholder:"HOST[:PORT]=COMMAND" mapsep:"none"`
	Superuser   bool              `help:"Connect to PostgreSQL as a superuser, for a setup that creates roles."`
	Ignore      []string          `help:"Refuse connections to this address without failing the run. For services that have no fake and that the job does not need." placeholder:"HOST:PORT"`
	Failures    []string          `name:"expect-failure" help:"The job is meant to save this failure state, such as texts.status=failed. Without the flag, such a job counts as broken, unless it sends that word itself." placeholder:"[JOB: ]FIELD=STATE" sep:"none"`
	ExactlyOnce bool              `help:"Also report duplicate calls to services that can't deduplicate, such as SMTP, and retries with the same idempotency key at unknown providers."`
	Variant     string            `help:"Test this variant of the system. Requires a scenario as the argument." placeholder:"NAME"`
	DryRun      bool              `help:"Run the job once without faults. Print what it does, which effects are compared, and the estimated test time."`
	All         bool              `help:"Inject every fault at every injection point. Default: the faults that can affect a result, and one or two at each other point."`
	MaxFaults   int               `help:"Stop after N faults. The riskiest are injected first." placeholder:"N"`
	Time        time.Duration     `help:"Start no new fault after this time, such as 5m, counted from the end of the setup. If nothing changes, the next try continues from there." placeholder:"DURATION"`
	Base        string            `help:"The base branch or commit of your change. Injection points that the change affects are tested first, and must fit within --time. Default: origin/main or similar." placeholder:"REF"`
	Only        []string          `help:"Inject only these kinds of faults, such as killed,race. See docs/reference/FAULTS.md." placeholder:"KIND"`
	Skip        []string          `help:"Skip these kinds of faults." placeholder:"KIND"`
	Parallel    int               `help:"Execute N runs concurrently. Default: one per CPU core, limited by memory." placeholder:"N"`
	Shard       string            `help:"Split the faults into N shards, and inject only shard I, such as 1/3. Give each shard its own --out, and merge them with join." placeholder:"I/N"`
	Out         string            `help:"Write the tests and the report into this directory. Default: lostreply-tests." default:"lostreply-tests" placeholder:"DIR"`
	Verbose     bool              `short:"v" help:"List the faults before injecting them. At the end, show where the time went, the trace of each question, and what was not tested."`
	JSON        bool              `name:"json" help:"Print the findings as JSON."`
}

func (c *tryCommand) Run(ctx context.Context) error {
	shard, shards, err := parseShard(c.Shard)
	if err != nil {
		return err
	}
	if err := render.RemoveShard(c.Out, shard, shards); err != nil {
		return err
	}
	if c.MaxFaults < 0 {
		return usageError{fmt.Errorf("--max-faults %d: expected 0 or more", c.MaxFaults)}
	}
	if c.Time < 0 {
		return usageError{fmt.Errorf("--time %s: expected a duration, such as 5m", c.Time)}
	}
	if err := checkParallel(c.Parallel); err != nil {
		return err
	}
	checksum := project.SystemChecksum(c.Out)
	recalled, err := c.recall()
	if err != nil {
		return usageError{err}
	}
	for call, body := range c.Answer {
		if err := checkStub(call, body); err != nil {
			return usageError{err}
		}
	}
	options, err := c.subject()
	if err != nil {
		return usageError{err}
	}
	options.Previous, options.Selected, options.SystemAtStart = recalled.system, recalled.selected, checksum
	options.ExactlyOnce, options.MaxFaults, options.ListFaults = c.ExactlyOnce, c.MaxFaults, c.Verbose
	options.Only, options.Skip, options.Variant, options.Parallel = c.Only, c.Skip, c.Variant, c.Parallel
	options.Time, options.Base, options.Fresh = c.Time, c.Base, c.Fresh
	options.All = c.All
	options.Folder, options.Shard, options.Shards = c.Out, shard, shards
	options.CommandLine = commandName()
	for _, word := range os.Args[1:] {
		options.CommandLine += " " + report.ShellWord(word)
	}
	if shards > 0 {
		options.Subject = fmt.Sprint(c.sameForAllShards(ctx), recalled.selected)
	}
	if c.DryRun {
		return c.dryRun(ctx, options)
	}
	result, err := withNarrator(ctx, &options, c.JSON, c.Fresh, func(shared *prepare.Shared) (render.Report, error) {
		return try.Run(ctx, shared, options)
	})
	if err != nil {
		return err
	}
	return resultPrinter{
		asJSON: c.JSON, variant: c.Variant, dir: c.Out, verbose: c.Verbose, isShard: shards > 0,
	}.print(result)
}

// checkStub validates the response body of one --answer flag.
func checkStub(call, body string) error {
	if body == "" {
		return fmt.Errorf("--answer '%s=': for an empty body, give an empty @FILE", call)
	}
	if file, isFile := strings.CutPrefix(body, "@"); isFile {
		if _, err := input.ReadFile(file); err != nil {
			return fmt.Errorf("--answer '%s=%s': %w", call, body, err)
		}
		return nil
	}
	if err := scenario.CheckAnswerBody(body); err != nil {
		return fmt.Errorf("--answer '%s': %w", call, err)
	}
	// The body is valid JSON only once its placeholders are expanded: see Answer in docs/reference/LANGUAGE.md.
	expanded := strings.NewReplacer("${count}", "0", "${ids}", "[]", "${replayed}", "true").Replace(body)
	if project.LooksLikeJSON(body) && !json.Valid([]byte(expanded)) {
		return fmt.Errorf("--answer '%s=%s': the response is not JSON: keys and strings need double quotes. "+
			"To send it as it is, give it as @FILE", call, body)
	}
	return nil
}

// recalled is the state, apart from flags, that `try` inherits from the previous session when no command is given.
type recalled struct {
	system   *scenario.System // the previous system.yaml; nil if a command was given
	selected []string         // names of the jobs to test; empty for all
}

// earlier returns the system.yaml of the previous session, or nil.
func (c *tryCommand) earlier() (*scenario.System, error) {
	if system, err := project.LoadPrevious(c.Out); system != nil || err != nil {
		return system, err
	}
	return project.LoadPrevious(render.DefaultDir)
}

// recall fills in flags from the previous session if the arguments are empty or only name its jobs. Explicit flags take
// precedence. A named --job is added to the saved jobs and tested alone, even if the same commands are given again.
func (c *tryCommand) recall() (r recalled, err error) {
	r.system, err = c.earlier()
	if r.system == nil || err != nil {
		if len(c.Commands) > 0 { // an invalid file will be regenerated
			err = nil
		}
		return recalled{}, err
	}
	last := r.system.Try
	given, after, err := project.ParseJobs(c.Job)
	if slices.Equal(c.Commands, last.Commands) && project.AreNamed(given) && project.AreNamed(last.Jobs) {
		c.Commands = nil
	}
	if slices.ContainsFunc(c.Commands, func(argument string) bool { return strings.ContainsAny(argument, " ./") }) {
		return recalled{}, nil
	}
	for _, name := range c.Commands {
		if _, isJob := last.Jobs.Get(name); isJob {
			continue
		}
		_, err := exec.LookPath(name)
		isCommand := err == nil || name == "Procfile" || npmScripts()[name] != ""
		if isCommand || last.Jobs.Len() < 2 {
			return recalled{}, nil
		}
		return recalled{}, errors.New(yaml.Unknown("job", name, last.Jobs.Names()))
	}
	jobs := last.Jobs
	for _, each := range given.Entries {
		jobs.Set(each.Name, each.Value)
	}
	for _, name := range jobs.Names() {
		if slices.Contains(c.Commands, name) || slices.Contains(given.Names(), name) {
			r.selected = append(r.selected, name)
		}
	}
	c.Commands, c.Setup, c.Job = last.Commands, cmp.Or(c.Setup, last.Setup), nil
	for _, each := range jobs.Entries {
		before, _ := last.After.Get(each.Name)
		if _, isNew := given.Get(each.Name); isNew {
			before = after[each.Name]
		}
		for _, part := range each.Value {
			c.Job = append(c.Job, strings.TrimSuffix(each.Name+" after "+before, " after ")+": "+part)
		}
	}
	c.mergeFlags(last)
	return r, err
}

// mergeFlags adds the previous session's flags for fakes and Compose to those on the command line.
func (c *tryCommand) mergeFlags(last *scenario.Try) {
	answers := map[string]string{}
	for _, each := range last.Answers.Entries {
		answers[each.Name] = each.Value
	}
	maps.Copy(answers, c.Answer)
	for _, place := range last.Ignore {
		c.Ignore = append(c.Ignore, place.String())
	}
	unique := func(list []string) []string { return slices.Compact(slices.Sorted(slices.Values(list))) }
	c.Answer, c.Ignore = answers, unique(c.Ignore)
	c.OpenAPI = unique(append(c.OpenAPI, last.OpenAPI...))
	c.Failures = unique(append(c.Failures, last.ExpectFailures...))
	c.Without = unique(append(c.Without, last.Without...))
	c.Profile = unique(append(c.Profile, last.Profiles...))
	c.Images = unique(append(c.Images, last.Images...))
	if len(c.Webhook) == 0 {
		c.Webhook = last.Webhooks
	}
	if len(c.Sidecar) == 0 {
		c.Sidecar = map[string]string{}
		for _, each := range last.Sidecars.Entries {
			c.Sidecar[each.Name] = each.Value
		}
	}
	c.ExactlyOnce, c.Superuser = c.ExactlyOnce || last.ExactlyOnce, c.Superuser || last.Superuser
}

// withNarrator opens the resources that a session's runs share, connects the progress callbacks in options to the
// terminal, and calls do. fresh bypasses the setup cache.
func withNarrator[T any](
	ctx context.Context, options *try.Options, asJSON, fresh bool, do func(*prepare.Shared) (T, error),
) (none T, err error) {
	narrator := newNarrator(asJSON)
	stopTicker := narrator.startTicker(ctx)
	defer stopTicker()
	settings := prepare.Options{
		Effects:  true,
		Variant:  options.Variant,
		Log:      narrator.log,
		Progress: narrator.setTask,
		Advice:   seeDoctor(),
	}
	if options.HasSetup() {
		settings.SetupCache = setupCache(fresh)
	}
	shared, err := prepare.Open(settings)
	if err != nil {
		return none, err
	}
	defer func() { err = errors.Join(err, shared.Close(context.WithoutCancel(ctx))) }()
	if err := shared.RequireSandbox(ctx); err != nil {
		return none, fmt.Errorf("try needs a sandbox, to isolate your worker from real services and files: %w\n%s",
			err, seeDoctor())
	}
	options.Rerun, options.WorkDir = report.Rerun{Command: commandName()}, workDirInRepo()
	options.Log, options.Found, options.Progress = narrator.say, narrator.found, narrator.progress
	options.Stage, options.WaitsFor, options.Unfinished = narrator.setStage, narrator.setWait, narrator.unfinished
	result, err := do(shared)
	if final, isReport := any(result).(render.Report); isReport && err == nil {
		narrator.followUp(final)
	}
	return result, err
}

// sameForAllShards returns a fingerprint on which all shards must agree: the flags that affect the result, lostreply's
// version, and the project's git commit.
func (c *tryCommand) sameForAllShards(ctx context.Context) string {
	flags := *c
	flags.Shard, flags.Out, flags.Verbose, flags.JSON, flags.Fresh = "", "", false, false, false
	flags.Parallel = 0
	commit, _ := exec.CommandContext(ctx, "git", "rev-parse", "HEAD").Output()
	return fmt.Sprintf("%#v %s %s", flags, version, commit)
}

// resultPrinter prints the final report of `try`, `judge` or `join`.
type resultPrinter struct {
	variant, dir             string
	asJSON, verbose, isShard bool
}

// print prints the result, and returns its exit status.
func (c resultPrinter) print(result render.Report) error {
	printer := render.Printer{Command: commandName(), Folder: c.dir, Variant: c.variant, Verbose: c.verbose}
	annotate(result, printer)
	if !c.asJSON {
		fmt.Print(printer.Result(result))
	} else if err := json.NewEncoder(os.Stdout).Encode(result); err != nil {
		return err
	}
	switch {
	case len(result.Unused) > 0 && result.Status < verdict.Unfinished:
		return status(exitUsage)
	case c.isShard && result.Status == verdict.Empty: // the shard had no faults; `join` gives the verdict
		return nil
	}
	return status(result.Status.Exit())
}

// subject returns the options that define what to test: either programs and their jobs, or a scenario.
func (c *tryCommand) subject() (try.Options, error) {
	if file := compose.Find(); len(c.Commands) == 0 && file != "" {
		c.Commands = []string{file}
	}
	if len(c.Commands) == 1 && isYAML(c.Commands[0]) && !isCompose(c.Commands[0]) {
		return c.scenarioSubject()
	}
	return c.programsSubject()
}

func (c *tryCommand) programsSubject() (o try.Options, err error) {
	if c.Variant != "" {
		return o, errors.New("--variant is for a scenario, such as: try scenarios/paid.yaml --variant " + c.Variant)
	}
	for _, each := range c.Ignore {
		place, err := scenario.ParsePlace(each)
		if err != nil {
			return o, fmt.Errorf("--ignore: %w", err)
		}
		o.Ignore = append(o.Ignore, place)
	}
	for _, each := range c.Webhook {
		if _, err := scenario.ParseEndpoint(each); err != nil {
			return o, fmt.Errorf("--webhook %w", err)
		}
	}
	if o.Jobs, o.After, err = project.ParseJobs(c.Job); err != nil {
		return o, err
	}
	if err := o.CheckChains(); err != nil {
		return o, err
	}
	o.Given = &scenario.Try{
		Commands:       c.Commands,
		Without:        c.Without,
		Profiles:       c.Profile,
		Images:         c.Images,
		Setup:          c.Setup,
		Jobs:           o.Jobs,
		OpenAPI:        c.OpenAPI,
		Ignore:         o.Ignore,
		Webhooks:       c.Webhook,
		ExactlyOnce:    c.ExactlyOnce,
		ExpectFailures: c.Failures,
		Superuser:      c.Superuser,
		After:          sortedMap(o.After),
		Answers:        sortedMap(c.Answer),
		Sidecars:       sortedMap(c.Sidecar),
	}
	if err := c.readCompose(&o); err != nil {
		return o, err
	}
	o.Programs, err = c.programs(o.Application)
	o.Setup, o.Answers, o.OpenAPI, o.Webhooks = expandNPMScript(c.Setup), c.Answer, c.OpenAPI, c.Webhook
	return o, err
}

func sortedMap(values map[string]string) (sorted yaml.Map[string]) {
	for _, key := range slices.Sorted(maps.Keys(values)) {
		sorted.Set(key, values[key])
	}
	return sorted
}

func (c *tryCommand) scenarioSubject() (o try.Options, _ error) {
	composeFlags := len(c.Without) + len(c.Profile) + len(c.Images)
	serviceFlags := len(c.Answer) + len(c.OpenAPI) + len(c.Ignore) + len(c.Webhook) + len(c.Sidecar)
	if c.Setup != "" || c.Superuser || len(c.Job)+len(c.Failures) > 0 || composeFlags+serviceFlags > 0 {
		return o, errors.New("a scenario defines its own system and job: " +
			"omit --setup, --job, --answer, --openapi, --ignore, --webhook, --sidecar, --superuser, " +
			"--expect-failure and the Compose flags")
	}
	suite, err := scenario.Load(step.All(), c.Commands[0])
	if err != nil {
		return o, err
	}
	o.Scenario = suite.Scenarios[0]
	if variants := o.Scenario.System.VariantNames(); c.Variant != "" && !slices.Contains(variants, c.Variant) {
		return o, errors.New(yaml.Unknown("variant", c.Variant, variants))
	}
	return o, nil
}

func isYAML(argument string) bool {
	_, err := os.Stat(argument)
	return slices.Contains([]string{".yaml", ".yml"}, filepath.Ext(argument)) &&
		(err == nil || !strings.Contains(argument, " "))
}

func isCompose(argument string) bool { return isYAML(argument) && compose.IsFile(argument) }

// readCompose moves the Compose files from the arguments into o, and prints how each service will be run.
func (c *tryCommand) readCompose(o *try.Options) (err error) {
	var files, commands []string
	for _, argument := range c.Commands {
		if isCompose(argument) {
			files = append(files, argument)
		} else {
			commands = append(commands, argument)
		}
	}
	if len(files) == 0 && len(c.Without)+len(c.Profile)+len(c.Images) > 0 {
		return errors.New("--without, --profile and --images are for a Compose file, such as: try compose.yaml")
	}
	if len(files) == 0 {
		return nil
	}
	if len(files) == 1 {
		files = compose.WithOverride(files[0])
	}
	o.Compose = project.Compose{
		Files:    files,
		Images:   c.Images,
		Without:  c.Without,
		Profiles: c.Profile,
		Setup:    strings.Split(c.Setup, ","),
	}
	if o.Application, err = o.Compose.Read(); err != nil {
		return err
	}
	c.Commands = commands
	if o.Application.HasServices(o.Compose.Setup) {
		c.Setup = ""
	}
	newNarrator(c.JSON).show(strings.Join(files, " and ") + ":\n" + strings.Join(o.Application.Plan, "\n"))
	return o.Application.Check()
}

// programs returns the programs to try. An argument can be a command, a script in package.json, or a Procfile
// (https://devcenter.heroku.com/articles/procfile). A Procfile's release command is the setup, unless --setup is given.
// The application is nil without a Compose file.
func (c *tryCommand) programs(application *project.Application) ([]project.Program, error) {
	if err := input.Check("package.json"); err != nil {
		return nil, err
	}
	var all []project.Program
	if application != nil {
		all = application.Workers
	}
	for _, arg := range c.Commands {
		if filepath.Base(arg) != "Procfile" {
			all = append(all, project.Program{Name: project.ProgramName(arg), Command: expandNPMScript(arg)})
			continue
		}
		processes, err := project.ReadProcfile(arg)
		if err != nil {
			return nil, err
		}
		for _, process := range processes {
			if process.Name = project.Identifier(process.Name); process.Name == "release" {
				c.Setup = cmp.Or(c.Setup, process.Command)
			} else {
				all = append(all, process)
			}
		}
	}
	if len(all) == 0 && application != nil {
		return nil, errors.New(
			"the Compose file has no program to try: give the command that starts yours too, such as 'npm run worker'",
		)
	}
	if len(all) == 0 {
		return nil, errors.New("give the command that starts your worker, such as: " + commandName() +
			" try 'npm run worker'" + commandHint())
	}
	// Several arguments without a space may be one command whose quotes were forgotten: try node worker.js.
	if len(c.Commands) > 1 && !strings.Contains(strings.Join(c.Commands, ""), " ") {
		if _, err := exec.LookPath(c.Commands[1]); err != nil && npmScripts()[c.Commands[1]] == "" {
			return nil, fmt.Errorf("%s is not a command: put the whole command in quotes, such as %s try '%s'",
				c.Commands[1], commandName(), strings.Join(c.Commands, " "))
		}
	}
	if len(all) == 1 && application == nil {
		all[0].Name = "worker"
	}
	earlier, _ := c.earlier() // an invalid file has no names to keep
	return project.WithStableNames(all, earlier), nil
}

// npmScripts returns the scripts in package.json, if there is one.
func npmScripts() map[string]string {
	var manifest struct{ Scripts map[string]string }
	text, err := input.ReadFile("package.json")
	if err != nil || json.Unmarshal(text, &manifest) != nil {
		return nil
	}
	return manifest.Scripts
}

// expandNPMScript turns the name of a package.json script into `npm run NAME`. Other commands are returned unchanged.
func expandNPMScript(command string) string {
	if _, ok := npmScripts()[command]; ok {
		return "npm run " + command
	}
	return command
}

// commandHint lists the scripts and the Procfile that the user could mean.
func commandHint() string {
	var words []string
	if _, err := os.Stat("Procfile"); err == nil {
		words = append(words, "Procfile")
	}
	words = append(words, slices.Sorted(maps.Keys(npmScripts()))...)
	if len(words) == 0 {
		return ""
	}
	return "\nThis directory has: " + strings.Join(words, ", ")
}
