package relay

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestWhatIsNoEvent(t *testing.T) {
	contract, err := LoadContract("conf")
	if err != nil {
		t.Fatal(err)
	}
	for _, row := range []struct {
		body string
		want Reason
	}{
		{`"text"`, NotJSON},
		{`{} {}`, NotJSON},
		{`{}`, RequiredFieldMissing},
		{`{"tenant_id":null}`, RequiredFieldMissing},
		{`{"tenant_id":7}`, UnknownTenant},
		{`{"tenant_id":"T1"}`, UnknownTenant},
		{`{"tenant_id":"t1"}`, CoreVersionMismatch},
		{`{"tenant_id":"t1","core_version":2.0}`, CoreVersionMismatch},
		{`{"tenant_id":"t1","core_version":"2.0","seq_no":1}`, RequiredFieldMissing},
		{`{"tenant_id":"t1","core_version":"2.0","seq_no":1,"evt_id":""}`, RequiredFieldMissing},
		{`{"tenant_id":"t1","core_version":"2.0","evt_id":"e","seq_x":1}`, RequiredFieldMissing},
		{`{"tenant_id":"t1","core_version":"2.0","evt_id":"e","seq_no":1.5}`, FieldUnusable},
		{`{"tenant_id":"t1","core_version":"2.0","evt_id":"e","seq_no":9223372036854775808}`, FieldUnusable},
	} {
		event, wrong := readEvent([]byte(row.body), contract)
		if wrong == nil {
			wrong = event.validate(contract)
		}
		if wrong == nil || wrong.reason != row.want {
			t.Errorf("%s: %+v, want %s", row.body, wrong, row.want)
		}
	}
}

// Each row replaces a text of the shipped contract; the error must name the file and the key.
func TestAContractThatCantBeUsed(t *testing.T) {
	for _, row := range []struct{ file, old, new, key string }{
		{LimitsFile, "LIMIT=8 ", "LIMIT=eight ", KeyUnackedLimit},
		{LimitsFile, "LIMIT=8 ", "LIMIT=0 ", KeyUnackedLimit},
		{LimitsFile, "VERSION=2.0", "VERSION=", KeyCoreVersion},
		{LimitsFile, "evt_,tenant_,seq_", "evt_,,seq_", KeyPrefixes},
		{TopologyFile, "NOTIFYD_SINK_URL_IN=SINK_URL", "", KeySinkURLIn},
		{TenantsFile, "t1,t2,t3,t4", "", KeyTenants},
	} {
		folder := t.TempDir()
		if err := os.CopyFS(folder, os.DirFS("conf")); err != nil {
			t.Fatal(err)
		}
		file := filepath.Join(folder, row.file)
		content, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		spoilt := strings.Replace(string(content), row.old, row.new, 1)
		if err := os.WriteFile(file, []byte(spoilt), 0o600); err != nil {
			t.Fatal(err)
		}
		_, err = LoadContract(folder)
		var unusable *ContractError
		if !errors.As(err, &unusable) || unusable.File != file || unusable.Key != row.key {
			t.Errorf("%s in place of %s: error %v; want one of %s", row.new, row.old, err, row.key)
		}
	}
}

func TestAReportThatCantBeJudged(t *testing.T) {
	file := filepath.Join(t.TempDir(), "report.json")
	for _, content := range []string{"", `{"pushed":`, "null", `{"colour":1}`, "{}"} {
		if err := os.WriteFile(file, []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
		if report, err := LoadReport(file); !errors.Is(err, ErrNoReport) {
			t.Errorf("%q: %+v, %v", content, report, err)
		}
	}
}
