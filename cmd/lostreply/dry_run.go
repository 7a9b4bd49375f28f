package main

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"text/tabwriter"

	"lostreply/harness/prepare"
	"lostreply/harness/scenario"
	"lostreply/harness/try"
	"lostreply/harness/try/tell"
)

// dryRun prints what each job does without a fault.
func (c *tryCommand) dryRun(ctx context.Context, options try.Options) error {
	previews, err := withNarrator(ctx, &options, c.JSON, c.Fresh, func(shared *prepare.Shared) ([]try.Preview, error) {
		return try.DryRun(ctx, shared, options)
	})
	if err != nil {
		return err
	}
	if c.JSON {
		return json.NewEncoder(os.Stdout).Encode(previews)
	}
	table := tabwriter.NewWriter(os.Stdout, 0, 0, 3, ' ', 0)
	printList := func(heading string, items []string) {
		if len(items) > 0 {
			fmt.Fprintln(table, strings.Join(append([]string{heading}, items...), "\n   "))
		}
	}
	var proposals []string
	withRoles := func(all []try.Item) (lines []string) {
		for _, each := range all {
			lines = append(lines, strings.TrimSpace(each.Name+"\t"+cmp.Or(string(each.Role), "no role")+"\t"+each.Text))
			proposal := fmt.Sprintf("  %q: %s", each.Name, each.Likely)
			if each.Likely == "" {
				proposal = fmt.Sprintf("  # %q: result or ignore?", each.Name)
			}
			if each.Role == "" && !slices.Contains(proposals, proposal) {
				proposals = append(proposals, proposal)
			}
		}
		return lines
	}
	for _, p := range previews {
		fmt.Fprintf(table, "\nDRY RUN of %s: about %s, which take about %d min here, and longer with findings\n", strings.Replace("job "+p.Job, "job job", "the job", 1), tell.Faults(p.Faults), p.Minutes)
		printList("Requests", p.Requests)
		printList("Calls", withRoles(p.Calls))
		printList("Tables and keys", withRoles(p.Tables))
		printList("Refused, as there is no fake (if the job calls one and does not need it, give --ignore)", p.Refused)
		printList("Looked up, but never called", p.NeverCalled)
		printList("Races", p.Meets)
		printList("Stripe's own jobs after it, which the estimate leaves out", p.Followers)
		printList("Not tested", p.NotTested)
		if len(p.Unwritten) > 0 {
			fmt.Fprintf(table, "\nNo job writes these tables. If one matters, add a job for it:\n   %s\n", strings.Join(p.Unwritten, ", "))
		}
	}
	if len(proposals) > 0 {
		fmt.Fprintf(table, "\nIf a fault changes something that has no role, try asks you whether that matters. To answer now, check these\n"+
			"guesses, and add them to %s. A result matters; a log or a counter gets ignore.\n\nroles:\n%s\n",
			filepath.Join(c.Out, scenario.SystemFile), strings.Join(proposals, "\n"))
	}
	return table.Flush()
}
