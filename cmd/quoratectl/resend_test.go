package main

import (
	"context"
	"net"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/types/known/emptypb"

	"github.com/quorate/quorate/cmd/internal/cli"
)

// startProxy starts a gRPC proxy to the coordinator, and returns its address. If after returns an error, that replaces
// the response.
func (s shop) startProxy(after func(context.Context) error) string {
	s.t.Helper()
	conn, err := grpc.NewClient(s.CoordinatorAddr, grpc.WithTransportCredentials(insecure.NewCredentials()))
	if err != nil {
		s.t.Fatal(err)
	}
	server := grpc.NewServer(grpc.UnknownServiceHandler(func(_ any, stream grpc.ServerStream) error {
		var request, response emptypb.Empty // unknown fields are preserved
		if err := stream.RecvMsg(&request); err != nil {
			return err
		}
		method, _ := grpc.MethodFromServerStream(stream)
		if err := conn.Invoke(stream.Context(), method, &request, &response); err != nil {
			return err
		}
		if strings.Contains(method, "Customer") {
			if err := after(stream.Context()); err != nil {
				return err
			}
		}
		return stream.SendMsg(&response)
	}))
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		s.t.Fatal(err)
	}
	go server.Serve(l)
	s.t.Cleanup(func() {
		server.Stop()
		conn.Close()
	})
	return l.Addr().String()
}

// runViaProxies runs a command with two proxies as its endpoints, and returns its exit code and output.
func (s shop) runViaProxies(after func(context.Context) error, line string) (code int, printed string) {
	var out strings.Builder
	endpoints := s.startProxy(after) + "," + s.startProxy(after)
	args := append(strings.Fields(line), "--domain", "shop", "--timeout", "1m", "--endpoints", endpoints)
	code = cli.Run(s.t.Context(), newRoot(), args, &out, &out)
	return code, out.String()
}

// dropResponses drops the responses numbered first to last, counting from 1.
func dropResponses(first, last int32) func(context.Context) error {
	var responses atomic.Int32
	return func(context.Context) error {
		if n := responses.Add(1); first <= n && n <= last {
			return status.Error(codes.DeadlineExceeded, "the answer is late")
		}
		return nil
	}
}

func TestResentChangesSayWhatHasHappened(t *testing.T) {
	t.Parallel()
	s := startShop(t)
	rows := s.file("customer,limit\nbob,5\ncat,6\n")
	const unknown = "The change may or may not have been applied"
	for _, c := range []struct {
		line           string
		first, last    int32
		code           int
		want, unwanted string
	}{
		{"top-up customer=ann 500 --id a", 1, 1, cli.OK, "the top-up a was applied;", "already"},
		{"top-up customer=ann 500 --id a", 0, 0, cli.OK, "was already applied", "balance 1000"},
		{"top-up customer=ann 500 --id b", 1, 1000, cli.Unavailable, unknown, "--endpoints"},
		{"renew customer=ann --id c", 1, 1, cli.OK, "the renewal c was applied;", "already"},
		{"import " + rows, 3, 3, cli.OK, "2 new, 0 changed, 0 unchanged", "warning"}, // after two dry runs
		{"erase customer=ann --dry-run", 1, 1, cli.OK, "would erase: accounts 1", "retried"},
		{"erase customer=ann --yes --force", 1, 1, cli.OK, "erased: all data with these keys", "have no data"},
		{"erase customer=ann --yes", 0, 0, cli.OK, "have no data with these keys", "retried"},
		{"erase customer=bob --yes -o json", 1, 1, cli.OK, `"resent": true`, "have no data"},
		{"erase customer=cat --yes", 1, 1000, cli.Unavailable, unknown, "have no data"},
	} {
		code, have := s.runViaProxies(dropResponses(c.first, c.last), "customers "+c.line)
		if code != c.code || !strings.Contains(have, c.want) || strings.Contains(have, c.unwanted) {
			t.Errorf("%s, without the answers %d to %d: have the exit code %d and\n%swant %d and %q, without %q",
				c.line, c.first, c.last, code, have, c.code, c.want, c.unwanted)
		}
	}
}

func TestAnErasureMayTakeLongerThanTheTimeout(t *testing.T) {
	t.Parallel()
	code, printed := startShop(t).runViaProxies(func(ctx context.Context) error {
		if deadline, _ := ctx.Deadline(); time.Until(deadline) < time.Minute {
			return status.Error(codes.DeadlineExceeded, "this erasure needs a minute")
		}
		return nil
	}, "customers erase customer=ann --yes")
	if code != cli.OK {
		t.Errorf("have the exit code %d and\n%s", code, printed)
	}
}
