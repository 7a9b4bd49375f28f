package generated

import (
	"embed"
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"text/template"
)

// templates has a program's system.yaml, and its true properties as the checks of a scenario.
//
//go:embed templates
var templates embed.FS

// search is the workload of one searching scenario. Faults and each of Steps are YAML.
type search struct {
	Name, Title, Faults string
	Steps               []string
}

// The steps and faults that several designs share.
const (
	startWeb    = "start: {program: web}"
	startWorker = "start: {program: worker}"
	firstOrder  = "submit: {job: order}"
	secondOrder = "submit: {job: order, n: 2}"
	bothOrders  = "concurrently: [{" + firstOrder + "}, {" + secondOrder + "}]"

	// chargeFaults are all the kinds that a program which charges a saved card must survive.
	chargeFaults = "[transient, declined-payment, permanent-error, stuck-idempotency-key]"
)

// oneOrder returns the search that gives a single order every fault.
func oneOrder(faults string, steps ...string) search {
	return search{"one-order", "whatever fails, the order and its payment agree", faults, steps}
}

// twoOrders returns the search for what only two orders can show. It gets only the faults that let one order overtake
// the other or compete with it, since the others would repeat oneOrder at twice its cost.
func twoOrders(faults string, steps ...string) search {
	return search{"two-orders", "one order does not affect another", faults, steps}
}

// Serves reports whether the program gets its orders as HTTP requests. Otherwise they are inserted into its table.
func (p Program) Serves() bool { return p.Bulk || slices.Contains(serving, p.Design) }

// tests returns system.yaml and the searching scenarios, by file name. They are the same with and without the bug.
func (p Program) tests() (map[string]string, error) {
	p = p.Correct()
	parsed, err := template.New("").Funcs(template.FuncMap{
		"design":      func(name string) bool { return p.Design == name },
		"habit":       func(name string) bool { return slices.Contains(p.Habits, name) },
		"surrounding": p.isSurroundedBy,
		"spell":       p.spell,
		"states":      func() []string { return states },
	}).ParseFS(templates, "templates/*")
	if err != nil {
		return nil, err
	}
	files := map[string]string{}
	add := func(file, from string, data any) {
		var text strings.Builder
		err = errors.Join(err, parsed.ExecuteTemplate(&text, from, data))
		files[file] = text.String()
	}
	add("system.yaml", "system.yaml.tmpl", p)
	for _, each := range p.design().searches(p) {
		each.Steps = p.surroundSteps(each.Steps)
		add(each.Name+".yaml", "scenario.yaml.tmpl", struct {
			Program
			Search search
		}{p, each})
	}
	return files, err
}

// write recreates dir with the program's files. The shop binary is hard-linked, so a rebuild does not affect it.
func (p Program) write(dir, shop string) error {
	files, err := p.tests()
	if err != nil {
		return err
	}
	variant, err := json.MarshalIndent(p, "", "  ")
	if err != nil {
		return err
	}
	files["variant.json"], files["schema.sql"] = string(variant), p.Schema()
	if err := errors.Join(os.RemoveAll(dir), os.MkdirAll(dir, 0o755)); err != nil {
		return err
	}
	for name, text := range files {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o644); err != nil {
			return err
		}
	}
	return os.Link(shop, filepath.Join(dir, "shop"))
}
