package render

import (
	"slices"

	"lostreply/harness/internal/try/verdict"
)

// This file traces a finding that was announced during injection to the final report. Its name and headline can't
// identify it, because both may change when it is merged with a later finding.

// sighting identifies an anomaly in the run of one fault.
type sighting struct{ job, fault, subject string }

// sightingsOf returns all sightings of a finding, that of its headline first.
func sightingsOf(job string, f verdict.Finding) []sighting {
	all := []sighting{{job, f.Run.Fault.Key, f.Anomaly.Subject}}
	for _, o := range f.Runs {
		for _, anomaly := range o.Caused {
			all = append(all, sighting{job, o.Fault.Key, anomaly.Subject})
		}
	}
	return all
}

// FollowUp says what became of a finding from [Early]. It returns "" if the report shows it as it was announced.
func (r *Report) FollowUp(early Finding) string {
	isUnchanged := func(f Finding) bool { return f.Announcement() == early.Announcement() }
	if slices.ContainsFunc(r.Findings, isUnchanged) {
		return ""
	}
	own, quoted := early.sightings[0], `"`+early.Title()+`"`
	isSame := func(s sighting) bool { return s == own }
	hasSameFault := func(s sighting) bool { return s.job == own.job && s.fault == own.fault }
	for _, matches := range []func(sighting) bool{isSame, hasSameFault} { // a longer run may end with another anomaly
		for _, f := range r.Findings {
			if slices.ContainsFunc(f.sightings, matches) {
				return quoted + " is now part of " + f.Announcement() + " [" + f.Name + "]"
			}
		}
	}
	return quoted + " is not among the findings: no later run has confirmed it"
}
