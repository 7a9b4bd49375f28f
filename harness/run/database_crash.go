package run

import (
	"context"
	"errors"
	"fmt"
)

// errShared means a bug in lostreply: a step that crashes a server must ask the plan for one of its own.
var errShared = errors.New("the server is shared with other scenarios")

// Crash kills every process of the database's server. Before that, its standby gets everything that the server has
// acknowledged, unless Detach was called.
func (d *Database) Crash(ctx context.Context) error {
	if d.dedicated == nil {
		return fmt.Errorf("crash database %s: %w", d.Name, errShared)
	}
	if d.standby != nil {
		if err := d.standby.CatchUp(ctx); err != nil {
			return fmt.Errorf("crash database %s: %w", d.Name, err)
		}
	}
	return d.dedicated.Crash(ctx)
}

// Restart starts the database's server again. If the server still runs, it is stopped first, without data loss.
func (d *Database) Restart(ctx context.Context) error {
	if d.dedicated == nil {
		return fmt.Errorf("restart database %s: %w", d.Name, errShared)
	}
	return d.dedicated.Restart(ctx)
}

// addStandby starts a standby for the database's server. The database must not be in use yet.
func (d *Database) addStandby(ctx context.Context) error {
	standby, err := d.dedicated.AddStandby(ctx)
	if err != nil {
		return fmt.Errorf("database %s: %w", d.Name, err)
	}
	primary := d.dedicated
	d.standby = standby
	d.drop = func(ctx context.Context) error {
		return errors.Join(standby.Close(ctx), primary.Close(ctx))
	}
	return nil
}

// errNoStandby means a bug in lostreply: a step that uses a standby must ask the plan for one.
var errNoStandby = errors.New("it has no standby")

// Detach stops replication to the standby.
func (d *Database) Detach(ctx context.Context) error {
	if d.standby == nil {
		return fmt.Errorf("detach the standby of database %s: %w", d.Name, errNoStandby)
	}
	return d.standby.Detach(ctx)
}

// Promote crashes the database's server, if it still runs, and makes the standby the primary. New connections then lead
// to the standby.
func (d *Database) Promote(ctx context.Context) error {
	if d.standby == nil {
		return fmt.Errorf("promote the standby of database %s: %w", d.Name, errNoStandby)
	}
	if err := d.standby.Promote(ctx); err != nil {
		return err
	}
	d.mutex.Lock()
	defer d.mutex.Unlock()
	d.dedicated, d.server, d.standby = d.standby.Server, d.standby.Server, nil
	return nil
}
