package generated

import (
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
)

// Arguments returns the arguments for running `try` in the program's directory.
func (p Program) Arguments() []string {
	return append(p.design().arguments(p), "--setup", "./shop migrate")
}

// write recreates dir with the program's files. The shop binary is hard-linked, so a rebuild does not affect it.
func (p Program) write(dir, shop string) error {
	variant, err := json.MarshalIndent(p, "", "  ")
	if err != nil {
		return err
	}
	if err := errors.Join(os.RemoveAll(dir), os.MkdirAll(dir, 0o755)); err != nil {
		return err
	}
	return errors.Join(
		os.Link(shop, filepath.Join(dir, "shop")),
		os.WriteFile(filepath.Join(dir, "variant.json"), variant, 0o644),
		os.WriteFile(filepath.Join(dir, "schema.sql"), []byte(p.Schema()), 0o644),
		os.WriteFile(filepath.Join(dir, ".env"), []byte("STRIPE_WEBHOOK_SECRET=whsec_only_for_tests\n"), 0o644),
	)
}
