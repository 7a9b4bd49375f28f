package redis

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"lostreply/harness/internal/store"
)

// dumpScript returns all keys of all databases as one string, each with its remaining time to live. A snapshot of the
// server would have the dates of expiry instead, and a run may begin at any time after its setup.
const dumpScript = `
local all = {}
for database in string.gmatch(redis.call('INFO', 'keyspace'), 'db(%d+):') do
	redis.call('SELECT', database)
	for _, key in ipairs(redis.call('KEYS', '*')) do
		table.insert(all, {database, key, math.max(0, redis.call('PTTL', key)), redis.call('DUMP', key)})
	end
end
return cmsgpack.pack(all)`

// restoreScript takes the result of dumpScript.
const restoreScript = `
for _, each in ipairs(cmsgpack.unpack(ARGV[1])) do
	redis.call('SELECT', each[1])
	redis.call('RESTORE', each[2], string.format('%d', each[3]), each[4])
end`

// savedDump is the file in the directory of driver.Save.
const savedDump = "keys"

// Seed implements store.Seeder.
func (d *driver) Seed(ctx context.Context, spec store.Spec, fill func(store.Store) error) (err error) {
	s, err := d.startEmpty(ctx, spec)
	if err != nil {
		return store.AsServerError(ctx, spec.Kind.Name, err)
	}
	defer func() { err = errors.Join(err, s.Close(context.WithoutCancel(ctx))) }()
	if err := fill(s); err != nil {
		return err
	}
	dump, err := s.Do(ctx, "EVAL", dumpScript, "0")
	if err != nil {
		return fmt.Errorf("read the keys of the setup: %w", err)
	}
	d.dumps.Store(spec.SetupKey, dump)
	return nil
}

// Save implements store.Saver.
func (d *driver) Save(_ context.Context, spec store.Spec, folder string) error {
	dump, err := d.dumpOf(spec)
	if err != nil {
		return err
	}
	if err := os.Mkdir(folder, 0o700); err != nil {
		return err
	}
	return os.WriteFile(filepath.Join(folder, savedDump), []byte(dump), 0o600)
}

func (d *driver) dumpOf(spec store.Spec) (string, error) {
	if dump, found := d.dumps.Load(spec.SetupKey); found {
		return dump.(string), nil
	}
	dump, err := os.ReadFile(filepath.Join(spec.Saved, savedDump))
	return string(dump), err
}

// restore gives a new server the keys of its setup. They are no effects of the run.
func (d *driver) restore(ctx context.Context, s *Store) error {
	if len(s.spec.Setup) == 0 {
		return nil
	}
	dump, err := d.dumpOf(s.spec)
	if err != nil {
		return err
	}
	if _, err := s.Do(ctx, "EVAL", restoreScript, "0", dump); err != nil || !s.spec.Effects {
		return err
	}
	_, err = s.Effects(ctx, 0)
	s.replay.effects = nil
	return err
}
