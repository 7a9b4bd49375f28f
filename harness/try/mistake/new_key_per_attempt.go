package mistake

var newKeyPerAttempt = Mistake{
	Name:  "new-key-per-attempt",
	mends: []string{"check-then-act", "expired-lease", "no-deduplication", "no-checkpoint"},
	check: func(r *run) *Diagnosis {
		if !r.needsKey() || r.repeat.first.Call.Key == "" {
			return nil
		}
		return r.advise("each attempt has its own key, so "+r.repeat.again.Server+" takes the repeat for a new call",
			"build the key from "+r.identity(), r.pair()...)
	},
	Page: Page{},
}
