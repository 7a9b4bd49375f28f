package cluster

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"syscall"

	"lostreply/harness/internal/cache"
	"lostreply/harness/internal/store/postgres/dbclock"
)

const (
	// clockTemplate is the template database in which package dbclock has replaced now(). It is the default for CREATE
	// DATABASE, so databases that a program creates inherit the replacement.
	clockTemplate = "template1"
	// plainTemplate is the template database with PostgreSQL's original now().
	plainTemplate = "template0"
)

const createOwnerSQL = "CREATE ROLE " + owner + " LOGIN"

// preparedPath is the path of the prepared data directory for these binaries. It changes with everything that goes into
// the directory: PostgreSQL's version, the settings and the clock's SQL.
func preparedPath(binaries Binaries) string {
	digest := sha256.Sum256([]byte(strings.Join(
		[]string{binaries.version, binaries.dir, settings, dbclock.InstallSQL(), createOwnerSQL,
			strings.Join(initdbArguments("C.UTF-8"), " ")}, "\x00")))
	return filepath.Join(cacheFolder(binaries.options.CacheDir),
		fmt.Sprintf("cluster-%s-%x", binaries.version, digest[:6]))
}

// preparedDataDir returns the prepared data directory, and makes it if it is missing. A server starts on a copy
// of it, because initdb takes seconds.
func preparedDataDir(ctx context.Context, binaries Binaries, runAs identity, base string) (string, error) {
	final := preparedPath(binaries)
	if cache.IsIntact(final) {
		return final, nil
	}
	unlock, err := lockCache(ctx, binaries.options.CacheDir)
	if err != nil {
		return "", err
	}
	defer unlock()
	if cache.IsIntact(final) {
		return final, nil
	}
	binaries.options.Log("postgres: preparing a data directory")
	partial, err := os.MkdirTemp(cacheFolder(binaries.options.CacheDir), partialPrefix)
	if err == nil {
		err = makeDataDir(ctx, binaries, runAs, base, partial)
	}
	if err == nil {
		err = replace(partial, final)
	}
	if err != nil {
		return "", fmt.Errorf("prepare a data directory: %w", errors.Join(err, os.RemoveAll(partial)))
	}
	return final, nil
}

// makeDataDir creates a data directory in the base directory, and then copies it to target, which is in the cache. It
// can't make the directory in the cache, because PostgreSQL may run as a user who has no access there.
func makeDataDir(ctx context.Context, binaries Binaries, runAs identity, base, target string) (err error) {
	dir, err := newServerDir(ctx, base)
	if err != nil {
		return err
	}
	server := newServer(binaries, runAs, dir)
	defer func() { err = errors.Join(err, server.Close(ctx)) }()
	if err := server.initdb(); err != nil {
		return err
	}
	if err := server.launch(ctx); err != nil {
		return err
	}
	conn, err := server.connect(ctx, clockTemplate)
	if err != nil {
		return err
	}
	_, err = conn.Exec(ctx, createOwnerSQL)
	if err := errors.Join(err, dbclock.Install(ctx, conn), conn.Close(ctx)); err != nil {
		return err
	}
	if err := server.Stop(ctx); err != nil {
		return err
	}
	return os.CopyFS(target, os.DirFS(dir.data()))
}

func initdbArguments(locale string) []string {
	return []string{"--username=" + superuser, "--auth=trust", "--encoding=UTF8", "--locale=" + locale,
		"--wal-segsize=1", "--no-sync", "--no-instructions"}
}

// initdb creates a data directory in dir. Texts are sorted by code point, by the locale C.UTF-8, or by C on a machine
// without C.UTF-8.
func (s *Server) initdb() error {
	runAs, dir := s.runAs, s.dir
	var errs []error
	for _, locale := range []string{"C.UTF-8", "C"} {
		if err := os.Mkdir(dir.data(), 0o700); err != nil {
			return err
		}
		if err := runAs.chown(dir.data()); err != nil {
			return fmt.Errorf("change the owner of %s: %w", dir.data(), err)
		}
		initdb, err := s.spawn(syscall.SIGKILL, "initdb", append(initdbArguments(locale), "--pgdata="+dir.data())...)
		if err != nil {
			return err
		}
		<-initdb.exited
		if initdb.err == nil {
			return appendTo(filepath.Join(dir.data(), "postgresql.conf"), settings)
		}
		errs = append(errs, fmt.Errorf("initdb with locale %s: %w; %s", locale, initdb.err, initdb.lastLines()))
		if err := os.RemoveAll(dir.data()); err != nil {
			return err
		}
	}
	return errors.Join(errs...)
}

func appendTo(path, text string) error {
	file, err := os.OpenFile(path, os.O_APPEND|os.O_WRONLY, 0)
	if err != nil {
		return err
	}
	_, err = file.WriteString(text)
	return errors.Join(err, file.Close())
}
