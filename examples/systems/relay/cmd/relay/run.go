package main

import (
	"context"
	"flag"
	"fmt"
	"os"
	"time"

	"lostreply/examples/systems/program"
	"lostreply/examples/systems/relay"
)

const (
	defaultTimeout    = 10 * time.Second
	defaultRedelivery = time.Minute
	defaultParkAfter  = 5
)

// courierSettings hold the flags for a courier and its connection to the sink.
type courierSettings struct {
	relay.Settings
	bufferBytes int
}

func courierFlags(set *flag.FlagSet) *courierSettings {
	settings := &courierSettings{}
	set.IntVar(&settings.bufferBytes, "send-buffer", 0,
		"bytes to ask for as send buffer of a connection to the sink; 0 asks for nothing")
	set.DurationVar(&settings.Timeout, "timeout", defaultTimeout, "of one call to the sink")
	set.DurationVar(&settings.Redelivery, "redelivery", defaultRedelivery,
		"after which an item without ACK is delivered again")
	set.IntVar(&settings.ParkAfter, "park-after", defaultParkAfter,
		"refusals for good after which an item waits for a person")
	return settings
}

// newCourier returns a courier and its session, which the caller must close.
func newCourier(
	contract *relay.Contract, settings *courierSettings,
) (*relay.Courier, *program.Session, error) {
	session, err := openQueue(contract)
	if err != nil {
		return nil, nil, err
	}
	sink, err := newSink(contract, settings.bufferBytes)
	if err != nil {
		return nil, nil, err
	}
	courier, err := relay.NewCourier(session, sink, settings.Settings)
	return courier, session, err
}

func deliver(ctx context.Context, arguments []string) error {
	set, conf := flags("run")
	settings := courierFlags(set)
	var pace program.Pace
	pace.Flags(set, "one claim and delivery", "nothing")
	report := set.String("report", "", "write a report there when done")
	contract, err := parse(set, conf, arguments)
	if err != nil {
		return err
	}
	if err := pace.Validate(); err != nil {
		return fmt.Errorf("%w: run: %w", program.ErrUsage, err)
	}
	courier, session, err := newCourier(contract, settings)
	if err != nil {
		return err
	}
	defer session.Close(ctx)
	err = pace.Loop(ctx, func(ctx context.Context) (bool, error) {
		delivery, err := courier.RunOnce(ctx)
		if err == nil {
			printDelivery(delivery)
		}
		return err == nil && delivery.Item != "", err
	}, complain)
	if err != nil {
		return err
	}
	return save(ctx, session, *report, courier.Buffer())
}

func printDelivery(delivery relay.Delivery) {
	switch {
	case delivery.Item == "":
		fmt.Println("RESULT NOTHING")
	case delivery.Acked:
		fmt.Printf("RESULT ACKED item=%s acks=%d\n", delivery.Item, delivery.Fresh)
	case delivery.Parked:
		fmt.Printf("RESULT PARKED item=%s\n", delivery.Item)
	default:
		fmt.Printf("RESULT UNACKED item=%s acks=%d\n", delivery.Item, delivery.Fresh)
	}
	if delivery.Problem != "" {
		fmt.Fprintf(os.Stderr, "relay: item %s: %s\n", delivery.Item, delivery.Problem)
	}
}

// collect asks for the ACK of each unacked item that was delivered, once.
func collect(ctx context.Context, arguments []string) error {
	set, conf := flags("collect")
	settings := courierFlags(set)
	contract, err := parse(set, conf, arguments)
	if err != nil {
		return err
	}
	courier, session, err := newCourier(contract, settings)
	if err != nil {
		return err
	}
	defer session.Close(ctx)
	asked, fresh, err := courier.Collect(ctx)
	if err != nil {
		return err
	}
	_, err = fmt.Printf("RESULT asked=%d acks=%d\n", asked, fresh)
	return err
}
