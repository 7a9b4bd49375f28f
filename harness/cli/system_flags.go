package cli

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"lostreply/harness/internal/compose"
	"lostreply/harness/internal/initialize"
	"lostreply/harness/internal/initialize/project"
	"lostreply/harness/internal/input"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// systemFlags are the arguments and flags of `init`, which describe the system under test.
type systemFlags struct {
	Commands  []string          `arg:"" optional:"" name:"command" help:"The command that starts your worker, in quotes: 'npm run worker'. Also accepts several commands, a Procfile, a Compose file, or the names of jobs in system.yaml. Default: the programs in system.yaml, or else the Compose file in this directory."`
	Setup     string            `help:"The command that creates your tables, such as 'npm run migrate', or the services of your Compose file that do, such as migrate,seed." placeholder:"COMMAND"`
	Without   []string          `help:"Exclude these Compose services." placeholder:"SERVICE"`
	Profile   []string          `help:"Enable these Compose profiles." placeholder:"NAME"`
	Images    []string          `help:"Load images from this archive, created by 'docker save'." placeholder:"FILE"`
	Fresh     bool              `help:"Repeat the setup instead of using its cached result."`
	Job       []string          `help:"SQL or a command that submits a job. Use $${n} for the job's number, to also test two distinct jobs. To define several jobs, name each: 'refund: curl …', or 'refund after pay: curl …' if it depends on another. Default: insert a row into the table that the worker polls." placeholder:"[NAME[ after NAME]: ]SQL|COMMAND" sep:"none"`
	Webhook   []string          `help:"The URL to which a provider delivers webhooks, such as localhost:3000/webhooks/stripe. If the path does not name the provider, write NAME=URL." placeholder:"URL" sep:"none"`
	Answer    map[string]string `help:"Stub the response to this call with a body or @FILE. Default: echo the request's fields, and add an id." placeholder:"'POST /v1/x={…}'" mapsep:"none"`
	OpenAPI   []string          `name:"openapi" help:"Generate a fake service from this OpenAPI document." placeholder:"[HOST=]FILE" sep:"none"`
	Sidecar   map[string]string `help:"Serve this address with a helper program that is not under test, such as the API server in docs/guides/SUPABASE.md." placeholder:"HOST[:PORT]=COMMAND" mapsep:"none"`
	Superuser bool              `help:"Connect to PostgreSQL as a superuser, for a setup that creates roles."`
	Ignore    []string          `help:"Refuse connections to this address without failing the run. For services that have no fake and that the job does not need." placeholder:"HOST:PORT"`
	Failures  []string          `name:"expect-failure" help:"The job is meant to save this failure state, such as texts.status=failed. Without the flag, such a job counts as broken, unless it sends that word itself." placeholder:"[JOB: ]FIELD=STATE" sep:"none"`
	Out       string            `help:"The directory of system.yaml and the scenarios. Default: lostreply-tests, or scenarios if that has the system.yaml." placeholder:"DIR"`
}

// options returns the options of `init` as far as these flags set them.
func (c systemFlags) options() (o initialize.Options, err error) {
	f := &o.Flags
	if *f, err = c.parse(); err != nil {
		return o, err
	}
	isCommandLine := func(argument string) bool { return strings.ContainsAny(argument, " ./") }
	o.Dir, err = project.OpenDir(cmp.Or(c.Out, project.FindDir()))
	if err == nil && !slices.ContainsFunc(c.Commands, isCommandLine) {
		f.Selected, err = c.resolveArguments(o.Dir)
	}
	if err != nil {
		return o, err
	}
	if f.Application, err = c.readCompose(); err != nil {
		return o, err
	}
	if len(c.Commands) > 0 || f.Application != nil || !o.Dir.HasSystem() {
		f.Programs, err = c.programs(f.Application)
	}
	f.Setup = expandNPMScript(c.Setup)
	return o, err
}

// parse validates the flags that don't depend on the arguments.
func (c *systemFlags) parse() (f project.Flags, err error) {
	f = project.Flags{
		Superuser: c.Superuser, Failures: c.Failures, Answers: c.Answer, OpenAPI: c.OpenAPI, Sidecars: c.Sidecar,
		Webhooks: c.Webhook,
	}
	for call, body := range c.Answer {
		if err := checkStub(call, body); err != nil {
			return f, err
		}
	}
	for _, each := range c.Ignore {
		place, err := scenario.ParsePlace(each)
		if err != nil {
			return f, fmt.Errorf("--ignore: %w", err)
		}
		f.Ignore = append(f.Ignore, place)
	}
	for _, each := range c.Webhook {
		if _, err := scenario.ParseEndpoint(each); err != nil {
			return f, fmt.Errorf("--webhook %w", err)
		}
	}
	f.Jobs, err = project.ParseJobs(c.Job)
	return f, err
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

// resolveArguments returns the arguments and removes them, if they are the names of jobs. If no command is left, it
// supplies the Compose files that the other flags need.
func (c *systemFlags) resolveArguments(dir *project.Dir) (selected []string, _ error) {
	jobs, composeFiles, err := project.Peek(dir)
	if err != nil {
		return nil, err
	}
	for _, name := range c.Commands {
		if slices.Contains(jobs, name) {
			continue
		}
		_, err := exec.LookPath(name)
		if isCommand := err == nil || name == "Procfile" || npmScripts()[name] != ""; isCommand || len(jobs) == 0 {
			return nil, nil
		}
		return nil, errors.New(yaml.Unknown("job", name, jobs))
	}
	selected, c.Commands = c.Commands, nil
	mayNameService := c.Setup != "" && !strings.Contains(c.Setup, " ")
	if file := compose.Find(); !dir.HasSystem() && file != "" {
		c.Commands = []string{file}
	} else if mayNameService || len(c.Without)+len(c.Profile)+len(c.Images) > 0 {
		c.Commands = composeFiles
	}
	return selected, nil
}

func isYAML(argument string) bool {
	_, err := os.Stat(argument)
	return scenario.IsYAML(argument) && (err == nil || !strings.Contains(argument, " "))
}

// readCompose takes the Compose files out of the arguments, and prints how each service will be run. It returns nil if
// there are none.
func (c *systemFlags) readCompose() (*project.Application, error) {
	var files, commands []string
	for _, argument := range c.Commands {
		switch {
		case !isYAML(argument):
			commands = append(commands, argument)
		case compose.IsFile(argument):
			files = append(files, argument)
		default:
			return nil, fmt.Errorf("%s is not a Compose file. To inject every fault into a scenario, add "+
				"`faults: transient` to it, and run it: %s %[1]s", argument, commandName())
		}
	}
	if len(files) == 0 && len(c.Without)+len(c.Profile)+len(c.Images) > 0 {
		return nil, errors.New("--without, --profile and --images are for a Compose file, such as: init compose.yaml")
	}
	if len(files) == 0 {
		return nil, nil
	}
	if len(files) == 1 {
		files = compose.WithOverride(files[0])
	}
	selected := project.Compose{
		Files: files, Images: c.Images, Without: c.Without, Profiles: c.Profile, Setup: strings.Split(c.Setup, ","),
	}
	application, err := selected.Read()
	if err != nil {
		return nil, err
	}
	if c.Commands = commands; application.HasServices(selected.Setup) {
		c.Setup = ""
	}
	fmt.Println(strings.Join(files, " and ") + ":\n" + strings.Join(application.Plan, "\n"))
	return application, application.Check()
}

// programs returns the programs to start. An argument can be a command, a script in package.json, or a Procfile
// (https://devcenter.heroku.com/articles/procfile). A Procfile's release command is the setup, unless --setup is given.
// The application is nil without a Compose file.
func (c *systemFlags) programs(application *project.Application) ([]project.Program, error) {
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
			"the Compose file has no program to test: give the command that starts yours too, such as 'npm run worker'",
		)
	}
	if len(all) == 0 {
		return nil, errors.New("give the command that starts your worker, such as: " + commandName() +
			" " + os.Args[1] + " 'npm run worker'" + commandHint())
	}
	// Several arguments without a space may be one command whose quotes were forgotten: init node worker.js.
	if len(c.Commands) > 1 && !strings.Contains(strings.Join(c.Commands, ""), " ") {
		if _, err := exec.LookPath(c.Commands[1]); err != nil && npmScripts()[c.Commands[1]] == "" {
			return nil, fmt.Errorf("%s is not a command: put the whole command in quotes, such as %s %s '%s'",
				c.Commands[1], commandName(), os.Args[1], strings.Join(c.Commands, " "))
		}
	}
	if len(all) == 1 && application == nil {
		all[0].Name = "worker"
	}
	return all, nil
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
