package demo

import (
	"context"
	"errors"
	"fmt"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/metadata"

	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
	"github.com/quorate/quorate/sim/live"
)

const (
	// firstDay is how long after the start the day of the daily plan ends, so that a visitor sees a period close.
	firstDay = time.Minute
	// enrolTries is how many leaders may fail to take the records.
	enrolTries = 5
)

// enrol gives the demo the customers that a billing system would: own limits and anchors, an upgrade, a top-up and a block.
// None of them is audited.
func enrol(ctx context.Context, world *live.World) (err error) {
	for range enrolTries {
		var leader *live.Coordinator
		if leader, err = world.AwaitLeader(ctx); err != nil {
			break
		}
		if err = enrolAt(ctx, leader.GRPCAddr()); err == nil {
			return nil
		}
	}
	return fmt.Errorf("create the customers: %w", err)
}

// enrolAt may be repeated.
func enrolAt(ctx context.Context, address string) error {
	conn, err := grpc.NewClient(address, grpc.WithTransportCredentials(insecure.NewCredentials()))
	if err != nil {
		return err
	}
	defer conn.Close()
	ctx, cancel := context.WithTimeout(metadata.AppendToOutgoingContext(ctx, quoratev1.UserHeader, "the demo"), 20*time.Second)
	defer cancel()
	customers := quoratev1.NewCustomersClient(conn)
	customer := func(name string) map[string]string { return map[string]string{"customer": name} }
	daysAgo := func(n int) *string { return new(time.Now().UTC().AddDate(0, 0, -n).Format(time.DateOnly)) }
	for _, record := range []*quoratev1.SetCustomerRequest{
		{Keys: customer("contoso"), Limit: new(uint32(5000)), Anchor: daysAgo(12), Reason: "signed up for Team"},
		{Keys: customer("contoso"), Limit: new(uint32(25_000)), Reason: "upgraded to Business"},
		{Keys: customer("fabrikam"), Limit: new(uint32(100)), Anchor: daysAgo(25), Reason: "signed up for Free"},
		{Keys: customer("tailspin"), Limit: new(uint32(5000)), Anchor: daysAgo(3), Reason: "signed up for Team"},
		{Keys: map[string]string{"project": "atlas"}, Limit: new(uint32(2000)), Reason: "a second team has joined"},
		boughtRate(),
	} {
		record.Domain = domain
		if _, err := customers.SetCustomer(ctx, record); err != nil {
			return err
		}
	}
	_, topUp := customers.TopUpCustomer(ctx, &quoratev1.TopUpCustomerRequest{
		Domain: domain, Keys: customer("fabrikam"), Amount: 5000, Id: "order-17", Reason: "bought a pack",
	})
	_, block := quoratev1.NewBlocksClient(conn).AddBlocks(ctx, &quoratev1.AddBlocksRequest{
		Domain: domain, Keys: []*quoratev1.BlockKey{{Entries: []*quoratev1.Entry{{Key: "customer", Value: "tailspin"}}}}, Reason: "the card was declined",
	})
	return errors.Join(topUp, block)
}
