package fasttime

import (
	"context"
	"fmt"
	"slices"
	"testing"
	"time"

	"google.golang.org/grpc"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

func TestAPageUnderALocalFirstRateCostsNoEntry(t *testing.T) {
	t.Parallel()
	for _, regions := range []int{3, 12, 30} {
		runVisitors(t, regions, visitorRules("local_first", tenPerMinute), func(w *world, names []string) {
			const span = 20 * time.Second
			began := w.applied()
			time.Sleep(span)
			quiet := w.applied()
			every(span/200, span, func(i int) { w.wantVisits("a page", 8, 8, names[i%regions], i) })
			// The leader writes an entry for its clock from time to time.
			if idle, busy := quiet-began, w.applied()-quiet; busy > idle+1 {
				t.Errorf("%d regions: %d entries with visitors, and %d without", regions, busy, idle)
			}
		})
	}
}

func TestLocalFirstDeniesNobodyBelowTheLimit(t *testing.T) {
	t.Parallel()
	runVisitors(t, 5, visitorRules("local_first", fivePerSecond), func(w *world, names []string) {
		const gap = time.Second / 4
		every(gap, time.Minute, func(i int) { w.wantVisits("in five regions", 1, 1, names[i%5], "a") })
		every(gap, 2*time.Minute, func(i int) { w.wantVisits("moving every 20 s", 1, 1, names[i/80%5], "a") })

		inTwo := func(i int) { w.wantVisits("through a stall", 1, 1, names[i%2], "a") }
		for _, host := range []string{w.regions["eu"].agents[0].name, w.leader().name} {
			w.network.set(host, "", true)
			every(gap, 8*time.Second, inTwo)
			w.network.set(host, "", false)
			every(gap, 30*time.Second, inTwo)
		}
	})
}

// takeAll lets a client take all it can in some regions. It returns how much it got, and by how much that exceeded the
// refill in any span.
func (w *world) takeAll(regions []string, perSecond float64, gap, lasts time.Duration) (admitted int, excess float64) {
	lacks := 0.0
	every(gap, lasts, func(int) {
		lacks = max(0, lacks-perSecond*gap.Seconds())
		for _, name := range regions {
			for !w.visit(name, "greedy").Over {
				admitted++
				lacks++
			}
		}
		excess = max(excess, lacks)
	})
	return admitted, excess
}

func TestAClientWhoTakesAllInEveryRegionRepaysIt(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		limit   string
		burst   float64
		period  time.Duration
		periods int
		regions int
	}{
		{fivePerSecond, 5, time.Second, 100, 3},
		{fivePerSecond, 5, time.Second, 100, 12},
		{tenPerMinute, 10, time.Minute, 50, 3},
	} {
		runVisitors(t, c.regions, visitorRules("local_first", c.limit), func(w *world, names []string) {
			perSecond := c.burst / c.period.Seconds()
			admitted, excess := w.takeAll(names, perSecond, c.period/20, time.Duration(c.periods)*c.period)
			bound := float64(c.regions) * (c.burst + 3*perSecond)
			refilled := c.burst * float64(c.periods)
			t.Logf("%s, %d regions: %d pass and %.0f are refilled; the excess is %.0f of %.0f",
				c.limit, c.regions, admitted, refilled, excess, bound)
			if excess > bound || float64(admitted) < 0.9*refilled {
				t.Fail()
			}
		})
	}
}

func TestTheExcessDoesNotGrowWhileStoresAreDown(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct {
		policy string
		down   []string
	}{
		{"local_full", []string{"ap"}},
		{"local_full", []string{"us", "eu", "ap"}},
		{"local", []string{"eu", "ap"}},
	} {
		doc := visitorRules("local_first, on_store_failure: "+tt.policy, fivePerSecond)
		runVisitors(t, 3, doc, func(w *world, names []string) {
			for _, name := range tt.down {
				w.regions[name].redis.stop()
			}
			const bound, refilled = 3 * (5 + 3*5), 60 * 5
			admitted, excess := w.takeAll(names, 5, time.Second/20, time.Minute)
			t.Logf("%+v: %d pass and %d are refilled; the excess is %.0f of %d", tt, admitted, refilled, excess, bound)
			if excess > bound || admitted < refilled*9/10 {
				t.Fail()
			}
			every(time.Second/4, 20*time.Second, func(i int) { w.wantVisits("below the limit", 1, 1, names[i%3], "a") })
		})
	}
}

// One agent lowers the store for the use of eu, and then the other one charges it with what it has admitted alone.
func TestUsageFromMemoryCountsOnceInItsOwnRegion(t *testing.T) {
	t.Parallel()
	runVisitors(t, 3, visitorRules("local_first", "unit: hour, requests_per_unit: 100"), func(w *world, _ []string) {
		us := w.regions["us"]
		lone := w.addAgent("us")
		time.Sleep(10 * time.Second)
		visitAt := func(a *agent, n int) {
			all := us.agents
			us.agents = []*agent{a}
			w.wantVisits("at "+a.name, n, n, "us", "a")
			us.agents = all
			time.Sleep(3 * time.Second)
		}
		lone.client.Stop(true)
		time.Sleep(3 * time.Second)
		visitAt(lone, 30)
		w.wantVisits("elsewhere", 10, 10, "eu", "a")
		time.Sleep(3 * time.Second)
		visitAt(us.agents[0], 1)
		lone.client.Stop(false)
		time.Sleep(10 * time.Second)
		w.wantVisits("the rest", 59, 70, "us", "a")
	})
}

// exhaust takes the limit of 10 in us, eu and ap, two seconds apart. It returns at 7 s.
func (w *world) exhaust(address string) {
	w.t.Helper()
	for _, name := range []string{"us", "eu", "ap"} {
		w.wantVisits("the whole limit", 10, 10, name, address)
		time.Sleep(2 * time.Second)
	}
	time.Sleep(time.Second)
}

func TestADebtIsShownAndRepaid(t *testing.T) {
	t.Parallel()
	runVisitors(t, 3, visitorRules("local_first", tenPerMinute), func(w *world, _ []string) {
		w.exhaust("a")
		if have := w.visit("ap", "a").Retry; have < 116*time.Second || have > 120*time.Second {
			t.Errorf("ap names a wait of %v, want about 118 s", have)
		}
		x := askLeader(w, func(ctx context.Context, c quoratev1.AdminClient) (*quoratev1.ExplainResponse, error) {
			return c.Explain(ctx, &quoratev1.ExplainRequest{Domain: "api", Entries: addressA().GetEntries()})
		}).GetLimits()[0]
		if left := quota.Tokens(x.GetLeftMicrotokens()).Floor(); x.GetEnforcement() != "local_first" || left > -18 {
			t.Errorf("explain does not show the debt: %v", x)
		}
		time.Sleep(83 * time.Second)
		w.wantVisits("at 90 s", 0, 1, "ap", "a")
		time.Sleep(100 * time.Second)
		w.wantVisits("at 190 s", 10, 12, "ap", "a")
	})
}

func TestAResetEndsADebtAndOutlastsIt(t *testing.T) {
	t.Parallel()
	runVisitors(t, 3, visitorRules("local_first", tenPerMinute), func(w *world, _ []string) {
		w.exhaust("a")
		w.atLeader(func(ctx context.Context, conn *grpc.ClientConn) (any, error) {
			return quoratev1.NewAdminClient(conn).ResetLimit(ctx, &quoratev1.ResetLimitRequest{Key: addressA()})
		})
		w.within(10*time.Second, "the reset is in force", w.outstanding)
		every(2*time.Second, 20*time.Second, func(int) { w.wantVisits("after the reset", 1, 1, "ap", "a") })

		resets := func() int {
			return len(askLeader(w, func(ctx context.Context, c quoratev1.AdminClient) (*quoratev1.ListLimitsResponse, error) {
				return c.ListLimits(ctx, &quoratev1.ListLimitsRequest{})
			}).GetLimits())
		}
		every(30*time.Second, 10*time.Minute, func(int) { w.wantVisits("later", 1, 1, "us", "a") })
		if resets() != 1 {
			t.Error("the reset has ended while its key is used")
		}
		time.Sleep(10 * time.Minute)
		if resets() != 0 {
			t.Error("the reset of an unused key has not ended")
		}
	})
}

func TestAHigherLimitRepaysADebtSooner(t *testing.T) {
	t.Parallel()
	for how, raise := range map[string]func(w *world){
		"an edit": func(w *world) { w.apply(visitorRules("local_first", "unit: hour, requests_per_unit: 1000")) },
		"a temporary limit": func(w *world) {
			askLeader(w, func(ctx context.Context, c quoratev1.AdminClient) (*quoratev1.LimitChange, error) {
				return c.SetLimit(ctx, &quoratev1.SetLimitRequest{Key: addressA(), Limit: "1000/hour", ForS: 3600})
			})
		},
		"an own rate": func(w *world) {
			w.atLeader(func(ctx context.Context, conn *grpc.ClientConn) (any, error) {
				req := &quoratev1.SetCustomerRequest{Domain: "api", Keys: map[string]string{"ip": "a"}, Rate: new("1000/hour")}
				return quoratev1.NewCustomersClient(conn).SetCustomer(ctx, req)
			})
		},
	} {
		runVisitors(t, 3, visitorRules("local_first", tenPerHour), func(w *world, _ []string) {
			w.exhaust("a")
			raise(w)
			time.Sleep(80 * time.Second)
			w.wantVisits(how, 1, 1, "ap", "a")
		})
	}
}

func TestUseInTwoRegionsByTurns(t *testing.T) {
	t.Parallel()
	runVisitors(t, 3, visitorRules("local_first", tenPerHour), func(w *world, names []string) {
		every(3*time.Second, 36*time.Second, func(i int) {
			if over := w.visit(names[i%2], "a").Over; i < 10 && over || i == 11 && !over {
				t.Errorf("request %d: denied is %t", i+1, over)
			}
		})
	})
}

func TestAClientInOneRegionGetsExactlyTheLimit(t *testing.T) {
	t.Parallel()
	for _, enforcement := range []string{"local_first", "per_region"} {
		runVisitors(t, 3, visitorRules(enforcement, tenPerHour), func(w *world, _ []string) {
			w.addAgent("us")
			w.addAgent("us")
			w.within(time.Minute, "all agents are connected", w.connected)
			admitted := 0
			every(time.Second, 12*time.Second, func(int) { admitted += w.visits(1, "us", "a") })
			if admitted != 10 {
				t.Errorf("%s: %d of 12 requests pass at three agents", enforcement, admitted)
			}
		})
	}
}

func TestRegionsThatCountByThemselves(t *testing.T) {
	t.Parallel()
	runVisitors(t, 3, visitorRules("per_region", tenPerHour), func(w *world, names []string) {
		every(5*time.Second, 50*time.Second, func(int) {
			for _, name := range names {
				w.wantVisits("each has ten", 1, 1, name, "a")
			}
		})
		w.wantVisits("and no more", 0, 1, "ap", "a")
	})
}

func TestKindsMixInOneRequest(t *testing.T) {
	t.Parallel()
	runVisitors(t, 3, visitorRules("local_first", tenPerHour), func(w *world, _ []string) {
		admitted := 0
		every(time.Second, 20*time.Second, func(int) {
			if !w.visit("us", "a", rules.Entry{Key: "login", Value: "ann"}).Over {
				admitted++
			}
		})
		if admitted != 2 {
			t.Errorf("%d of 20 logins pass, want 2", admitted)
		}
		every(3*time.Second, 24*time.Second, func(int) { w.wantVisits("denied logins have cost nothing", 1, 1, "eu", "a") })
		w.wantVisits("admitted ones have", 0, 1, "eu", "a")
	})
}

func TestLocalFirstAfterANewLeaderAndRestartsAmidACrowd(t *testing.T) {
	t.Parallel()
	runVisitors(t, 3, visitorRules("local_first", tenPerMinute), func(w *world, names []string) {
		w.kill(w.leader())
		w.leave(w.regions["eu"].agents[0])
		w.addAgent("eu")
		time.Sleep(20 * time.Second)
		w.within(time.Minute, "all agents are connected", w.connected)
		admitted := 0
		every(time.Second, 10*time.Minute, func(i int) {
			for _, name := range names {
				w.wantVisits("the crowd", 3, 3, name, fmt.Sprint(name, i))
				admitted += w.visits(11, name, "greedy")
			}
		})
		if admitted > 131 || admitted < 100 {
			t.Errorf("%d pass in ten minutes, want 100 to 131", admitted)
		}
	})
}

func TestARegionThatIsCutOffGoesOnAndIsSeenAsUncounted(t *testing.T) {
	t.Parallel()
	runVisitors(t, 3, visitorRules("local_first", tenPerMinute), func(w *world, _ []string) {
		w.cut("eu", true)
		every(time.Second, 90*time.Second, func(i int) { w.wantVisits("cut off", 10, 12, "eu", i) })
		w.cut("eu", false)
		time.Sleep(20 * time.Second)
		regions := askLeader(w, func(ctx context.Context, c quoratev1.AdminClient) (*quoratev1.ListRegionsResponse, error) {
			return c.ListRegions(ctx, &quoratev1.ListRegionsRequest{})
		}).GetRegions()
		if slices.ContainsFunc(regions, func(r *quoratev1.Region) bool {
			return (r.GetUncountedPpm() > quota.PPM/2) != (r.GetName() == "eu")
		}) {
			t.Errorf("have %v, want eu alone as uncounted", regions)
		}
	})
}

func TestLocalFirstBucketsBeginFullAfterALossOfData(t *testing.T) {
	t.Parallel()
	runVisitors(t, 3, visitorRules("local_first", tenPerHour), func(w *world, _ []string) {
		w.regions["eu"].redis.restart()
		every(100*time.Millisecond, 10*time.Second, func(i int) { w.wantVisits("a page", 8, 8, "eu", i) })
	})
}

// By the leader's clock, the client takes 36 seconds of refill too many in that hour.
func TestAFastClockPilesUpNoDebt(t *testing.T) {
	t.Parallel()
	runVisitors(t, 3, visitorRules("local_first", fivePerSecond), func(w *world, names []string) {
		w.regions["us"].redis.runFast()
		every(time.Second/2, time.Hour, func(int) { w.visits(4, "us", "a") })
		const gap = time.Second / 5
		denied := 0
		every(gap, time.Minute, func(i int) { denied += 1 - w.visits(1, names[i%2], "a") })
		if time.Duration(denied)*gap > time.Second {
			t.Errorf("%d requests are denied, want those of a second at most", denied)
		}
	})
}

func TestAnotherEnforcementBeginsAnew(t *testing.T) {
	t.Parallel()
	runVisitors(t, 3, visitorRules("local_first", tenPerHour), func(w *world, _ []string) {
		w.visits(10, "eu", "a")
		for _, enforcement := range []string{"per_region", "local_first", "strict", "per_region"} {
			w.apply(visitorRules(enforcement, tenPerHour))
			time.Sleep(5 * time.Second)
			w.within(10*time.Second, "the rules are in force", w.outstanding)
			w.wantVisits(enforcement, 3, 3, "eu", "a")
			if enforcement == "strict" {
				continue
			}
			w.wantVisits(enforcement, 7, 8, "eu", "a")
		}
	})
}
