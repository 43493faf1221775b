package fasttime

import (
	"context"
	"io"
	"net"
	"net/http"
	"strings"
	"sync/atomic"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/status"

	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// seller has the connections of an API provider: gRPC to the coordinators, and HTTP to the agents. Hundreds of
// customers share them.
type seller struct {
	admin    quoratev1.AdminClient
	records  quoratev1.CustomersClient
	periods  quoratev1.PeriodsClient
	erasures quoratev1.ErasuresClient
	blocks   quoratev1.BlocksClient

	toLeader *leaderConn
	toAgents *http.Transport
}

func newSeller(w *world) *seller {
	leader := &leaderConn{}
	for _, host := range hosts {
		conn, err := grpc.NewClient("passthrough:///"+host+":7600", grpc.WithContextDialer(w.grpcDialer(operator)),
			grpc.WithTransportCredentials(insecure.NewCredentials()))
		if err != nil {
			w.t.Fatal(err)
		}
		leader.nodes = append(leader.nodes, conn)
	}
	fromOwnHost := func(ctx context.Context, _, address string) (net.Conn, error) {
		host, _, _ := strings.Cut(address, ":")
		return w.transport.dial(ctx, host, address)
	}
	return &seller{
		admin:    quoratev1.NewAdminClient(leader),
		records:  quoratev1.NewCustomersClient(leader),
		periods:  quoratev1.NewPeriodsClient(leader),
		erasures: quoratev1.NewErasuresClient(leader),
		blocks:   quoratev1.NewBlocksClient(leader),
		toLeader: leader,
		toAgents: &http.Transport{
			DialContext: fromOwnHost, MaxIdleConnsPerHost: 1000, IdleConnTimeout: 30 * time.Second,
		},
	}
}

func (s *seller) hangUp() {
	s.toAgents.CloseIdleConnections()
	for _, conn := range s.toLeader.nodes {
		conn.Close()
	}
}

// postTo sends JSON to an agent.
func (s *seller) postTo(a *agent, route, body string) (code int, answer []byte, err error) {
	req, err := http.NewRequest(http.MethodPost, "http://"+a.name+":8080"+route, strings.NewReader(body))
	if err != nil {
		return 0, nil, err
	}
	req.Header.Set("Content-Type", "application/json")
	req.Header.Set("Authorization", "Bearer "+clientToken)
	resp, err := s.toAgents.RoundTrip(req)
	if err != nil {
		return 0, nil, err
	}
	defer resp.Body.Close()
	answer, err = io.ReadAll(resp.Body)
	return resp.StatusCode, answer, err
}

// leaderConn sends each unary call to one node after another, until one of them leads.
type leaderConn struct {
	nodes []*grpc.ClientConn
	last  atomic.Int64 // the index of the node that answered last
}

func (l *leaderConn) Invoke(ctx context.Context, method string, req, resp any, opts ...grpc.CallOption) error {
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	for i := l.last.Load(); ; i = (i + 1) % int64(len(l.nodes)) {
		err := l.nodes[i].Invoke(ctx, method, req, resp, opts...)
		if _, isFollower := quoratev1.Leader(err); !isFollower && status.Code(err) != codes.Unavailable {
			l.last.Store(i)
			return err
		}
		time.Sleep(50 * time.Millisecond)
	}
}

func (*leaderConn) NewStream(context.Context, *grpc.StreamDesc, string, ...grpc.CallOption) (grpc.ClientStream, error) {
	return nil, status.Error(codes.Unimplemented, "a seller makes only unary calls")
}
