package generated

import (
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
)

// Arguments returns what `try` needs to know about the program, in its folder.
func (p Program) Arguments() []string {
	return append(p.design().arguments(p), "--setup", "./shop migrate")
}

// write makes a new folder with the program's files. The link keeps this shop there, also if it is built again.
func (p Program) write(folder, shop string) error {
	variant, err := json.MarshalIndent(p, "", "  ")
	if err != nil {
		return err
	}
	if err := errors.Join(os.RemoveAll(folder), os.MkdirAll(folder, 0o755)); err != nil {
		return err
	}
	return errors.Join(
		p.writeInvariants(folder),
		os.Link(shop, filepath.Join(folder, "shop")),
		os.WriteFile(filepath.Join(folder, "variant.json"), variant, 0o644),
		os.WriteFile(filepath.Join(folder, "schema.sql"), []byte(p.Schema()), 0o644),
		os.WriteFile(filepath.Join(folder, ".env"), []byte("STRIPE_WEBHOOK_SECRET=whsec_only_for_tests\n"), 0o644),
	)
}
