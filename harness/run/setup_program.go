package run

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"lostreply/harness/clock"
	"lostreply/harness/fault"
	"lostreply/harness/history"
	"lostreply/harness/proxy"
	"lostreply/harness/sandbox"
	"lostreply/harness/sandbox/process"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
	"lostreply/harness/store/postgres/cluster"
	"lostreply/harness/store/postgres/wire"
)

// holdNothing is the gate's policy for setup programs: they run before the scenario.
type holdNothing struct{}

// Decide lets every event pass.
func (holdNothing) Decide(history.Event) *fault.Breakpoint { return nil }

// runSetupProgram runs one of the system's programs, such as a migration, on a database that becomes a template.
func (shared *Shared) runSetupProgram(
	ctx context.Context, server *cluster.Server, physicalName string, s *scenario.Scenario,
	database, program string,
) (err error) {
	target := &Database{Name: database, physicalName: physicalName, server: server,
		superuser: wantsSuperuser(s, database)}
	defer target.closePool(context.WithoutCancel(ctx)) // a database can be copied only if nobody is connected to it
	ctx, stop := context.WithCancelCause(ctx)
	defer stop(nil)
	key := shared.setupKey(s, database)
	var earlier []sandbox.Layer
	if definition, _ := s.System.Databases.Get(database); definition.Setup[0].Value != program {
		earlier = shared.filesOfSetup(key)
	}
	box, err := shared.openSandbox(ctx, s.System, earlier)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, box.Close()) }()
	routes, err := shared.connect(ctx, box, s.System, program, &peers{}, stop)
	if err != nil {
		return err
	}
	defer routes.disconnect()
	listener, err := wire.New(ctx, wire.Config{
		Worker: program, Incarnation: 1, Database: database,
		Password: routes.password, Login: target.login(), OnDatabaseName: routes.checkDatabaseName,
		Dial: target.dial, Gate: fault.New(holdNothing{}), Terminate: target.terminate,
		Authority: routes.authority.Authority,
	})
	if err != nil {
		return err
	}
	defer func() {
		if err != nil {
			listener.GiveUp()
		}
		err = errors.Join(err, listener.Close(context.WithoutCancel(ctx)))
	}()
	routes.dbListeners[database] = listener
	address, err := routes.network.Serve(database, wire.Port, listener.Serve)
	if err != nil {
		return err
	}
	values := newPlaceholders(program)
	values.addDatabase(database, listener.URL(address))
	// This Redis is only for the program: what it writes there does not reach the scenario.
	if routes.redis, err = shared.openRedis(ctx, s, "setup:"+physicalName); err != nil {
		return err
	}
	if routes.redis != nil {
		defer func() { err = errors.Join(err, routes.redis.Close(context.WithoutCancel(ctx))) }()
	}
	proxyConfig := proxy.Config{Worker: program, Gate: fault.New(holdNothing{})}
	if err := routes.startProxy(ctx, proxyConfig, values); err != nil {
		return err
	}
	defer func() { err = errors.Join(err, routes.proxy.Close(context.WithoutCancel(ctx))) }()
	spec, err := routes.spec(ctx, s, database, yaml.Map[yaml.Value]{}, values, false)
	if err != nil {
		return err
	}
	spec.Name = "setup program " + program
	spec.Marker = process.Marker(shared.runID, "setup:"+physicalName+":"+program, 1)
	if err = runToCompletion(ctx, spec, s); err != nil {
		err = concealedError{err, s.Secrets().WithPasswords(routes.password)}
		if full := whyFull(box, err.Error()); full != nil {
			return full
		}
	} else {
		var written []sandbox.Layer
		written, err = box.Save()
		shared.setupFiles.Store(key, slices.Concat(earlier, written))
	}
	for _, call := range routes.refusedConnections() {
		err = errors.Join(err, fmt.Errorf("it %s: %s", call.problem(), call.remedy()))
	}
	for _, requested := range listener.WrongDatabases() {
		err = errors.Join(err, fmt.Errorf("it asked for the database %s, but was given %s",
			requested, physicalName))
	}
	return err
}

// runToCompletion runs a program, and returns an error unless it exits with status 0.
func runToCompletion(ctx context.Context, spec process.Spec, s *scenario.Scenario) error {
	group, err := process.Start(ctx, spec)
	if err != nil {
		return err
	}
	ctx, cancel := clock.WithDeadline(ctx, s.StepTimeout())
	defer cancel()
	select {
	case <-group.Ended():
	case <-ctx.Done():
		return errors.Join(fmt.Errorf("it did not end: %w", context.Cause(ctx)),
			group.KillIfAlive(context.WithoutCancel(ctx)))
	}
	ending := group.Ending()
	if ending.Signal == "" && ending.Exit == 0 {
		return nil
	}
	var last []string
	for _, line := range group.LastLines(20) {
		last = append(last, "  "+line.Printable())
	}
	if lines := strings.Join(last, "\n"); missingPrivilege.MatchString(lines) {
		last = append(last, superuserHint)
	}
	return fmt.Errorf("it ended with %s; its last lines:\n%s", ending, strings.Join(last, "\n"))
}
