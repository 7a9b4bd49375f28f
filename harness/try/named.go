package try

import (
	"errors"
	"fmt"
	"io/fs"
	"regexp"
	"slices"
	"strings"

	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// This file is about what a try saves of its arguments, and about tries with several jobs.

// namedJob matches a --job with a name, as in a Procfile. No command and no SQL begins like that.
var namedJob = regexp.MustCompile(`(?s)^([a-z][a-z0-9_-]*):\s+(.*)`)

// unnamed is the name of a job that has none.
const unnamed = "job"

// ParseJobs reads the values of --job, such as 'refund: curl …'. Those with the same name, or with none, are one job.
func ParseJobs(arguments []string) (jobs yaml.Map[scenario.Strings], _ error) {
	for _, each := range arguments {
		name, part := unnamed, each
		if match := namedJob.FindStringSubmatch(each); match != nil {
			name, part = match[1], match[2]
		}
		parts, _ := jobs.Get(name)
		jobs.Set(name, append(parts, part))
	}
	if parts, found := jobs.Get(unnamed); found && jobs.Len() > 1 {
		return jobs, needsInputf("with several jobs, each needs a name: --job 'NAME: %s'", parts[0])
	}
	return jobs, nil
}

// AreNamed reports whether there are jobs, and they have names.
func AreNamed(jobs yaml.Map[scenario.Strings]) bool {
	return jobs.Len() > 0 && jobs.Names()[0] != unnamed
}

// Earlier returns the system.yaml that an earlier try has written into a folder, as it is written. Its Try is what that
// try was given. It is nil if there is no such file.
func Earlier(folder string) (*scenario.System, error) {
	system, err := scenario.ReadSystem(folder)
	if errors.Is(err, fs.ErrNotExist) || err == nil && system.Try == nil {
		return nil, nil
	}
	return system, err
}

// jobNames returns the names of the jobs that are tried. Without any --job, there is one too.
func (o Options) jobNames() []string {
	switch {
	case len(o.Selected) > 0:
		return o.Selected
	case o.Jobs.Len() > 0:
		return o.Jobs.Names()
	}
	return []string{unnamed}
}

func (o Options) hasAllJobs() bool { return len(o.jobNames()) >= o.Jobs.Len() }

// programOfJob is the program in system.yaml that runs the command of a job.
func programOfJob(name string) string {
	if name == unnamed {
		return jobProgram
	}
	return jobProgram + "_" + name
}

// prefix begins what is said about a job with a name, and the names of its findings.
func (j job) prefix(separator string) string {
	if j.name == unnamed || j.name == "" {
		return ""
	}
	return j.name + separator
}

// checkUse notes each --answer that no run has used, and each role that matches nothing. Both are likely misspelt, and
// the verdict may then rest on something else than the user thinks. Any job may use them, so the first gets the notes.
func checkUse(all []*reporter) error {
	first := all[0]
	isDone := first.Shards == 0 && len(all) >= first.Jobs.Len() && first.hasAllJobs() &&
		!slices.ContainsFunc(all, func(r *reporter) bool { return r.Tried < r.Planned })
	isWhole := isDone && len(first.Only)+len(first.Skip) == 0 &&
		!slices.ContainsFunc(all, func(r *reporter) bool { return r.BeyondLimit > 0 })
	last, mistakes := &Last{}, &first.saved.index.Report.Mistakes
	for _, r := range all {
		last.saved = append(last.saved, r.saved)
	}
	for _, name := range sortedKeys(first.Answers) {
		if !first.isRepeat && isDone && !first.system.hasUsed(name) {
			*mistakes = append(*mistakes, "--answer '"+name+"': no run has made this call. Write its method and its path "+
				"without the host; * stands for any text")
		}
	}
	first.Mistakes = slices.Clone(*mistakes)
	unused, err := last.unused(first.baseline.Known.Declared)
	for _, name := range unused {
		if isWhole {
			first.Mistakes = append(first.Mistakes, "the role of "+name+" in "+first.folder.systemFile()+": "+matchesNothing)
		} else if first.hasAllJobs() { // a fault that was left out may lead to it
			first.Notes = append(first.Notes, "the role of "+name+" matches nothing in the faults that were tried")
		}
	}
	for _, name := range first.system.loaded().Accept.Names() {
		if isDone && !slices.ContainsFunc(all, func(r *reporter) bool { return r.BeyondLimit > 0 || slices.Contains(r.accepted, name) }) {
			first.Notes = append(first.Notes, "you accept "+name+", but nothing of that name was found: it is fixed, or misspelt")
		}
	}
	return err
}

// ofJob says which job an error is about.
func (t *trial) ofJob(err error) error {
	if !errors.As(err, new(NeedsInput)) {
		return err
	}
	text := t.system.conceal(err.Error() + t.system.lastAdvice)
	if t.job.prefix("") != "" {
		text = fmt.Sprintf("job %s: %s", t.job.name, strings.ReplaceAll(text, "--job '", "--job '"+t.job.prefix(": ")))
	}
	return NeedsInput{errors.New(text)}
}
