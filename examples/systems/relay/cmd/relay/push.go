package main

import (
	"bufio"
	"bytes"
	"context"
	"fmt"
	"io"
	"math"
	"os"

	"lostreply/examples/systems/relay"
)

// push offers events one after the other. Each has its own transaction and its own line of output;
// the first error ends the command.
func push(ctx context.Context, arguments []string) error {
	set, conf := flags("push")
	file := set.String("events", "-", "the file of events; - is standard input")
	report := set.String("report", "", "write a report there when done")
	contract, err := parse(set, conf, arguments)
	if err != nil {
		return err
	}
	input := os.Stdin
	if *file != "-" {
		if input, err = os.Open(*file); err != nil {
			return fmt.Errorf("read the events: %w", err)
		}
		defer input.Close()
	}
	session, err := openQueue(contract)
	if err != nil {
		return err
	}
	defer session.Close(ctx)
	intake, err := relay.OpenIntake(ctx, session, contract)
	if err != nil {
		return err
	}
	refused, err := pushAll(ctx, intake, input)
	if err != nil {
		return err
	}
	if err := save(ctx, session, *report, relay.SendBuffer{}); err != nil {
		return err
	}
	if refused > 0 {
		return errProblem
	}
	return nil
}

// pushAll returns how many events were refused.
func pushAll(
	ctx context.Context, intake *relay.Intake, input io.Reader,
) (refused int, err error) {
	lines := bufio.NewScanner(input)
	lines.Buffer(nil, math.MaxInt)
	pushed := 0
	for number := 1; lines.Scan(); number++ {
		line := bytes.TrimSpace(lines.Bytes())
		if len(line) == 0 {
			continue
		}
		pushed++
		admission, err := intake.Push(ctx, line)
		if err != nil {
			return refused, fmt.Errorf("line %d: %w", number, err)
		}
		switch {
		case admission.Refused != "":
			refused++
			fmt.Printf("REFUSED line=%d %s\n", number, admission.Refused)
			fmt.Fprintf(os.Stderr, "relay: line %d: %s: %s\n",
				number, admission.Refused, admission.Detail)
		case admission.Repeated:
			fmt.Printf("REPEATED item=%s\n", admission.Item)
		default:
			fmt.Printf("ADMITTED item=%s\n", admission.Item)
		}
	}
	if err := lines.Err(); err != nil {
		return refused, fmt.Errorf("read the events: %w", err)
	}
	fmt.Printf("RESULT pushed=%d refused=%d\n", pushed, refused)
	return refused, nil
}
