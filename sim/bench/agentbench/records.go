package agentbench

import (
	"context"
	"fmt"
	"strconv"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"

	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
	"github.com/quorate/quorate/sim/live"
)

// importRecords gives each customer a record, with one of four plans and one of 28 billing days.
func importRecords(ctx context.Context, world *live.World, customers int) error {
	return importRows(ctx, world, 0, customers, recordOf)
}

// importRows imports the rows of the new customers with the numbers from begin to before end.
func importRows(ctx context.Context, world *live.World, begin, end int, rowOf func(int) *quoratev1.CustomerRow) error {
	leader, err := world.AwaitLeader(ctx)
	if err != nil {
		return err
	}
	conn, err := grpc.NewClient(leader.GRPCAddr(), grpc.WithTransportCredentials(insecure.NewCredentials()))
	if err != nil {
		return fmt.Errorf("connect to %s: %w", leader.Name, err)
	}
	defer func() { _ = conn.Close() }()
	const rowsOfACall = 5000
	for first := begin; first < end; first += rowsOfACall {
		req := &quoratev1.ImportCustomersRequest{Domain: "bench"}
		for n := first; n < min(first+rowsOfACall, end); n++ {
			req.Rows = append(req.Rows, rowOf(n))
		}
		answer, err := quoratev1.NewCustomersClient(conn).ImportCustomers(ctx, req)
		if err != nil {
			return fmt.Errorf("import customers: %w", err)
		}
		if created := int(answer.GetCreated()); created != len(req.Rows) {
			return fmt.Errorf("import customers: %d rows produced %d records", len(req.Rows), created)
		}
	}
	return nil
}

func recordOf(customer int) *quoratev1.CustomerRow {
	plans := [...]uint32{10_000, 50_000, 200_000, 1_000_000}
	return &quoratev1.CustomerRow{
		Keys:   map[string]string{string(rateAndBudget): strconv.Itoa(customer)},
		Limit:  new(plans[customer%len(plans)]),
		Anchor: new(fmt.Sprintf("2024-01-%02d", 1+customer%28)),
	}
}

// awaitRecords waits until the regions have the records, which is when their Redis servers no longer grow.
func (d *deployment) awaitRecords(ctx context.Context) error {
	const noise = 64 << 10 // of buffers, in bytes
	last := 0
	for {
		bytes := 0
		for _, s := range d.servers {
			used, err := s.redis.memory()
			if err != nil {
				return err
			}
			bytes += used
		}
		if bytes < last+noise {
			return nil
		}
		last = bytes
		if err := pause(ctx, time.Second); err != nil {
			return err
		}
	}
}
