package project

import (
	"slices"
	"strings"

	"lostreply/harness/history"
	"lostreply/harness/internal/entity"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// httpDatabase describes a database with an HTTP API, such as DynamoDB. A generic fake does not store its data, so any
// verdict would be meaningless.
type httpDatabase struct {
	name string
	// urls are patterns for the host and the path. lines are patterns for the request line or a header, which reveal
	// the protocol at any host. All are in lower case, and one match is enough.
	urls, lines []string
	remedy      string
}

const (
	usePostgres = "Let your program connect with a PostgreSQL driver to $DATABASE_URL, which lostreply provides"
	useSidecar  = "Run its API server with --sidecar, in front of lostreply's PostgreSQL: see docs/guides/SUPABASE.md"
	useOther    = "Run your program on PostgreSQL, MySQL, MongoDB or Redis if it can, or give a job that does not use it"
)

var httpDatabases = []httpDatabase{
	{name: "Supabase", urls: []string{"*.supabase.*/rest/v1/*"}, remedy: useSidecar},
	{name: "Supabase's GraphQL API", urls: []string{"*.supabase.*/graphql/v1*"}, remedy: usePostgres},
	{
		name: "PostgREST or Supabase",
		lines: []string{
			"accept-profile: *", "content-profile: *", "accept: application/vnd.pgrst.*", "prefer: *resolution=*",
			"x-client-info: postgrest*", "get /*?*=eq.*", "patch /*?*=eq.*", "delete /*?*=eq.*",
		},
		remedy: useSidecar,
	},
	{
		name:   "Neon",
		urls:   []string{"*.neon.tech/sql", "ep-*.neon.tech/*"},
		lines:  []string{"neon-connection-string: *"},
		remedy: usePostgres,
	},
	{
		name:   "Upstash",
		urls:   []string{"*-*-*.upstash.io/*", "*.kv.vercel-storage.com/*"},
		lines:  []string{"upstash-encoding: *", "upstash-telemetry-sdk: *redis*"},
		remedy: "Let your program connect with a Redis client to localhost:6379, which lostreply provides",
	},
	{
		name:   "Turso",
		urls:   []string{"*-*.turso.io/*"},
		lines:  []string{"sec-websocket-protocol: *hrana*", "x-libsql-client-version: *"},
		remedy: "Give your libSQL client a local file, such as file:app.db, which lostreply reads as SQLite",
	},
	{
		name:   "PlanetScale",
		urls:   []string{"*/psdb.v1alpha1.database/*"},
		remedy: "Let your program connect with a MySQL driver to localhost:3306, which lostreply provides",
	},
	{name: "Cloudflare D1", urls: []string{"api.cloudflare.com/*/d1/database/*/*"}, remedy: useOther},
	{
		name:   "Firestore",
		urls:   []string{"firestore.googleapis.com/*", "*/google.firestore.*", "*/projects/*/databases/*/documents*"},
		remedy: useOther,
	},
	{
		name:   "DynamoDB",
		urls:   []string{"dynamodb*.amazonaws.com/*", "*.ddb.*.amazonaws.com/*"},
		lines:  []string{"x-amz-target: dynamodb*"},
		remedy: useOther,
	},
}

// checkHTTPDatabase returns a NeedsInput error if an HTTP request targets one of httpDatabases. request is the raw
// request, or "" if the connection was refused.
func checkHTTPDatabase(place scenario.Place, path, request string) error {
	if strings.HasPrefix(place.Host, "qstash") { // Upstash's message queue shares the domain
		return nil
	}
	head, _, _ := strings.Cut(strings.ReplaceAll(request, "\r", ""), "\n\n")
	matches := func(patterns []string, texts ...string) bool {
		return slices.ContainsFunc(texts, func(text string) bool {
			text = strings.ToLower(text)
			return slices.ContainsFunc(patterns, func(p string) bool { return entity.Matches(p, text) })
		})
	}
	for _, each := range httpDatabases {
		if matches(each.urls, place.Host+path) || matches(each.lines, strings.Split(head, "\n")...) {
			return NeedsInputf("your program uses %s at %s. lostreply can't fake a database behind an HTTP API, "+
				"and invented responses would prove nothing.\n%s.\nIf the job does not need it, add:  --ignore %[2]s",
				each.name, place, each.remedy)
		}
	}
	return nil
}

// checkHTTPDatabases applies checkHTTPDatabase to every call that a fake received in h. A database that runs as one of
// the user's programs is allowed.
func (s *System) checkHTTPDatabases(h history.History) error {
	for _, op := range h.Operations {
		service, _ := yaml.Get(s.described.Services, op.To)
		if op.Call == nil || op.To == scenario.MailName || len(service.Host) == 0 {
			continue
		}
		if s.described.Ignore.Match(service.Host[0].Host, service.Host[0].Port) {
			continue
		}
		request, _ := op.Request.Content()
		if err := checkHTTPDatabase(service.Host[0], op.Object, request); err != nil {
			return err
		}
	}
	return nil
}
