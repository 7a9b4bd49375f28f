package cluster

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"lostreply/harness/realtime"
)

// Standby is a server that follows a primary by streaming replication, until Detach or Promote. Only one
// goroutine may call its methods at a time.
type Standby struct {
	*Server
	primary  *Server
	detached bool
}

// AddStandby starts a standby of the server. It stops the server, copies its data and starts it again, so
// nobody may use the server meanwhile. The caller must close both.
func (s *Server) AddStandby(ctx context.Context) (*Standby, error) {
	server, err := s.copy(ctx, s.clock)
	if err != nil {
		return nil, err
	}
	standby := &Standby{primary: s, Server: server}
	if err := standby.start(ctx); err != nil {
		return nil, fmt.Errorf("start a standby: %w", errors.Join(err, standby.Close(ctx)))
	}
	return standby, nil
}

func (s *Standby) start(ctx context.Context) error {
	if err := s.configure(); err != nil {
		return err
	}
	if err := s.primary.Restart(ctx); err != nil {
		return err
	}
	if err := s.launch(ctx); err != nil {
		return err
	}
	return s.waitUntil(ctx, "SELECT EXISTS (SELECT FROM pg_stat_wal_receiver WHERE status = 'streaming')")
}

// configure changes the copied data directory, so that the server starts as a standby.
func (s *Standby) configure() error {
	signal := filepath.Join(s.dir.data(), "standby.signal")
	if err := os.WriteFile(signal, nil, 0o600); err != nil {
		return fmt.Errorf("mark the standby's directory: %w", err)
	}
	err := appendTo(filepath.Join(s.dir.data(), "postgresql.conf"),
		fmt.Sprintf("\nprimary_conninfo = 'host=''%s'' port=%d user=%s'\n"+
			"wal_retrieve_retry_interval = 100ms\n", // by default 5 s, after a restart of the primary
			s.primary.dir.sockets(), serverPort, superuser))
	if err != nil {
		return fmt.Errorf("configure the standby: %w", err)
	}
	return nil
}

// CatchUp waits until the standby has all data that the primary has committed. It does nothing after Detach.
func (s *Standby) CatchUp(ctx context.Context) error {
	if s.detached {
		return nil
	}
	var written string
	err := s.primary.queryValue(ctx, "SELECT pg_current_wal_flush_lsn()::text", &written)
	if err == nil {
		err = s.waitUntil(ctx, "SELECT pg_last_wal_replay_lsn() >= $1::text::pg_lsn", written)
	}
	if err != nil {
		return fmt.Errorf("wait for the standby to catch up: %w", err)
	}
	return nil
}

// PauseReplay returns when the standby shows all commits so far, and no later ones until ResumeReplay.
func (s *Standby) PauseReplay(ctx context.Context) error {
	if err := s.CatchUp(ctx); err != nil {
		return err
	}
	// The standby looks for this request before it replays a record, so there is nothing to wait for.
	return s.execute(ctx, "SELECT pg_wal_replay_pause()")
}

// ResumeReplay undoes PauseReplay.
func (s *Standby) ResumeReplay(ctx context.Context) error {
	return s.execute(ctx, "SELECT pg_wal_replay_resume()")
}

// Detach ends the replication. The standby has all data that the primary has committed so far, and gets no more.
func (s *Standby) Detach(ctx context.Context) error {
	if err := s.CatchUp(ctx); err != nil {
		return err
	}
	err := s.execute(ctx, "ALTER SYSTEM SET primary_conninfo = ''", "SELECT pg_reload_conf()")
	if err == nil {
		err = s.waitUntil(ctx, `SELECT current_setting('primary_conninfo') = ''
			AND NOT EXISTS (SELECT FROM pg_stat_wal_receiver)`)
	}
	if err != nil {
		return fmt.Errorf("detach the standby: %w", err)
	}
	s.detached = true
	return nil
}

// Promote crashes the primary if it still runs, and returns when the standby accepts writes. Before the crash, it waits
// for CatchUp. If the primary is down already, the standby has only the data that has reached it.
func (s *Standby) Promote(ctx context.Context) error {
	if s.primary.IsUp() {
		if err := s.CatchUp(ctx); err != nil {
			return err
		}
		if err := s.primary.Crash(ctx); err != nil {
			return err
		}
	}
	err := s.execute(ctx, "SELECT pg_promote(false)")
	if err == nil {
		err = s.waitUntil(ctx, "SELECT NOT pg_is_in_recovery()")
	}
	if err != nil {
		return fmt.Errorf("promote the standby: %w", err)
	}
	return nil
}

// waitUntil waits until a query returns true on the standby.
func (s *Standby) waitUntil(ctx context.Context, condition string, arguments ...any) error {
	ctx, cancel := realtime.WithDeadline(ctx, stopTimeout)
	defer cancel()
	err := realtime.Until(ctx, func(ctx context.Context) (done bool, err error) {
		err = s.queryValue(ctx, condition, &done, arguments...)
		return done, err
	})
	if err != nil {
		return fmt.Errorf("%s: %w", condition, err)
	}
	return nil
}
