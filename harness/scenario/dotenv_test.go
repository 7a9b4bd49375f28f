package scenario_test

import (
	"path/filepath"
	"testing"

	"lostreply/harness/scenario"
)

func TestEveryDotenvFileIsMasked(t *testing.T) {
	for _, test := range []struct{ file, content, text, want string }{
		{"app/.env", "\ufeffFIRST=opensesame", "opensesame", "$FIRST"},
		{"app/.env.local", "V=opensesame", "opensesame", "$V"},
		{"app/.envrc", "use flake .#dev\nexport V=opensesame", "opensesame use flake .#dev", "$V use flake .#dev"},
		{"app/config/.env.test", "V=opensesame", "opensesame", "$V"},
		{".env", "V=opensesame", "opensesame", "$V"},
		{"app/.env", "V=open$$sesame", "open$$sesame open$sesame", "$V $V"},
		{"app/.env", "set V=opensesame", "opensesame", "$V"},
		{"app/.env", "V=\"opensesame", "opensesame", "$V"},
		{"app/.env", "V=-----BEGIN\nMIIEvQIBADANBgkqhkiG9w0\n", "MIIEvQIBADANBgkqhkiG9w0", "$DOTENV"},
		{"app/.env.example", "QUEUE=notifications\nKEY=your-key-goes-here", "notifications your-key-goes-here", "notifications your-key-goes-here"},
		{"app/.env.example", "KEY=Ab3dEf6hIj9lMn2p", "Ab3dEf6hIj9lMn2p", "$KEY"},
		{"other/.env", "QUEUE=notifications\nDB_PASS=opensesame\nV=Ab3dEf6hIj9lMn2p", "notifications opensesame Ab3dEf6hIj9lMn2p", "notifications $DB_PASS $V"},
		{"app/node_modules/x/.env", "V=opensesame", "opensesame", "opensesame"},
	} {
		withArgument := func(argument string) (*scenario.System, error) {
			system := "system: s\nprograms: {w: {command: [env, '" + argument + "']}}"
			root := folderOf(t, ".git", "", "app/system.yaml", system, test.file, test.content)
			return scenario.LoadSystem(filepath.Join(root, "app"))
		}
		loaded, err := withArgument("x")
		if err != nil {
			t.Fatal(err)
		}
		secrets := loaded.Variables().Secrets()
		if got := secrets.Redact(test.text); got != test.want {
			t.Errorf("with %q in %s, %s is shown as %s", test.content, test.file, test.text, got)
		}
		saved := secrets.Parameterize(test.text)
		loaded, err = withArgument(saved)
		if err != nil || loaded.Programs.Entries[0].Value.Command[1].Value != test.text {
			t.Errorf("with %q in %s, %s does not load as %s: %v", test.content, test.file, saved, test.text, err)
		}
	}
}

func TestAPlaceholderOfALocalFileFallsBackToTheEnvironment(t *testing.T) {
	t.Setenv("SHOP_KEY", "from CI")
	root := folderOf(t, "system.yaml", "system: s\nprograms: {w: {command: [env, '${dotenv:local.SHOP_KEY}']}}")
	loaded, err := scenario.LoadSystem(root)
	if err != nil {
		t.Fatal(err)
	}
	if got := loaded.Programs.Entries[0].Value.Command[1].Value; got != "from CI" {
		t.Errorf("it is %q", got)
	}
}
