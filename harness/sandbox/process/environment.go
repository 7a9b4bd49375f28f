package process

import (
	"maps"
	"os"
	"regexp"
	"slices"
	"strings"
)

// passedVariables are the variables of lostreply's own environment that a program gets. None can lead to a real
// database.
var passedVariables = []string{"HOME", "LANG", "LC_ALL", "PATH", "TMPDIR", "TZ"}

// Environment is a small environment for a program: a few variables of lostreply's own, such as PATH, and the
// overrides. It is sorted by name.
func Environment(overrides map[string]string) []string {
	values := map[string]string{}
	for _, name := range passedVariables {
		if value, found := os.LookupEnv(name); found {
			values[name] = value
		}
	}
	return formatEnvironment(values, overrides)
}

// InheritedEnvironment is the environment of a worker in a private network. It holds the user's variables, as
// in a terminal, then optOuts, and then the overrides. It is sorted by name. It leaves out:
//   - variables for proxies, because the worker would call the proxy and not the service
//   - lostreply's own variables
//   - if the overrides have a PGHOST, the user's other variables for libpq, which are about another server
func InheritedEnvironment(overrides map[string]string) []string {
	values := map[string]string{}
	for _, entry := range os.Environ() {
		name, _, _ := strings.Cut(entry, "=")
		switch {
		case proxyVariable.MatchString(name), strings.HasPrefix(name, "LOSTREPLY_"):
		case overrides["PGHOST"] != "" && libpqVariable.MatchString(name):
		default:
			values[name] = os.Getenv(name) // Getenv, because Go's test cache notices which variables it reads
		}
	}
	maps.Copy(values, optOuts)
	return formatEnvironment(values, overrides)
}

// formatEnvironment writes variables as NAME=value, sorted by name. The overrides win.
func formatEnvironment(values, overrides map[string]string) []string {
	maps.Copy(values, overrides)
	entries := make([]string, 0, len(values))
	for name, value := range values {
		entries = append(entries, name+"="+value)
	}
	slices.Sort(entries)
	return entries
}

// proxyVariable matches variables such as HTTPS_PROXY, npm_config_https_proxy and CARGO_HTTP_PROXY. It must not match
// GOPROXY, which names a source of Go modules.
var proxyVariable = regexp.MustCompile(`(?i)(^|_)(https?|ftp|socks5?|grpc|all|no|npm_config|pip)_?proxy$`)

// libpqVariable matches the variables of PostgreSQL's client library. It must not match a program's own, such as
// PG_URL.
var libpqVariable = regexp.MustCompile(`^PG[A-Z]+$`)

// optOuts keeps tools from looking for updates and from sending telemetry. Such calls are not the worker's own. Each
// variable is in the documentation of its tool.
var optOuts = map[string]string{
	"CHECKPOINT_DISABLE":                        "1", // Prisma
	"COREPACK_DEFAULT_TO_LATEST":                "0",
	"DENO_NO_UPDATE_CHECK":                      "1",
	"DOTNET_CLI_TELEMETRY_OPTOUT":               "1",
	"DOTNET_CLI_WORKLOAD_UPDATE_NOTIFY_DISABLE": "true",
	"DO_NOT_TRACK":                              "1", // several tools: consoledonottrack.com
	"LIQUIBASE_ANALYTICS_ENABLED":               "false",
	"NEXT_TELEMETRY_DISABLED":                   "1",
	"NO_UPDATE_NOTIFIER":                        "1", // whatever uses the npm package update-notifier
	"PIP_DISABLE_PIP_VERSION_CHECK":             "1",
	"REDGATE_DISABLE_TELEMETRY":                 "true", // Flyway
	"YARN_ENABLE_TELEMETRY":                     "0",
	"npm_config_update_notifier":                "false", // npm and pnpm
}
