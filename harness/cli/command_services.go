package cli

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"text/tabwriter"

	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// servicesCommand lists the built-in services, or the calls of one.
type servicesCommand struct {
	Name string `arg:"" optional:"" help:"The name of a service, such as resend. Without one, all services are listed."`
	YAML bool   `name:"yaml" help:"Print its service file, as an example for your own."`
}

func (c *servicesCommand) Run() error {
	table := tabwriter.NewWriter(os.Stdout, 0, 0, 2, ' ', 0)
	switch name := strings.ToLower(c.Name); {
	case name == "" && c.YAML:
		return usageError{errors.New("--yaml needs the name of a service, as in: services mollie --yaml")}
	case name == "":
		listServices(table)
	case !slices.Contains(scenario.BuiltInNames(), name):
		return usageError{fmt.Errorf("%s\nTo describe another service, see docs/guides/PROVIDERS.md",
			yaml.Unknown("service", name, scenario.BuiltInNames()))}
	case c.YAML:
		_, err := os.Stdout.Write(scenario.BuiltInSource(name))
		return err
	default:
		listCalls(table, name)
	}
	return table.Flush()
}

func listServices(table io.Writer) {
	fmt.Fprintln(table, "SERVICE\tCALLS\tWEBHOOKS\tHOSTS")
	for _, name := range scenario.BuiltInNames() {
		service, webhooks := scenario.BuiltIn(name), "no"
		if service.SendsWebhooks() {
			webhooks = "yes"
		}
		var hosts []string
		for _, host := range service.Host {
			hosts = append(hosts, host.String())
		}
		fmt.Fprintf(table, "%s\t%d\t%s\t%s\n", name, len(service.Calls.Entries), webhooks, strings.Join(hosts, " "))
	}
}

func listCalls(table io.Writer, name string) {
	service := scenario.BuiltIn(name)
	fmt.Fprintln(table, "CALL\tDOES\tIDEMPOTENCY KEY\tREQUEST")
	for _, entry := range service.Calls.Entries {
		call := entry.Value
		does, keyName := cmp.Or(call.Does, "-"), "-"
		if key := cmp.Or(call.Key, service.Key); call.IsRead() {
			does = scenario.DoesRead
		} else if key != nil && !call.IsPage() {
			keyName = cmp.Or(key.Header, key.Field)
		}
		request := describeRequest(call)
		if name == scenario.MailName { // its paths stand for SMTP commands
			_, request, _ = strings.Cut(request, "/")
		}
		fmt.Fprintf(table, "%s\t%s\t%s\t%s\n", scenario.CallName(name, entry.Name), does, keyName, request)
	}
}

// describeRequest says which requests match a call, such as "POST /v1/charges, with capture=false".
func describeRequest(call scenario.Call) string {
	method, paths := call.Method()
	text := method + " " + strings.Join(paths, " or ")
	for _, field := range call.With.Entries {
		text += fmt.Sprintf(", with %s=%v", field.Name, field.Value.Plain())
	}
	if len(call.Has) > 0 {
		text += ", with " + strings.Join(call.Has, " or ")
	}
	return text
}
