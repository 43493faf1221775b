package coordinatorbench

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/status"

	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
	"github.com/quorate/quorate/sim/live"
)

// billing is a billing system's connection to whichever node leads. It is safe for concurrent use.
type billing struct {
	world  *live.World
	conns  map[*live.Coordinator]*grpc.ClientConn
	leader atomic.Pointer[live.Coordinator]
}

// connectBilling returns a connection that must be closed, also after an error.
func connectBilling(world *live.World, leader *live.Coordinator) (*billing, error) {
	b := &billing{world: world, conns: map[*live.Coordinator]*grpc.ClientConn{}}
	b.leader.Store(leader)
	for _, c := range world.Coordinators() {
		conn, err := grpc.NewClient(c.GRPCAddr(), grpc.WithTransportCredentials(insecure.NewCredentials()), grpc.WithDefaultCallOptions(grpc.MaxCallRecvMsgSize(64<<20)))
		if err != nil {
			return b, fmt.Errorf("connect to %s: %w", c.Name, err)
		}
		b.conns[c] = conn
	}
	return b, nil
}

func (b *billing) close() (err error) {
	for _, conn := range b.conns {
		err = errors.Join(err, conn.Close())
	}
	return err
}

// ask makes a call, and repeats it while the leader is unavailable or has changed.
func ask[Q, A any](ctx context.Context, b *billing, call func(quoratev1.CustomersClient, context.Context, Q, ...grpc.CallOption) (A, error), q Q) (A, error) {
	for {
		asked := b.leader.Load()
		answer, err := call(quoratev1.NewCustomersClient(b.conns[asked]), ctx, q)
		if err == nil {
			return answer, nil
		}
		leader, none := b.world.AwaitLeader(ctx)
		if none != nil || leader == asked && status.Code(err) != codes.Unavailable {
			return answer, errors.Join(err, none)
		}
		b.leader.Store(leader)
		sleep(ctx, roundGap, nil)
	}
}

func keysOfCustomer(n int) map[string]string { return map[string]string{"user": customerName(n)} }

// importRecords gives the customers from first until before end a record, in parts as quoratectl does.
func (b *billing) importRecords(ctx context.Context, first, end int, anchor string, dryRun bool) error {
	const part = 5000
	for ; first < end; first += part {
		req := &quoratev1.ImportCustomersRequest{Domain: "bench", DryRun: dryRun}
		for n := first; n < min(first+part, end); n++ {
			row := &quoratev1.CustomerRow{Keys: keysOfCustomer(n), Limit: new(planOf(n)), Anchor: &anchor}
			row.Used = new(1.0) // without any use, a customer takes the periods of an edit, and closes none
			req.Rows = append(req.Rows, row)
		}
		answer, err := ask(ctx, b, quoratev1.CustomersClient.ImportCustomers, req)
		if err != nil {
			return fmt.Errorf("import customers: %w", err)
		}
		if problems := answer.GetProblems(); len(problems) > 0 {
			return fmt.Errorf("import customers: %s", problems[0].GetMessage())
		}
	}
	return nil
}

// planOf returns the limit with which a customer is imported: a tenth, half, twice or ten times that of the rule.
func planOf(n int) uint32 { return [...]uint32{10_000, 50_000, 200_000, 1_000_000}[n%4] }

func (b *billing) setLimit(ctx context.Context, n int, limit uint32) error {
	_, err := ask(ctx, b, quoratev1.CustomersClient.SetCustomer, &quoratev1.SetCustomerRequest{Domain: "bench", Keys: keysOfCustomer(n), Limit: &limit})
	return err
}

// get returns a customer with their periods.
func (b *billing) get(ctx context.Context, n int) (*quoratev1.GetCustomerResponse, error) {
	return ask(ctx, b, quoratev1.CustomersClient.GetCustomer, &quoratev1.GetCustomerRequest{Domain: "bench", Keys: keysOfCustomer(n)})
}
