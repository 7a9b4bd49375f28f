package cluster

import (
	"context"
	"errors"
	"fmt"

	"github.com/jackc/pgx/v5"
)

// Derive creates the template name from another one, and runs statements in it, which may be empty.
func (s *Server) Derive(ctx context.Context, template, name, statements string) error {
	if err := s.createFrom(ctx, template, name); err != nil {
		return fmt.Errorf("create database %s: %w", name, err)
	}
	// The first session after a change of the catalog builds pg_internal.init, which is slow. The clones inherit that file.
	for _, each := range []string{statements, ""} {
		conn, err := s.connect(ctx, name)
		if err == nil {
			_, err = conn.Exec(ctx, each, pgx.QueryExecModeSimpleProtocol)
			err = errors.Join(err, conn.Close(context.WithoutCancel(ctx)))
		}
		if err != nil {
			return errors.Join(err, s.Drop(context.WithoutCancel(ctx), name))
		}
	}
	return s.endSessions(ctx, name)
}

// Clone creates a database from template, and returns the new database's name. That is prefix with the lowest free number, so
// that the programs get the same URL in each run, and on each server. The template must have no open connections.
func (s *Server) Clone(ctx context.Context, template, prefix string) (string, error) {
	name := s.reserveName(prefix)
	if err := s.createFrom(ctx, template, name); err != nil {
		s.clones.Delete(name)
		return "", fmt.Errorf("clone database %s: %w", template, err)
	}
	return name, nil
}

func (s *Server) reserveName(prefix string) string {
	for number := 1; ; number++ {
		name := fmt.Sprintf("%s_%d", prefix, number)
		if _, isTaken := s.clones.LoadOrStore(name, true); !isTaken {
			return name
		}
	}
}
