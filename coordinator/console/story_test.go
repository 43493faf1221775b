package console

import (
	"context"
	"fmt"
	"math"
	"net"
	"sync"
	"testing"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"

	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// story is a coordinator that plays 90 seconds: demand moves from Frankfurt to Virginia; Frankfurt is cut off
// from second 40 to 62; at 67 a crowd comes to Tokyo. The same second always has the same figures, so that tests
// and pictures do not depend on how busy the machine is.
type story struct {
	quoratev1.UnimplementedAdminServer
	address string

	mu         sync.Mutex
	second     int64 // now
	leaderless bool
	elections  uint64
	busy       bool // the leader does not answer
	empty      bool
	drifts     bool // each answer has one more denial of the chart's key than the one before
	drift      float64
	keys       []*quoratev1.KeyActivity // nil for those of the story
	asked      *quoratev1.ActivityRequest
	inShadow   bool   // the domain, in the first region
	cut        string // by a button
	stopped    int    // how often a button has stopped the leader
}

func startStory(t *testing.T, second int64) *story {
	t.Helper()
	s := &story{second: second}
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	s.address = l.Addr().String()
	server := grpc.NewServer()
	quoratev1.RegisterAdminServer(server, s)
	var serving sync.WaitGroup
	serving.Go(func() { _ = server.Serve(l) }) // until Stop
	t.Cleanup(func() {
		server.Stop()
		serving.Wait()
	})
	return s
}

var places = []struct {
	name   string
	demand [][2]float64 // second and requests a second
}{
	{"Frankfurt", [][2]float64{{0, 410}, {6, 410}, {22, 190}, {62, 200}, {78, 300}, {90, 410}}},
	{"Tokyo", [][2]float64{{0, 130}, {67, 130}, {71, 920}, {78, 880}, {84, 160}, {90, 130}}},
	{"Virginia", [][2]float64{{0, 240}, {6, 240}, {22, 540}, {58, 540}, {64, 330}, {90, 240}}},
}

// A region that is cut off has ownPart. Others can have less, if they need less.
const limitPerSecond, ownPart, smallest = 1000.0, 300.0, 100.0

func wants(place int, second int64) float64 {
	at := float64((second%90 + 90) % 90)
	points := places[place].demand
	for i := 1; ; i++ {
		if points[i][0] >= at {
			a, b := points[i-1], points[i]
			p := (at - a[0]) / max(b[0]-a[0], 1)
			noise := 1 + 0.02*math.Sin(float64(second)*1.7+float64(place)) + 0.01*math.Sin(float64(second)*7.1)
			return (a[1] + (b[1]-a[1])*p*p*(3-2*p)) * noise
		}
	}
}

func cutFor(second int64) int64 {
	if at := (second%90 + 90) % 90; at >= 40 && at < 62 {
		return at - 39
	}
	return 0
}

// parts divides the limit among the regions.
func parts(second int64) [3]float64 {
	var out [3]float64
	rest, open := limitPerSecond, []int{0, 1, 2}
	if n := cutFor(second); n > 0 {
		out[0] = ownPart
		if n <= 6 {
			out[0] = wants(0, second-n) * 1.05
		}
		rest, open = rest-out[0], open[1:]
	}
	// Who needs little gets it, and the others share the rest alike.
	for len(open) > 0 {
		least := 0
		for i, p := range open {
			if wants(p, second) < wants(open[least], second) {
				least = i
			}
		}
		p := open[least]
		out[p] = min(max(wants(p, second)*1.04, smallest), rest/float64(len(open)))
		rest -= out[p]
		open = append(open[:least:least], open[least+1:]...)
	}
	return out
}

func (s *story) Activity(_ context.Context, req *quoratev1.ActivityRequest) (*quoratev1.ActivityResponse, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.leaderless {
		return nil, noLeader()
	}
	if s.busy {
		return nil, status.Error(codes.Unavailable, "too busy")
	}
	s.asked = req
	now := s.second
	out := &quoratev1.ActivityResponse{Second: now, Leader: s.status()}
	chart := &quoratev1.Chart{RatePerS: limitPerSecond, Burst: 1000, Key: &quoratev1.KeyActivity{
		Key: []byte("demo|api=public"), Domain: "demo", Descriptor_: "api=public", Rule: "demo/api=public", Name: "Public API",
		RequestsPerUnit: 1000, Unit: "second", Multiplier: 1, Used: 0.9, AskedPerS: 900, Algorithm: "token_bucket",
	}}
	part := parts(now)
	for i, p := range places {
		r := &quoratev1.RegionActivity{Region: p.name, Joined: true, Agents: 2, Versions: []string{"v0.4.0"}, AnswerUs: int64(700 + 100*i), HeardUs: 100_000}
		if s.inShadow && i == 0 {
			r.ShadowDomains = []string{"demo"}
		}
		c := &quoratev1.ChartRegion{Region: p.name, PartPerS: part[i], OwnPerS: ownPart}
		if n := cutFor(now); i == 0 && n > 3 {
			r.AwayUs, r.HeardUs, r.KeepsUs = n*1e6, n*1e6, max(0, 6-n)*1e6
		}
		for second := now - 123; second <= now; second++ {
			want, may := wants(i, second), parts(second)[i]
			cut := i == 0 && cutFor(second) > 0
			if s.empty || cut && second > now-cutFor(now) { // not reported yet
				want = 0
			}
			c.Admitted = append(c.Admitted, float32(min(want, may)))
			c.Denied = append(c.Denied, float32(max(0, want-may)))
			r.Away = append(r.Away, cut)
		}
		out.Regions = append(out.Regions, r)
		chart.Regions = append(chart.Regions, c)
	}
	if s.empty {
		return out, nil
	}
	out.Chart, out.Keys = chart, s.keys
	if s.keys == nil {
		out.Keys = storyKeys(now)
	}
	for _, k := range out.Keys {
		if string(k.GetKey()) == string(req.GetKey()) {
			chart.Key, chart.RatePerS, chart.Burst = k, float64(k.GetRequestsPerUnit())/seconds(k), float64(k.GetRequestsPerUnit())
			part := chart.RatePerS / limitPerSecond
			for _, r := range chart.Regions {
				r.PartPerS, r.OwnPerS = r.PartPerS*part, r.OwnPerS*part
				for i := range r.Admitted {
					r.Admitted[i] *= float32(part)
					r.Denied[i] = float32(k.GetDenied()) / 180
				}
			}
		}
	}
	if s.drifts { // as a real leader, which counts on between two questions
		s.drift++
		chart.Key = proto.CloneOf(chart.GetKey())
		chart.Key.Denied += s.drift
	}
	out.Rules = []*quoratev1.RuleTotal{{Rule: "demo/api=public", AdmittedPerS: 870, Denied: 120}, {Rule: "demo/api_key", AdmittedPerS: 420, Denied: 4200}}
	return out, nil
}

func storyKeys(second int64) (all []*quoratev1.KeyActivity) {
	wave := func(base, by float64, i int) float64 { return base + by*math.Sin(float64(second)/17+float64(i)*2) }
	for _, k := range []struct {
		text, name, unit string
		amount           uint32
		used, denied     float64
	}{
		{"address=203.0.113.7", "Logins", "minute", 5, 1, 33},
		{"api_key=acme", "Per API key", "second", 200, 0.99, 4200},
		{"team=search", "Model tokens", "day", 2_000_000, 0.91, 0},
		{"api_key=northwind", "Per API key", "second", 200, wave(.72, .04, 1), 0},
		{"email==7f3a0c52d9b84e61a7f0c3d2e5b690c1", "Password resets", "hour", 3, 0.67, 0},
		{"user=mira", "Exports", "hour", 20, 0.6, 2},
		{"partner=globex", "Partners", "second", 50, wave(.5, .05, 2), 0},
		{"api_key=lumen", "Per API key", "second", 200, wave(.4, .05, 3), 0},
		{"address=198.51.100.24", "Logins", "minute", 5, 0.2, 0},
		{"team=support", "Model tokens", "day", 2_000_000, 0.12, 0},
	} {
		all = append(all, &quoratev1.KeyActivity{
			Key: []byte("demo|" + k.text), Domain: "demo", Descriptor_: k.text, Rule: "demo/" + k.text, Name: k.name,
			RequestsPerUnit: k.amount, Unit: k.unit, Multiplier: 1, Used: k.used, AskedPerS: 100, Denied: k.denied,
		})
	}
	return all
}

func (s *story) status() *quoratev1.NodeStatusResponse {
	out := &quoratev1.NodeStatusResponse{Node: "n1", Role: "leader", Leader: "n1", Term: 4, Version: "v0.4.0", Members: []*quoratev1.Member{
		{Node: "n1", Voter: true, Answers: true}, {Node: "n2", Voter: true, Answers: true}, {Node: "n3", Voter: true, Answers: true},
	}}
	out.Term += s.elections
	if s.leaderless {
		out.Role, out.Leader = "follower", ""
	}
	return out
}

func (s *story) NodeStatus(context.Context, *quoratev1.NodeStatusRequest) (*quoratev1.NodeStatusResponse, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.status(), nil
}

func (s *story) ListEdits(context.Context, *quoratev1.ListEditsRequest) (*quoratev1.ListEditsResponse, error) {
	return &quoratev1.ListEditsResponse{Edits: []*quoratev1.Edit{
		{Change: "+ demo/address, + demo/api_key, + demo/email, + demo/partner, + demo/user, 2 more", Time: "2026-12-01T10:00:00Z"},
		{Change: "+ demo/team, - demo/user|path=/export", Who: "operator/jonas", Proven: true, Time: "2026-12-12T10:00:00Z"},
		{Change: "~ demo/api=public: 800 per second → 1000 per second", Who: "operator/deploy", Proven: true, Time: "2026-12-22T16:40:00Z", Message: "more servers"},
		{Change: "~ demo/address: 10 per minute → 5 per minute", Who: "mira@laptop", Time: "2026-12-23T14:02:00Z"},
	}}, nil
}

func (s *story) ListLimits(context.Context, *quoratev1.ListLimitsRequest) (*quoratev1.ListLimitsResponse, error) {
	return &quoratev1.ListLimitsResponse{Limits: []*quoratev1.TemporaryLimit{
		{Domain: "demo", Descriptor_: "api_key=acme", Limit: "400 per second", RuleLimit: "200 per second", UntilS: 1_798_300_800, Who: "support/sue", Proven: true, Time: "2026-12-23T14:10:00Z", Reason: "big sale"},
		{Domain: "demo", Descriptor_: "user=mira", Who: "support/sue", Proven: true, Time: "2026-12-20T08:00:00Z"},
	}}, nil
}

func (s *story) ListRegions(context.Context, *quoratev1.ListRegionsRequest) (*quoratev1.ListRegionsResponse, error) {
	return &quoratev1.ListRegionsResponse{ConfigVersion: 3, Regions: []*quoratev1.Region{{Name: "Frankfurt", ConfigConfirmed: 3}}}, nil
}

func (s *story) Explain(_ context.Context, req *quoratev1.ExplainRequest) (*quoratev1.ExplainResponse, error) {
	l := &quoratev1.ExplainedLimit{Rule: "demo/api_key", Algorithm: "token_bucket", Account: &quoratev1.Account{
		Key: string(req.GetKey()), Limit: &quoratev1.Capacity{Rate: &quoratev1.Rate{Microtokens: 200e6, PerUs: 1e6}},
	}}
	x := &quoratev1.ExplainResponse{Limits: []*quoratev1.ExplainedLimit{l}}
	for _, p := range places {
		v := &quoratev1.Verdict{Region: p.name, Outcome: quoratev1.Verdict_OUTCOME_DENIES, Reason: "global_exhausted"}
		x.Verdicts = append(x.Verdicts, v)
		l.Demand = append(l.Demand, &quoratev1.RegionDemand{Region: p.name, Verdict: v, Reason: v.GetReason()})
	}
	return x, nil
}

// Cut, IsCut and StopLeader implement Faults.
func (s *story) Cut(region string, off bool) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.cut = ""; off {
		s.cut = region
	}
	if region == "nowhere" {
		return fmt.Errorf("there is no region %q", region)
	}
	return nil
}

func (s *story) IsCut(region string) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.cut == region
}

func (s *story) StopLeader() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.stopped++
	return nil
}

func noLeader() error {
	st, err := status.New(codes.FailedPrecondition, "this node is not the leader").WithDetails(&quoratev1.LeaderHint{})
	if err != nil {
		return err
	}
	return st.Err()
}
