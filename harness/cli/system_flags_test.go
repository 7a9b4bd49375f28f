package cli

import (
	"os"
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestWhichProgramsAreStarted(t *testing.T) {
	t.Chdir(t.TempDir())
	for name, text := range map[string]string{
		"package.json": `{"scripts": {"billing": "node billing.js", "mailer": "node mailer.js"}}`,
		"Procfile":     "release: ./migrate\nweb: ./serve\n",
	} {
		if err := os.WriteFile(name, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	for _, each := range []struct {
		command   systemFlags
		want      []string
		wantSetup string
	}{
		{systemFlags{Commands: []string{"billing", "mailer"}}, []string{"npm run billing", "npm run mailer"}, ""},
		{systemFlags{Commands: []string{"Procfile"}}, []string{"./serve"}, "./migrate"},
		{systemFlags{Commands: []string{"Procfile"}, Setup: "./seed"}, []string{"./serve"}, "./seed"},
	} {
		programs, err := each.command.programs(nil)
		var got []string
		for _, program := range programs {
			got = append(got, program.Command)
		}
		if err != nil || !cmp.Equal(got, each.want) || each.command.Setup != each.wantSetup {
			t.Errorf("init %v runs %q after %q (error: %v), want %q after %q",
				each.command.Commands, got, each.command.Setup, err, each.want, each.wantSetup)
		}
	}
}
