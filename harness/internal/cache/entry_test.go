package cache

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"
)

func TestADamagedEntryIsReplaced(t *testing.T) {
	for change, wantIntact := range map[string]bool{
		"true": true, "touch -d yesterday program": true, "echo new >added": true,
		"rm program": false, "rmdir empty": false, "rm link": false, ": >program": false, "chmod -x program": false,
		"echo two >program; touch -d yesterday program": false, "echo '[' >" + ManifestFile: false, "rm " + ManifestFile: false,
	} {
		entry := filepath.Join(t.TempDir(), "entry")
		run := func(folder, script string) {
			command := exec.Command("sh", "-ec", script)
			command.Dir = folder
			if output, err := command.CombinedOutput(); err != nil {
				t.Fatalf("%s: %v: %s", script, err, output)
			}
		}
		publish := func(text string) {
			finished := t.TempDir()
			run(finished, "echo "+text+" >program; chmod +x program; mkdir empty; ln -s program link")
			if err := Publish(finished, entry); err != nil {
				t.Fatal(err)
			}
		}
		publish("one")
		run(entry, change)
		if got := IsIntact(entry); got != wantIntact {
			t.Errorf("after %s, IsIntact is %t", change, got)
		}
		publish("new")
		want := map[bool]string{true: "one\n", false: "new\n"}[wantIntact]
		if got, _ := os.ReadFile(filepath.Join(entry, "program")); string(got) != want || !IsIntact(entry) {
			t.Errorf("after %s, the entry has %q, and not %q", change, got, want)
		}
	}
}
