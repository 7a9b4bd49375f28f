package main

import (
	"context"
	"fmt"
	"time"

	"lostreply/examples/systems/outbox"
	"lostreply/examples/systems/program"
)

const defaultRetention = 30 * 24 * time.Hour

func accept(ctx context.Context, arguments []string) error {
	set := program.Flags("outbox accept")
	var contract outbox.Contract
	set.StringVar(&contract.ID, "contract", "", "the contract's id")
	set.StringVar(&contract.Amount, "amount", "", "its amount, a decimal number above 0")
	set.StringVar(&contract.MessageID, "msg", "", "id of the message that tells of it")
	if err := program.Parse(set, arguments); err != nil {
		return err
	}
	session, err := program.SessionOf("SENDER_URL")
	if err != nil {
		return err
	}
	defer session.Close(ctx)
	created, err := outbox.NewSender(session).Accept(ctx, contract)
	if err != nil {
		return err
	}
	_, err = fmt.Printf("ACCEPTED contract=%s amount=%s msg=%s created=%t\n",
		contract.ID, contract.Amount, contract.MessageID, created)
	return err
}

func verify(ctx context.Context, arguments []string) error {
	set := program.Flags("outbox verify")
	if err := program.Parse(set, arguments); err != nil {
		return err
	}
	sessions, closeAll, err := openAll("SENDER_URL", "QUEUE_URL", "RECEIVER_URL")
	if err != nil {
		return err
	}
	defer closeAll(ctx)
	books, err := outbox.Audit(ctx, sessions[0], sessions[1], sessions[2])
	if err != nil {
		return err
	}
	fmt.Printf("SENDER contracts=%d unsent=%d sent=%d\n",
		books.Contracts, books.Unsent, books.Sent)
	fmt.Printf("QUEUE deliveries=%d acked=%d unacked=%d dead=%d redriven=%d conflicts=%d\n",
		books.Deliveries, books.Acked, books.Unacked, books.Dead, books.Redriven, books.Conflicts)
	fmt.Printf("RECEIVER inbox=%d ledger=%s\n", books.Inbox, books.Ledger)
	if err := books.Balance(); err != nil {
		return err
	}
	state := "BALANCED"
	if !books.AtRest() {
		state = "UNDER WAY"
	}
	_, err = fmt.Printf("BOOKS %s\n", state)
	return err
}

func redrive(ctx context.Context, arguments []string) error {
	set := program.Flags("outbox redrive")
	if err := program.Parse(set, arguments); err != nil {
		return err
	}
	session, err := program.SessionOf("QUEUE_URL")
	if err != nil {
		return err
	}
	defer session.Close(ctx)
	redriven, err := outbox.NewQueue(session).Redrive(ctx)
	if err != nil {
		return err
	}
	for _, one := range redriven {
		fmt.Printf("REDRIVEN letter=%d msg=%s delivery=%d\n",
			one.LetterID, one.MessageID, one.DeliveryID)
	}
	_, err = fmt.Printf("REDRIVEN letters=%d\n", len(redriven))
	return err
}

func purge(ctx context.Context, arguments []string) error {
	set := program.Flags("outbox purge")
	retention := set.Duration("retention", defaultRetention,
		"how long a processed message is remembered; longer than any can stay on its way")
	if err := program.Parse(set, arguments); err != nil {
		return err
	}
	session, err := program.SessionOf("RECEIVER_URL")
	if err != nil {
		return err
	}
	defer session.Close(ctx)
	purged, err := outbox.NewInbox(session).Purge(ctx, *retention)
	if err != nil {
		return err
	}
	_, err = fmt.Printf("PURGED messages=%d\n", purged)
	return err
}
