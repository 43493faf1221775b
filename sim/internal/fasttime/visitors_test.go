package fasttime

import (
	"context"
	"fmt"
	"testing"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"

	"github.com/quorate/quorate/coordinator/rules"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
	"github.com/quorate/quorate/regional/enforce"
)

// visitorRules limits addresses by `limit`, and logins strictly to 2 an hour.
func visitorRules(enforcement, limit string) string {
	return fmt.Sprintf(`
domain: api
descriptors:
- key: ip
  rate_limit: {%s, quota: {enforcement: %s}}
- key: login
  rate_limit: {unit: hour, requests_per_unit: 2}
`, limit, enforcement)
}

const (
	tenPerMinute  = "unit: minute, requests_per_unit: 10"
	tenPerHour    = "unit: hour, requests_per_unit: 10"
	fivePerSecond = "unit: second, requests_per_unit: 5"
	// envoyWaits is Envoy's default timeout.
	envoyWaits = 20 * time.Millisecond
)

// runVisitors is run with so many regions, whose round trips to the coordinators are from 80 to 240 ms. Those beyond
// the first three are called r3, r4 and so on.
func runVisitors(t *testing.T, regions int, doc string, play func(w *world, names []string)) {
	t.Helper()
	run(t, doc, func(w *world) {
		names := []string{"us", "eu", "ap"}
		for i := len(names); i < regions; i++ {
			names = append(names, fmt.Sprint("r", i))
			w.addRegion(names[i])
		}
		w.within(time.Minute, "all agents are connected", w.connected)
		w.within(time.Minute, "the rules are in force", w.outstanding)
		for i, name := range names {
			w.network.slow(w.regions[name].agents[0].name, time.Duration(1+i%3)*40*time.Millisecond)
		}
		time.Sleep(10 * time.Second)
		play(w, names)
	})
}

func (w *world) addRegion(name string) {
	askLeader(w, func(ctx context.Context, c quoratev1.AdminClient) (*quoratev1.RegionChange, error) {
		return c.AddRegion(ctx, &quoratev1.AddRegionRequest{Name: name, Weight: 1})
	})
	w.regions[name] = &region{name: name, redis: newRedis()}
	w.addAgent(name)
}

// visit sends a request of an address to the region's agents in turn, as Envoy does by default. It fails the test if
// the request waits. Further descriptors follow as key and value.
func (w *world) visit(region string, address any, more ...rules.Entry) enforce.Decision {
	w.t.Helper()
	r := w.regions[region]
	r.turn++
	req := enforce.Request{Domain: "api"}
	for _, e := range append([]rules.Entry{{Key: "ip", Value: fmt.Sprint(address)}}, more...) {
		req.Descriptors = append(req.Descriptors, enforce.Descriptor{Entries: []rules.Entry{e}})
	}
	patience := envoyWaits
	if len(more) > 0 {
		patience = time.Second
	}
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()
	d, err := r.agents[r.turn%len(r.agents)].Decide(ctx, req)
	if err != nil || d.Waited && len(more) == 0 {
		w.t.Errorf("a request of %v in %s: waited %t, %v", address, region, d.Waited, err)
	}
	return d
}

// visits returns how many of n requests at once are admitted.
func (w *world) visits(n int, region string, address any) (admitted int) {
	w.t.Helper()
	for range n {
		if !w.visit(region, address).Over {
			admitted++
		}
	}
	return admitted
}

// wantVisits fails the test unless so many of n requests at once are admitted.
func (w *world) wantVisits(what string, want, n int, region string, address any) {
	w.t.Helper()
	if have := w.visits(n, region, address); have != want {
		w.t.Errorf("%s: %d of %d requests pass in %s, want %d", what, have, n, region, want)
	}
}

// every calls f with a count, and sleeps after each call, for as long as lasts.
func every(gap, lasts time.Duration, f func(i int)) {
	for i := range int(lasts / gap) {
		f(i)
		time.Sleep(gap)
	}
}

// addressA names the key of the address "a" for an operator.
func addressA() *quoratev1.KeyName {
	return &quoratev1.KeyName{Domain: "api", Entries: []*quoratev1.Entry{{Key: "ip", Value: "a"}}}
}

// atLeader calls the leader, and waits for as long as it takes: some edits wait for the farthest region.
func (w *world) atLeader(call func(context.Context, *grpc.ClientConn) (any, error)) {
	w.t.Helper()
	conn, err := grpc.NewClient("passthrough:///"+w.leader().cfg.GRPCAddr, grpc.WithContextDialer(w.grpcDialer(operator)),
		grpc.WithTransportCredentials(insecure.NewCredentials()))
	if err != nil {
		w.t.Fatal(err)
	}
	defer conn.Close()
	if _, err := call(context.Background(), conn); err != nil {
		w.t.Fatal(err)
	}
}
