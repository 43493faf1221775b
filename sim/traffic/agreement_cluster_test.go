package traffic

import (
	"context"
	"log/slog"
	"net"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/test/bufconn"

	"github.com/quorate/quorate/coordinator"
	"github.com/quorate/quorate/coordinator/console/verdict"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/protoconv"
	v1 "github.com/quorate/quorate/proto/quorate/v1"
	"github.com/quorate/quorate/regional"
	"github.com/quorate/quorate/regional/enforce"
	"github.com/quorate/quorate/regional/memory"
)

// cluster is a real coordinator and a real agent of the region us, in a synctest bubble.
type cluster struct {
	t     *testing.T
	agent *regional.Agent
	admin v1.AdminClient
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func unixNow() quota.Micros { return quota.Micros(time.Now().UnixMicro()) }

// startCluster returns when the agent enforces the rules. All ends with the test.
func startCluster(t *testing.T, sources []quota.Source) *cluster {
	const raftAddr, grpcAddr = "127.0.0.1:7601", "127.0.0.1:7600"
	listeners := map[string]*bufconn.Listener{raftAddr: bufconn.Listen(1 << 20), grpcAddr: bufconn.Listen(1 << 20)}
	listen := func(_, address string) (net.Listener, error) { return addressed{listeners[address], address}, nil }
	dial := func(ctx context.Context, address string) (net.Conn, error) {
		return listeners[address].DialContext(ctx)
	}
	quiet := slog.New(slog.DiscardHandler)

	node, err := coordinator.New(coordinator.Config{
		Node: "n1", DataDir: fastDir(t), RaftAddr: raftAddr, GRPCAddr: grpcAddr, InitialCluster: "n1=" + raftAddr,
		Regions: map[string]int64{"us": 1}, Listen: listen, Logger: quiet,
	})
	must(t, err)
	runUntilCleanup(t, node.Run)
	conn, err := grpc.NewClient("passthrough:///"+grpcAddr, grpc.WithContextDialer(dial),
		grpc.WithTransportCredentials(insecure.NewCredentials()))
	must(t, err)
	t.Cleanup(func() { must(t, conn.Close()) })
	c := &cluster{t: t, admin: v1.NewAdminClient(conn)}

	time.Sleep(10 * time.Second) // for the election
	_, err = c.admin.ApplyRules(t.Context(), &v1.ApplyRulesRequest{Sources: protoconv.FromSources(sources)})
	must(t, err)
	c.agent, err = regional.New(regional.Config{
		Region: "us", Agent: "us-1", Coordinators: []string{grpcAddr}, Logger: quiet,
		DialCoordinator: func(ctx context.Context, address string) (net.Conn, error) {
			conn, err := dial(ctx, address)
			return delayed{conn}, err
		},
		Store:  memory.NewWithClock(unixNow),
		Clocks: func() (mono, boot, realtime quota.Micros) { return unixNow(), unixNow(), unixNow() },
	})
	must(t, err)
	runUntilCleanup(t, c.agent.Run)
	must(t, c.agent.AwaitReady(t.Context()))
	time.Sleep(warmUp)
	return c
}

// warmUp is the time that a replay gives its agents before the first request.
const warmUp = 10 * time.Second

// delayed lets the messages to an agent take a moment, so that a lease arrives after the request that has asked for it.
type delayed struct{ net.Conn }

func (c delayed) Read(p []byte) (int, error) {
	defer time.Sleep(20 * time.Microsecond)
	return c.Conn.Read(p)
}

// addressed gives a listener in memory the address that Raft wants to advertise.
type addressed struct {
	net.Listener
	address string
}

func (l addressed) Addr() net.Addr {
	addr, _ := net.ResolveTCPAddr("tcp", l.address) // it is a constant
	return addr
}

// fastDir returns a directory in memory if the system has one, because Raft syncs each entry.
func fastDir(t *testing.T) string {
	dir, err := os.MkdirTemp("/dev/shm", "quorate-traffic-*")
	if err != nil {
		return t.TempDir()
	}
	t.Cleanup(func() { must(t, os.RemoveAll(dir)) })
	return dir
}

func runUntilCleanup(t *testing.T, run func(context.Context) error) {
	ctx, stop := context.WithCancel(context.Background())
	ended := make(chan error)
	go func() { ended <- run(ctx) }()
	t.Cleanup(func() {
		stop()
		must(t, <-ended)
	})
}

// explain asks as `quoratectl explain` does, and returns the sentence with which that begins, and what it means. It
// asks again if a denial has ended while the leader was collecting the figures of its limits.
func (c *cluster) explain(req enforce.Request) (sentence string, isDenied bool) {
	asked := time.Now()
	var questions []*v1.ExplainRequest
	for i, d := range req.Descriptors {
		q := &v1.ExplainRequest{Domain: req.Domain}
		for _, e := range d.Entries {
			q.Entries = append(q.Entries, &v1.Entry{Key: e.Key, Value: e.Value})
		}
		questions = append(questions, q)
		if i > 0 {
			questions[0].Further = append(questions[0].Further, &v1.FurtherDescriptor{Entries: q.GetEntries()})
		}
	}
	var descriptors []verdict.Descriptor
	for _, q := range questions {
		x, err := c.admin.Explain(c.t.Context(), q)
		must(c.t, err)
		descriptors = append(descriptors, verdict.Descriptor{Response: x})
	}
	r := verdict.OfRequest(descriptors)
	retry := time.Duration(r.DryRuns[0].GetRetryUs()) * time.Microsecond
	took := time.Since(asked)
	if retry > 0 && (retry <= took || took > time.Second && retry <= took+time.Second) { // a sliding window rounds up
		time.Sleep(retry - took)
		return c.explain(req)
	}
	sentence = r.Answers[0].Sentence
	beginsWith := func(words ...string) bool {
		return slices.ContainsFunc(words, func(w string) bool { return strings.HasPrefix(sentence, w) })
	}
	switch {
	case len(descriptors) == 1 && descriptors[0].Response.GetIncomplete(): // the sentence takes it for a customer's name
		return sentence, r.DryRuns[0].GetOutcome() == v1.Verdict_OUTCOME_DENIES
	case !beginsWith("Admitted", "Probably admitted", "Denied", "Probably denied"):
		c.t.Fatalf("%v: there is no verdict in %q", req, sentence)
	}
	return sentence, beginsWith("Denied", "Probably denied")
}
