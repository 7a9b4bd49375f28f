package main

import (
	"context"
	"encoding/json"
	"fmt"
	"os"

	"lostreply/examples/systems/program"
	"lostreply/examples/systems/relay"
)

// save writes a report unless file is "".
func save(
	ctx context.Context, session *program.Session, file string, buffer relay.SendBuffer,
) error {
	if file == "" {
		return nil
	}
	if buffer.AskedBytes == 0 {
		return relay.WriteReport(ctx, session, file, nil)
	}
	return relay.WriteReport(ctx, session, file, &buffer)
}

func report(ctx context.Context, arguments []string) error {
	set, conf := flags("report")
	file := set.String("report", "", "the file to write; needed")
	contract, err := parse(set, conf, arguments)
	if err != nil {
		return err
	}
	if *file == "" {
		return fmt.Errorf("%w: report: --report is needed", program.ErrUsage)
	}
	session, err := openQueue(contract)
	if err != nil {
		return err
	}
	defer session.Close(ctx)
	return save(ctx, session, *file, relay.SendBuffer{})
}

func health(_ context.Context, arguments []string) error {
	set, conf := flags("health")
	file := set.String("report", "", "the report to judge; needed")
	contract, err := parse(set, conf, arguments)
	if err != nil {
		return err
	}
	if *file == "" {
		return fmt.Errorf("%w: health: --report is needed", program.ErrUsage)
	}
	report, err := relay.LoadReport(*file)
	if err != nil {
		return err
	}
	health := relay.Judge(report, contract)
	if err := json.NewEncoder(os.Stdout).Encode(health); err != nil {
		return fmt.Errorf("write the judgement: %w", err)
	}
	if health.Degraded {
		return errProblem
	}
	return nil
}

func resolve(ctx context.Context, arguments []string) error {
	set, conf := flags("resolve")
	item := set.String("item", "", "the parked item; needed")
	note := set.String("note", "", "why it is worth another try; needed")
	contract, err := parse(set, conf, arguments)
	if err != nil {
		return err
	}
	if *item == "" || *note == "" {
		return fmt.Errorf("%w: resolve: --item and --note are needed", program.ErrUsage)
	}
	session, err := openQueue(contract)
	if err != nil {
		return err
	}
	defer session.Close(ctx)
	if err := relay.Resolve(ctx, session, *item, *note); err != nil {
		return err
	}
	_, err = fmt.Printf("RESOLVED item=%s\n", *item)
	return err
}
