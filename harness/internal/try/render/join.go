package render

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"lostreply/harness/internal/input"
	"lostreply/harness/internal/items"
	"lostreply/harness/internal/oracle"
	"lostreply/harness/internal/report"
	"lostreply/harness/internal/try/diagnose"
	"lostreply/harness/internal/try/plan"
	"lostreply/harness/internal/try/project"
	"lostreply/harness/internal/try/verdict"
)

// Output configures where a try session writes its results, and which shard it runs.
type Output struct {
	// Shard selects the subset of faults to inject, from 1 to Shards. Both are 0 without sharding.
	Shard, Shards int
	// Session identifies the session, so that [Join] can reject shards of different sessions. It is any text that all
	// shards share, such as the command line and the project's version. Only its checksum is saved.
	Session string
	// CommandLine is the command that started the session. The HTML report shows it.
	CommandLine string
	// Folder is the directory for the saved tests and the HTML report.
	Folder string
	// WorkDir is copied to [Report.WorkDir].
	WorkDir string `json:"-"`
	// Rerun builds the command that runs a saved test, which the HTML report shows.
	Rerun report.Rerun `json:"-"`
}

// InShard returns the faults that belong to this shard. Faults are assigned round-robin by sorted key, not by position,
// because a worker with several connections orders its operations differently on each machine.
func (o Output) InShard(all []plan.Planned) []plan.Planned {
	if o.Shards == 0 {
		return all
	}
	// A next-job fault shares the shard of the fault that it repeats, whose outcome decides whether it is needed.
	keyOf := func(p plan.Planned) string { return cmp.Or(p.Follows, p.Key()) }
	var keys []string
	for _, p := range all {
		keys = append(keys, keyOf(p))
	}
	keys = slices.Compact(slices.Sorted(slices.Values(keys)))
	return items.Filter(all, func(p plan.Planned) bool {
		return slices.Index(keys, keyOf(p))%o.Shards == o.Shard-1
	})
}

// shard is the content of the JSON file that each shard writes for [Join].
type shard struct {
	Number, Of int
	Subject    string // the checksum of Output.Session
	Parts      []Part
}

func (s shard) isDamaged() bool {
	return len(s.Parts) == 0 || slices.ContainsFunc(s.Parts, Part.isDamaged)
}

// Part is the result of one job in one shard, with secrets masked.
type Part struct {
	Report  Report
	Details []findingDetail     // one for each finding
	Page    report.Trial        // only the faults, and the run of each question
	All     []report.TrialFault // the faults of all shards, as planned by this shard
}

// findingDetail serializes the unexported fields of a Finding, which are needed to sort, merge and draw it.
type findingDetail struct {
	Rank             oracle.Anomaly // only the fields that oracle.Compare needs
	First            int            // see Finding.rank
	Cause            verdict.Cause
	Subjects         []string
	Points           []string
	Triggers         []string
	Jobs             []string
	Site             string
	IsStripes        bool // the job is a built-in Stripe job
	HarmsStoredMoney bool
	Drawn            report.TrialFinding
}

func (p Part) isDamaged() bool {
	findings, questions := len(p.Report.Findings), len(p.Report.Questions)
	return len(p.Details) != findings || len(p.Page.Questions) != questions
}

const shardFile = "shard-%v-of-%v.json"

// RemoveShard deletes a shard's previous result file from a directory. Call it before running the shard, so that [Join]
// can't pick up a stale result if the shard fails.
func RemoveShard(dir string, number, of int) error {
	err := os.Remove(filepath.Join(dir, fmt.Sprintf(shardFile, number, of)))
	if errors.Is(err, fs.ErrNotExist) || of == 0 {
		return nil
	}
	return err
}

func (o Output) saveShard(parts []Part) error {
	subject := fmt.Sprintf("%08x", crc32.ChecksumIEEE([]byte(o.Session)))
	text, err := json.Marshal(shard{Number: o.Shard, Of: o.Shards, Subject: subject, Parts: parts})
	if err != nil {
		return err
	}
	return os.WriteFile(filepath.Join(o.Folder, fmt.Sprintf(shardFile, o.Shard, o.Shards)), text, 0o644)
}

// readShards reads all shard results in a directory tree, sorted by number. It returns an error if a shard is missing,
// corrupt, or from a different session.
func readShards(dir string) (all []shard, err error) {
	err = filepath.WalkDir(dir, func(path string, _ fs.DirEntry, err error) error {
		if is, _ := filepath.Match(fmt.Sprintf(shardFile, "*", "*"), filepath.Base(path)); err != nil || !is {
			return err
		}
		var each shard
		text, err := input.ReadFile(path)
		if err == nil && (json.Unmarshal(text, &each) != nil || each.isDamaged()) {
			err = fmt.Errorf("%s is damaged: run that shard again", path)
		}
		all = append(all, each)
		return err
	})
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	if len(all) == 0 {
		const format = "%s contains no shard results: copy the output of each `try --shard I/N --out DIR` there"
		return nil, fmt.Errorf(format, dir)
	}
	slices.SortFunc(all, func(a, b shard) int { return a.Number - b.Number })
	var missing []string
	for i, each := range all {
		if each.Of != all[0].Of || i > 0 && each.Number == all[i-1].Number {
			return nil, fmt.Errorf("%s contains shards of more than one try session: delete the older ones", dir)
		}
		if each.Subject != all[0].Subject {
			const format = "shards %d and %d in %s differ in their flags, their commit or the version of lostreply: " +
				"run the older one again"
			return nil, fmt.Errorf(format, all[0].Number, each.Number, dir)
		}
	}
	for number := 1; number <= all[0].Of; number++ {
		if !slices.ContainsFunc(all, func(each shard) bool { return each.Number == number }) {
			missing = append(missing, fmt.Sprintf("%d/%d", number, all[0].Of))
		}
	}
	if len(missing) > 0 {
		const format = "%s lacks the result of --shard %s, so there is no verdict"
		return nil, fmt.Errorf(format, dir, strings.Join(missing, " and "))
	}
	return all, nil
}

// Join merges the results of all shards in a directory into one report, and writes the HTML report there. It runs no
// programs. It returns a NeedsInput error if a shard is missing or unusable.
func Join(dir string) (Report, error) {
	if err := project.CheckOutputs(dir); err != nil {
		return Report{}, project.NeedsInput{Reason: err}
	}
	shards, err := readShards(dir)
	if err != nil {
		_ = os.Remove(filepath.Join(dir, project.PageFile)) // an existing page would show a stale verdict
		return Report{}, project.NeedsInput{Reason: err}
	}
	var parts []Part
	for _, each := range shards {
		parts = append(parts, each.Parts...)
	}
	joined, page := merge(parts)
	for _, each := range parts {
		for _, cell := range each.All {
			if addCell(&page, cell) {
				joined.Status = max(joined.Status, verdict.Inconclusive)
				const reason = "no shard injected this fault, because their baseline runs differ"
				result := verdict.InconclusiveResult{Subject: cell.Point + ": " + cell.Words, Reason: reason}
				joined.Inconclusive = append(joined.Inconclusive, result)
			}
		}
	}
	err = joined.writePage(dir, &page, "lostreply")
	return joined, err
}

// merge combines the results of several jobs or shards into one report and the data for its HTML page. The caller must
// still add the rows of the page's fault grid.
func merge(parts []Part) (joined Report, page report.Trial) {
	joined.Findings = []Finding{}
	for _, each := range parts {
		r := each.Report
		joined.WorkDir = r.WorkDir
		joined.Status = max(joined.Status, r.Status)
		joined.WorstGap = joined.WorstGap.Or(r.WorstGap)
		joined.addCounts(r)
		joined.Inconclusive = append(joined.Inconclusive, r.Inconclusive...)
		for i, list := range joined.lists() {
			*list = append(*list, *r.lists()[i]...)
		}
		for i, f := range r.Findings {
			detail := each.Details[i]
			f.anomaly, f.rank, f.cause, f.drawn = detail.Rank, detail.First, detail.Cause, detail.Drawn
			f.subjects, f.points, f.isStripes = detail.Subjects, detail.Points, detail.IsStripes
			f.triggers = detail.Triggers
			f.jobs, f.site, f.harmsStoredMoney = detail.Jobs, detail.Site, detail.HarmsStoredMoney
			if at := slices.IndexFunc(joined.Findings, f.isSameAs); at >= 0 {
				joined.Findings[at] = joined.Findings[at].mergedWith(f)
			} else {
				joined.Findings = append(joined.Findings, f)
			}
		}
		for i, q := range r.Questions {
			q.run = each.Page.Questions[i].Run
			joined.Questions = joinQuestions(joined.Questions, q)
		}
		page.Project, page.Command = each.Page.Project, each.Page.Command
		page.Faults = append(page.Faults, each.Page.Faults...)
	}
	for i := len(joined.Findings) - 1; i >= 0; i-- {
		f := joined.Findings[i]
		if at := slices.IndexFunc(joined.Findings, f.isPartOf); at >= 0 {
			joined.Findings[at].Faults += f.Faults
			joined.Findings[at].addDifferences(f)
			joined.Findings[at].Includes = joined.Findings[at].including(f)
			joined.Findings[at].FirstFault = earlier(joined.Findings[at].FirstFault, f.FirstFault)
			joined.Findings = slices.Delete(joined.Findings, i, i+1)
		}
	}
	slices.SortStableFunc(joined.Findings, moneyFirst)
	disambiguate(joined.Findings)
	numberQuestions(joined.Questions)
	joined.tidy(func(text string) string { return text })
	return joined, page
}

// addCounts adds the fault counts and the time estimate of other to r.
func (r *Report) addCounts(other Report) {
	r.Tried += other.Tried
	r.Planned += other.Planned
	r.Judged += other.Judged
	r.Impossible += other.Impossible
	r.BeyondLimit += other.BeyondLimit
	r.IsOutOfTime = r.IsOutOfTime || other.IsOutOfTime
	r.Extra += other.Extra
	r.SecondsForRest += other.SecondsForRest
}

// disambiguate appends the injection point to the summary of each finding that would otherwise be printed exactly like
// an earlier one.
func disambiguate(findings []Finding) {
	seen := map[string]bool{}
	for i, f := range findings {
		text := f.Announcement() + f.Mistake
		if seen[text] {
			findings[i].Summary += ", after a fault at " + cmp.Or(f.site, f.Name)
		}
		seen[text] = true
	}
}

// isPartOf reports whether the fix for other should also resolve f, and other is at least as severe, so that f need not
// be reported separately.
func (f Finding) isPartOf(other Finding) bool {
	isIncluded := verdict.Includes(other.extent(), f.extent())
	return isIncluded && oracle.Compare(other.anomaly, f.anomaly) <= 0
}

func (f Finding) extent() verdict.Extent {
	return verdict.Extent{Cause: f.cause, Subjects: f.subjects, Triggers: f.triggers}
}

// isSameAs reports whether f and other show the same mistake at the same statement or call. They may come from
// different shards, requests or jobs.
func (f Finding) isSameAs(other Finding) bool {
	overlap := func(one, other []string) bool {
		return slices.ContainsFunc(one, func(each string) bool { return slices.Contains(other, each) })
	}
	isPair := f.cause.IsInterleaving || other.cause.IsInterleaving
	sameAnomaly := f.cause.Kind == other.cause.Kind && overlap(f.subjects, other.subjects)
	switch {
	case f.cause.IsInOtherProgram(other.cause):
		return false
	case f.cause.Route == other.cause.Route:
		return verdict.IsSameFinding(other.cause, f.cause, other.subjects, f.subjects)
	case f.isStripes && !isPair: // built-in Stripe jobs share a webhook handler with the job that they follow
		return f.Mistake != "" && f.Mistake == other.Mistake && sameAnomaly
	}
	if f.Mistake == "" && other.Mistake == "" {
		return overlap(f.points, other.points) && sameAnomaly
	}
	// One missing lock causes a different anomaly with each concurrent job, so pairs that share a job are merged. But a
	// race between two refunds needs its own lock, even if it has a read in common with a capture/cancel race.
	sharesJob := f.isStripes || other.isStripes || overlap(f.jobs, other.jobs)
	needsSameFix := sameAnomaly || isPair && sharesJob
	return diagnose.IsSame(f.Mistake, other.Mistake) && overlap(f.points, other.points) && needsSameFix
}

// mergedWith combines two findings of the same bug. The more severe one supplies the headline and the timeline, except
// that a job that Stripe initiates, such as a renewal, never replaces one of the user's jobs.
func (f Finding) mergedWith(other Finding) Finding {
	if compareFindings(other, f) < 0 && (f.isStripes || !other.isStripes) {
		f, other = other, f
	}
	f.Faults, f.FirstFault = f.Faults+other.Faults, earlier(f.FirstFault, other.FirstFault)
	f.subjects, f.points = slices.Concat(f.subjects, other.subjects), slices.Concat(f.points, other.points)
	f.Includes, f.triggers = f.including(other), slices.Concat(f.triggers, other.triggers)
	f.addDifferences(other)
	f.cause.Program = cmp.Or(f.cause.Program, other.cause.Program)
	summaryOf := func(f Finding) string { return strings.ToLower(f.Headline) + ": " + f.Summary }
	for _, anomaly := range append([]string{summaryOf(other)}, other.Also...) {
		if !slices.Contains(f.Also, anomaly) && anomaly != summaryOf(f) {
			f.Also = append(f.Also, anomaly)
		}
	}
	return f
}

// including returns the sorted names of all findings that f contains once other is merged into it, without f's own
// name.
func (f Finding) including(other Finding) []string {
	names := slices.Concat(f.Includes, other.Includes, []string{other.Name})
	slices.Sort(names)
	names = slices.Compact(names)
	return slices.DeleteFunc(names, func(name string) bool { return name == f.Name })
}

// addDifferences adds the differences of other that f does not list yet, and where they were seen.
func (f *Finding) addDifferences(other Finding) {
	f.sightings = slices.Concat(f.sightings, other.sightings)
	f.harmsStoredMoney = f.harmsStoredMoney || other.harmsStoredMoney
	for _, each := range other.Differences {
		if !slices.ContainsFunc(f.Differences, func(own Difference) bool { return own.Name == each.Name }) {
			each.IsHeadline = false
			f.Differences = append(slices.Clip(f.Differences), each)
		}
	}
}
