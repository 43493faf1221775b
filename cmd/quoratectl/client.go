package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/user"
	"strings"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/connectivity"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"

	"github.com/quorate/quorate/cmd/internal/cli"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

var (
	errNoEndpoints = errors.New("no endpoints configured")
	errNoLeader    = errors.New("the cluster currently has no leader")
	errFollower    = errors.New("not the leader") // and has said who does
)

// maxMessage bounds the bytes of a message. A list of many leases is large.
const maxMessage = 64 << 20

// effect says whether a call changes the cluster. If the outcome of a call is not known, only a call
// that reads is sent again.
type effect bool

const (
	reads   effect = false
	changes effect = true
)

// adminCall is a method of the Admin service.
type adminCall[Q, A any] = func(quoratev1.AdminClient, context.Context, Q, ...grpc.CallOption) (A, error)

// ask calls the leader. It tries one endpoint after the other, and a follower says where the leader
// is. If there is no leader, it tries again until the timeout.
func ask[Q, A any](ctx context.Context, t *tool, e effect, call adminCall[Q, A], q Q) (A, error) {
	return askService(ctx, t, e, quoratev1.NewAdminClient, call, q)
}

// askService is ask for a method of any service.
func askService[C, Q, A any](
	ctx context.Context, t *tool, e effect, client func(grpc.ClientConnInterface) C, call func(C, context.Context, Q, ...grpc.CallOption) (A, error), q Q,
) (A, error) {
	ctx = metadata.AppendToOutgoingContext(ctx, quoratev1.UserHeader, userAndHost())
	var none A
	search := t.searchLeader()
	for {
		target, err := search.next(ctx)
		if err != nil {
			return none, err
		}
		// An endpoint that hangs must leave time for the others.
		share := t.Timeout / time.Duration(len(t.Endpoints)+1)
		conn, err := t.connect(ctx, target, min(share, search.left()))
		search.dialed(target, err)
		if err != nil {
			continue
		}
		within := search.left()
		if e == reads && len(t.Endpoints) > 1 {
			within = min(within, t.Timeout/2)
		}
		attempt, done := context.WithTimeout(ctx, within)
		if err := t.checkLeaderRelease(attempt, conn); err != nil {
			done()
			_ = conn.Close()
			return none, err
		}
		answer, err := call(client(conn), attempt, q)
		done()
		_ = conn.Close() // an error does not matter after the answer
		if err == nil {
			return answer, nil
		}
		_, follower := quoratev1.Leader(err)
		switch {
		case follower:
			search.redirected(target, err)
		case !transient(err):
			return none, refusal(err)
		case e == changes:
			return none, cli.Fail(cli.Unavailable, fmt.Errorf("%s: %s", target, status.Convert(err).Message()),
				"The change may or may not have been applied. Check before you retry.")
		default:
			search.failed(target, errors.New(status.Convert(err).Message()))
		}
	}
}

// userAndHost says who calls. The cluster logs it if there is no certificate.
func userAndHost() string {
	name := "unknown"
	if u, err := user.Current(); err == nil {
		name = u.Username
	}
	if host, err := os.Hostname(); err == nil {
		name += "@" + host
	}
	return name
}

// dnsTimeout is how long a name may take to resolve, beyond --timeout. A silent name server costs 5 s for each query.
const dnsTimeout = 30 * time.Second

// awaitDNS waits for the first lookup of an endpoint's name, and returns how long that took.
func (t *tool) awaitDNS(ctx context.Context, endpoint string) time.Duration {
	ctx, cancel := context.WithTimeout(ctx, dnsTimeout)
	defer cancel()
	began := time.Now()
	t.names.Await(ctx, endpoint)
	return time.Since(began)
}

// connect opens a connection and waits until it is ready. So if connect fails, the server has not
// received the request; if a later call fails, it may have.
func (t *tool) connect(ctx context.Context, target string, timeout time.Duration) (*grpc.ClientConn, error) {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	conn, err := grpc.NewClient(target,
		grpc.WithTransportCredentials(t.creds),
		t.names.GRPC(),
		grpc.WithDisableRetry(),
		grpc.WithDefaultCallOptions(grpc.MaxCallRecvMsgSize(maxMessage), grpc.MaxCallSendMsgSize(maxMessage)),
		grpc.WithUserAgent("quoratectl"))
	if err != nil {
		return nil, fmt.Errorf("invalid address: %w", err)
	}
	conn.Connect()
	for state := conn.GetState(); state != connectivity.Ready; state = conn.GetState() {
		if state == connectivity.TransientFailure {
			// gRPC returns the reason only to a call. This call changes nothing.
			_, err := quoratev1.NewAdminClient(conn).NodeStatus(ctx, &quoratev1.NodeStatusRequest{})
			if err == nil {
				return conn, nil
			}
			_ = conn.Close()
			return nil, errors.New(reason(err))
		}
		if !conn.WaitForStateChange(ctx, state) {
			_ = conn.Close()
			return nil, fmt.Errorf("no connection within %s", timeout.Round(time.Millisecond))
		}
	}
	return conn, nil
}

// reason returns why a connection failed, without the text that gRPC adds. If the address is
// probably another port of a coordinator, it says so.
func reason(err error) string {
	if wrong := quoratev1.WrongPort(err); wrong != "" {
		return wrong
	}
	text := status.Convert(err).Message()
	if _, after, ok := strings.Cut(text, `desc = "transport: `); ok {
		text = strings.TrimPrefix(strings.TrimSuffix(after, `"`), "Error while dialing: ")
	}
	return text
}

// transient reports whether the same request can succeed later or at another endpoint.
func transient(err error) bool {
	switch status.Code(err) {
	case codes.Unavailable, codes.DeadlineExceeded, codes.Canceled, codes.ResourceExhausted:
		return true
	}
	return false
}

// sleep waits for the pause. It returns false if ctx ends before.
func sleep(ctx context.Context, pause time.Duration) bool {
	timer := time.NewTimer(pause)
	defer timer.Stop()
	select {
	case <-ctx.Done():
		return false
	case <-timer.C:
		return true
	}
}

const reachLeaderHint = "This machine must be able to reach the leader at that address, " +
	"even if it uses a tunnel to another coordinator. Alternatively, run quoratectl on a coordinator's machine."

// leaderUnreached is the error if followers name a leader to which this machine gets no connection.
func leaderUnreached(node string, why error) error {
	err := fmt.Errorf("this machine cannot reach %s, the leader: %w", node, why)
	return cli.Fail(cli.Unavailable, err, reachLeaderHint)
}

func (t *tool) unreachable(failures ...error) error {
	all := errors.Join(failures...)
	reasons := strings.ReplaceAll(all.Error(), "\n", "; ")
	switch {
	case errors.Is(all, errFollower):
		return cli.Fail(cli.Unavailable, errors.New("cannot reach the leader: "+reasons), reachLeaderHint)
	case errors.Is(all, errNoLeader):
		return cli.Fail(cli.Unavailable, errNoLeader,
			"A majority of the coordinators must be running with their data. See quoratectl cluster status.")
	}
	return cli.Fail(cli.Unavailable, errors.New("no coordinator answered: "+reasons), t.howToReach())
}

// howToReach says what to do if no coordinator answers.
func (t *tool) howToReach() string {
	hint := "Specify the addresses with --endpoints or QUORATE_ENDPOINTS."
	if t.TLS.Cert == "" {
		hint += " If the coordinators use TLS, also pass your certificate: --tls-cert, --tls-key and --tls-ca."
	}
	return hint
}

// notFound is the error if the cluster does not have what a request names.
type notFound string

func (text notFound) Error() string { return string(text) }

const conflictHint = "It was changed concurrently. Get the new version, merge and try again."

// refusal gives an error of the server its exit code.
func refusal(err error) error {
	s := status.Convert(err)
	text := errors.New(s.Message())
	switch s.Code() {
	case codes.NotFound:
		return cli.Fail(cli.Usage, notFound(s.Message()), "")
	case codes.InvalidArgument, codes.AlreadyExists, codes.OutOfRange:
		return cli.Fail(cli.Usage, text, "")
	case codes.FailedPrecondition:
		return cli.Fail(cli.No, text, "")
	case codes.Aborted:
		return cli.Fail(cli.Conflict, text, conflictHint)
	case codes.PermissionDenied, codes.Unauthenticated:
		return cli.Fail(cli.NotPermitted, text, "")
	case codes.Unimplemented:
		return cli.Fail(cli.Unavailable, errors.New("the server does not support this request"),
			"Check that the endpoint is a coordinator, and runs this release.")
	}
	return cli.Fail(cli.Unavailable, fmt.Errorf("server error (%s): %w", s.Code(), text), "")
}
