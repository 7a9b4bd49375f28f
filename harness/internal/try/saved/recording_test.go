package saved

import "testing"

func TestARecordingKeepsServiceFiles(t *testing.T) {
	t.Setenv("XDG_CACHE_HOME", t.TempDir())
	const name, service = "services/acme.yaml", "host: acme.example"
	r := Recording{
		"system.yaml":        []byte("system: s\nprograms: {w: {command: [sh]}}"),
		name:                 []byte(service),
		firstJob + indexFile: []byte("{}"),
	}
	session, err := r.Restore(t.TempDir())
	if err == nil {
		r, err = session.Record()
	}
	if err == nil {
		r, err = r.WithoutRuns()
	}
	if err != nil || string(r[name]) != service {
		t.Errorf("got %q, %v", r[name], err)
	}
}
