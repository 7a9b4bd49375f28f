package tell

import (
	"cmp"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"
	"text/tabwriter"

	"lostreply/harness/judge/core"
	"lostreply/harness/scenario"
	"lostreply/harness/try/plan"
)

// Preview is what one run without a fault shows about a job. It has no secrets.
type Preview struct {
	Job      string   `json:"job"`
	Requests []string `json:"requests"` // POST /orders: 201
	Calls    []Item   `json:"calls"`
	Tables   []Item   `json:"tables"` // also columns, keys and queues
	// Refused are addresses for which there is no fake. NeverCalled are hosts that a program has only looked up.
	Refused     []string `json:"refused,omitempty"`
	NeverCalled []string `json:"never_called,omitempty"`
	NotTested   []string `json:"not_tested,omitempty"`
	// Meets has the races that are tried with it, such as "pay beside cancel, at orders".
	Meets []string `json:"meets,omitempty"`
	// Followers are the jobs of Stripe's that a try adds after it. The estimates leave them out.
	Followers []string `json:"followers,omitempty"`
	// Unwritten are the tables that no job writes. Only the last job has them.
	Unwritten []string `json:"unwritten,omitempty"`
	// Faults and Seconds are estimates for a try on this machine, and the other two for one with --all. Each finding adds to the time.
	Faults     int `json:"faults"`
	Seconds    int `json:"seconds"`
	AllFaults  int `json:"all_faults"`
	AllSeconds int `json:"all_seconds"`
}

// Item is something that a job calls or changes.
type Item struct {
	// Name is as `roles` in system.yaml takes it.
	Name string `json:"name"`
	Text string `json:"text"`
	// Role is empty if try would have to ask. Likely is then a guess from the name, or empty.
	Role   core.Role `json:"role,omitempty"`
	Likely core.Role `json:"likely,omitempty"`
	// Reason says why it has its role: "gets the job's amount".
	Reason string `json:"reason,omitempty"`
}

// DryRun returns all that a dry run prints.
func (p Printer) DryRun(previews []Preview) string {
	var text strings.Builder
	table := tabwriter.NewWriter(&text, 0, 0, 3, ' ', 0)
	var proposals []string
	for _, each := range previews {
		each.print(table)
		for _, item := range slices.Concat(each.Calls, each.Tables) {
			if item.Role == "" && !slices.Contains(proposals, item.proposal()) {
				proposals = append(proposals, item.proposal())
			}
		}
	}
	if len(proposals) > 0 {
		fmt.Fprintf(table, "\nIf a fault changes something that has no role, try asks you whether that matters. "+
			"To answer now, check these\nguesses, and add them to %s. A result matters; a log or a counter gets ignore.\n"+
			"\nroles:\n%s\n", filepath.Join(p.Folder, scenario.SystemFile), strings.Join(proposals, "\n"))
	}
	_ = table.Flush() // a Builder takes all
	return text.String()
}

func (p Preview) print(table io.Writer) {
	printList := func(heading string, items []string) {
		if len(items) > 0 {
			fmt.Fprintln(table, strings.Join(append([]string{heading}, items...), "\n   "))
		}
	}
	job := "job " + p.Job
	if p.Job == plan.Unnamed {
		job = "the job"
	}
	fmt.Fprintf(table, "\nDRY RUN of %s: about %s, which take about %s here. All %d take about %s (--all)\n",
		job, Faults(p.Faults), lengthOf(p.Seconds), p.AllFaults, lengthOf(p.AllSeconds))
	printList("Requests", p.Requests)
	printList("Calls", withRoles(p.Calls))
	printList("Tables and keys", withRoles(p.Tables))
	printList("Refused, as there is no fake (if the job calls one and does not need it, give --ignore)", p.Refused)
	printList("Looked up, but never called", p.NeverCalled)
	printList("Races", p.Meets)
	printList("Stripe's own jobs after it, which the estimate leaves out", p.Followers)
	printList("Not tested", p.NotTested)
	if len(p.Unwritten) > 0 {
		fmt.Fprintf(table, "\nNo job writes these tables. If one matters, add a job for it:\n   %s\n",
			strings.Join(p.Unwritten, ", "))
	}
}

// withRoles returns a row for each item, with tabs between its cells.
func withRoles(items []Item) (rows []string) {
	for _, each := range items {
		rows = append(rows, strings.TrimSpace(each.Name+"\t"+cmp.Or(string(each.Role), "no role")+"\t"+each.Text))
	}
	return rows
}

// proposal returns its line for `roles` in system.yaml. Without a guess, that is a comment.
func (i Item) proposal() string {
	if i.Likely == "" {
		return fmt.Sprintf("  # %q: result or ignore?", i.Name)
	}
	return fmt.Sprintf("  %q: %s", i.Name, i.Likely)
}
