package report

// Conceal removes secrets: it calls hide on each text that a worker, a service or a database may have written. This one
// place is enough, because every format is made from results. The names of workers, events and checks are not changed:
// they come from the project's own files, and evidence compares them.
func (r *Result) Conceal(hide func(string) string) {
	hideAll := func(texts []string) (hidden []string) { // a new slice: other results may share the old one
		for _, text := range texts {
			hidden = append(hidden, hide(text))
		}
		return hidden
	}
	for i := range r.Entries {
		entry := &r.Entries[i]
		if entry.Kind != Held { // the text of a held event has only names
			entry.Text = hide(entry.Text)
		}
		entry.Line.Expected, entry.Line.Actual = hide(entry.Line.Expected), hide(entry.Line.Actual)
		entry.Line.Why, entry.Line.Difference = hide(entry.Line.Why), hideAll(entry.Line.Difference)
		entry.Line.Columns = hideAll(entry.Line.Columns)
		entry.Step, entry.Facts, entry.Context = hideAll(entry.Step), hideAll(entry.Facts), hideAll(entry.Context)
	}
	r.History = r.History.Final(hide)
}
