package all_test

import (
	"slices"
	"testing"

	"lostreply/harness/internal/sandbox/process"
	"lostreply/harness/internal/store/all"
)

func TestInheritedEnvironmentDropsDatabasesAndProxies(t *testing.T) {
	for name, value := range map[string]string{
		"STRIPE_SECRET_KEY": "sk", "SSH_AUTH_SOCK": "/run/agent", "GOPROXY": "off", "PG_URL": "mine",
		"DATABASE_URL": "postgres://real", "PGHOSTADDR": "203.0.113.1", "PWD": "/elsewhere",
		"HTTPS_PROXY": "p", "no_proxy": "p", "npm_config_https_proxy": "p", "npm_config_proxy": "p",
		"npm_config_noproxy": "p", "CARGO_HTTP_PROXY": "p", "LOSTREPLY_POSTGRES_URL": "postgres://real",
		"npm_config_update_notifier": "true", "DO_NOT_TRACK": "0",
	} {
		t.Setenv(name, value)
	}
	env := process.InheritedEnvironment(map[string]string{
		"PGHOST": "127.0.0.1", "DATABASE_URL": "postgres://test", "DO_NOT_TRACK": "as the system says",
	}, all.Hides)
	for _, entry := range []string{
		"STRIPE_SECRET_KEY=sk", "SSH_AUTH_SOCK=/run/agent", "GOPROXY=off", "PG_URL=mine", "PWD=/elsewhere",
		"PGHOST=127.0.0.1", "DATABASE_URL=postgres://test", "npm_config_update_notifier=false",
		"DO_NOT_TRACK=as the system says",
	} {
		if !slices.Contains(env, entry) {
			t.Errorf("the worker does not get %s", entry)
		}
	}
	for _, entry := range []string{
		"HTTPS_PROXY=p", "no_proxy=p", "npm_config_https_proxy=p", "npm_config_proxy=p",
		"npm_config_noproxy=p", "CARGO_HTTP_PROXY=p", "LOSTREPLY_POSTGRES_URL=postgres://real",
		"PGHOSTADDR=203.0.113.1",
	} {
		if slices.Contains(env, entry) {
			t.Errorf("the worker gets %s", entry)
		}
	}
	if env := process.InheritedEnvironment(nil, all.Hides); !slices.Contains(env, "PGHOSTADDR=203.0.113.1") {
		t.Error("without a database of the harness's the worker does not get its own settings")
	}
}
