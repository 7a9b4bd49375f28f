package project

import (
	"strings"
	"testing"

	"lostreply/harness/scenario"
)

func TestHTTPDatabases(t *testing.T) {
	t.Parallel()
	for _, each := range []struct{ host, path, request, want string }{
		{"demo.supabase.co", "/rest/v1/events", "", "docs/guides/SUPABASE.md"},
		{"demo.supabase.co", "/auth/v1/user", "", ""},
		{"db.example", "/events", "GET /events?id=eq.7\n", "PostgREST"},
		{"db.example", "/events", "POST /events\nContent-Profile: public\n", "PostgREST"},
		{"api.paypal.com", "/v2/orders", "POST /v2/orders\nPrefer: return=representation\n\nAccept-Profile: a", ""},
		{"api.eu-central-1.aws.neon.tech", "/sql", "", "Neon"},
		{"fine-cat-123.upstash.io", "/pipeline", "", "Upstash"},
		{"qstash-us-east-1.upstash.io", "/v2/publish", "", ""},
		{"shop-ann.turso.io", "/v2/pipeline", "", "Turso"},
		{"fine-cat-123.kv.vercel-storage.com", "/get/a", "", "Upstash"},
		{"aws.connect.psdb.cloud", "/psdb.v1alpha1.Database/Execute", "", "PlanetScale"},
		{"api.cloudflare.com", "/client/v4/accounts/1/d1/database/2/query", "", "D1"},
		{"api.cloudflare.com", "/client/v4/zones/1/purge_cache", "", ""},
		{"emulator", "/google.firestore.v1.Firestore/Commit", "", "Firestore"},
		{"localstack", "/", "POST /\nX-Amz-Target: DynamoDB_20120810.PutItem\n", "DynamoDB"},
		{"localstack", "/", "POST /\nX-Amz-Target: AWSEvents.PutEvents\n", ""},
	} {
		err := checkHTTPDatabase(scenario.Place{Host: each.host}, each.path, each.request)
		if (err == nil) != (each.want == "") || err != nil && !strings.Contains(err.Error(), each.want) {
			t.Errorf("%+v: got %v", each, err)
		}
	}
}
