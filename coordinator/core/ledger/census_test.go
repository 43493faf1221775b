package ledger

import (
	"errors"
	"maps"
	"slices"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
)

func filterOf(keys ...quota.Key) quota.KeyFilter {
	var all []quota.Fingerprint
	for _, k := range keys {
		all = append(all, quota.FingerprintOf(k))
	}
	return quota.NewKeyFilter(all)
}

// scan reports that a region has records of some keys.
func (d *driver) scan(region string, keys ...quota.Key) {
	d.Helper()
	config, isDue := d.ScanDue(d.Region(region))
	if !isDue {
		d.Fatalf("no scan of %s is due", region)
	}
	d.must(Scanned{Region: region, Session: d.session(region), Config: config, Used: filterOf(keys...), Since: 7})
	d.restarted()
}

// scanAll takes a census in which only eu has records.
func (d *driver) scanAll(inEU ...quota.Key) {
	d.Helper()
	d.scan("eu", inEU...)
	d.scan("ap")
	d.scan("us")
}

func (d *driver) wantShortfalls(rules ...string) {
	d.Helper()
	if have := slices.Sorted(maps.Keys(d.Shortfalls())); !slices.Equal(have, rules) {
		d.Errorf("the rules %q are short, want %q", have, rules)
	}
}

const usersRule = "api/tenant|user"

// afterTypo returns a cluster in which 1,000 an hour was lowered to 10, and restored. Its pool has room for 100.
func afterTypo(t *testing.T, algorithm string) *driver {
	t.Helper()
	d := foundWith(t, hourlyRules(algorithm, "- 1000"))
	d.rollOutRules(hourlyRules(algorithm, "- 10"))
	d.rollOutRules(hourlyRules(algorithm, "- 1000"))
	return d
}

func TestACensusFillsThePoolsOfUnusedKeys(t *testing.T) {
	d := afterTypo(t, "token_bucket")
	cautious := d.tokensOfNew(acmeBot)
	if cautious >= 100 {
		t.Fatalf("the typo has left %d tokens, so the test proves nothing", cautious)
	}
	d.wantShortfalls(usersRule)
	d.scan("eu", acmeBot)
	d.scan("ap")
	d.wantTokensOfNew(zenBot, cautious)
	d.scan("us")
	d.wantTokensOfNew(zenBot, 100)
	d.wantTokensOfNew(acmeBot, cautious)
	d.wantShortfalls()
}

// The regions fill the buckets of an unused key, so its pool must not get their tokens too.
func TestACensusTakesThePlaceOfTheOverflowForGood(t *testing.T) {
	d := foundWith(t, buckets("- 1000"))
	d.rollOutRules(buckets("- 10000"))
	d.scanAll(acmeBot)
	d.wantTokensOfNew(acmeBot, 9100)
	d.wantTokensOfNew(zenBot, 1000)

	d.rollOutRules(buckets("- 10000", "other 5"))
	d.scanAll(acmeBot, zenBot)
	d.wantTokensOfNew(zenBot, 1000)
	d.passMinutes(62)
	d.rollOutRules(buckets("- 10000"))
	if d.LatestCensus() != 0 {
		t.Error("the censuses outlast their edits")
	}
}

func TestAKeyWithAnAccountCountsAsUsed(t *testing.T) {
	d := foundWith(t, buckets("- 1000"))
	d.must(Spend{Region: "us", Session: d.session("us"), Key: acmeBot, Tokens: quota.Whole(100)})
	d.must(DrainRegion{Region: "eu"})
	d.adopt("eu")
	d.adoptAll()
	d.scanAll()
	if used := d.CensusAfter(0, "us").Used; used != filterOf(acmeBot) {
		t.Errorf("the census names %d keys, want the one that the pool has paid for", used.Len())
	}
}

func TestAScanFromBeforeAnEditIsRefused(t *testing.T) {
	d := afterTypo(t, "token_bucket")
	old, _ := d.ScanDue(d.Region("eu"))
	d.scan("ap")
	d.must(SetRules{Sources: buckets("- 500")})
	for _, config := range []uint64{old, d.Current().Version} { // eu has not adopted the second
		if err := d.do(Scanned{Region: "eu", Session: d.session("eu"), Config: config}); !errors.Is(err, ErrVersion) {
			t.Errorf("a scan under configuration %d: have %v", config, err)
		}
	}
	d.adoptAll()
	d.scan("eu")
	d.scan("us")
	d.wantShortfalls(usersRule)
}

func TestADrainedRegionsScanCountsAfterItsAgentsHaveStopped(t *testing.T) {
	d := foundWith(t, buckets("- 1000"))
	d.must(DrainRegion{Region: "eu"})
	d.adopt("eu")
	d.adoptAll()
	d.scanAll(acmeBot)
	d.must(EndSession{Region: "eu", Session: d.session("eu")}, RemoveRegion{Region: "eu"})
	d.adopt("ap")
	d.adopt("us")
	d.scan("ap")
	d.scan("us")
	d.wantShortfalls()
	if used := d.CensusAfter(d.CensusAfter(0, "us").ID, "us").Used; used != filterOf(acmeBot) {
		t.Errorf("the second census names %d keys, want the one of eu", used.Len())
	}
}

func TestLostRecordsAllowNoCensusUntilTheyHaveRefilled(t *testing.T) {
	for name, lose := range map[string]func(*testing.T) *driver{
		"a store loses its data": func(t *testing.T) *driver {
			t.Helper()
			d := foundWith(t, buckets("- 1000"))
			d.must(EndSession{Region: "eu", Session: d.session("eu")}, OpenSession{Region: "eu", Incarnation: "eu-2"})
			return d
		},
		"a region is removed by force": func(t *testing.T) *driver {
			t.Helper()
			d := foundWith(t, buckets("- 1000"))
			d.must(EndSession{Region: "eu", Session: d.session("eu")}, RemoveRegion{Region: "eu", Force: true})
			return d
		},
		"the cluster is upgraded": func(t *testing.T) *driver {
			t.Helper()
			d := foundAt(t, quota.SettlementVersion, buckets("- 1000"))
			d.must(Upgrade{Version: quota.CommandsVersion})
			return d
		},
	} {
		t.Run(name, func(t *testing.T) {
			d := lose(t)
			d.passMinutes(30)
			d.must(SetRules{Sources: buckets("- 10")})
			for _, r := range d.Regions() {
				d.adopt(r.Name)
				d.must(Scanned{Region: r.Name, Session: r.Session.ID, Config: r.Confirmed})
			}
			if _, isLost := d.restarted().LostRecords(); !isLost || d.LatestCensus() != 0 {
				t.Fatal("the census does not wait")
			}
			d.passMinutes(32)
			d.wantShortfalls()
			if d.LatestCensus() == 0 {
				t.Error("there is no census after the refill")
			}
		})
	}
}

func TestAFailoverThatKeepsTheCountersLosesNoRecords(t *testing.T) {
	d := afterTypo(t, "token_bucket")
	d.must(EndSession{Region: "eu", Session: d.session("eu")})
	d.must(OpenSession{Region: "eu", Incarnation: "eu-2", Lineage: "eu-1"})
	d.scanAll()
	if have := d.CensusAfter(0, "eu"); have.Incarnation != "eu-2" || have.Since != 7 || have.Keep != 1 {
		t.Errorf("have %+v", have)
	}
}

func TestWhichLimitsOfAKeyNeedACensus(t *testing.T) {
	for name, c := range map[string]struct {
		requests []int64
		want     []string
	}{
		"a raise":                    {[]int64{5000}, nil},
		"a smaller raise after it":   {[]int64{5000, 2000}, nil},
		"the first raise once again": {[]int64{5000, 2000, 5000}, []string{usersRule}},
		"a limit below the rule's":   {[]int64{10}, []string{usersRule}},
	} {
		t.Run(name, func(t *testing.T) {
			d := foundWith(t, buckets("- 1000"))
			for _, n := range c.requests {
				limit := quota.KeyLimit{Key: acmeBot, Requests: n, Per: 3600 * quota.Second}
				d.must(SetLimits{Set: []KeyLimit{{KeyLimit: limit, Until: NoEnd}}})
				d.adoptAll()
			}
			d.wantShortfalls(c.want...)
		})
	}
}

func TestSlidingWindowsAndOlderClustersTakeNoCensus(t *testing.T) {
	afterTypo(t, "sliding_window_log").wantShortfalls()

	d := foundAt(t, quota.SettlementVersion, buckets("- 1000"))
	d.rollOutRules(buckets("- 10"))
	err := d.do(Scanned{Region: "eu", Session: d.session("eu"), Config: d.Current().Version})
	if !errors.Is(err, ErrNeedsUpgrade) || d.accounts.census.hash() != 0 {
		t.Errorf("have %v, and the state %+v", err, d.accounts.census)
	}
}

func TestACensusWaitsForRoom(t *testing.T) {
	many := make([]quota.Fingerprint, quota.MaxScannedKeys)
	for i := range many {
		many[i] = quota.Fingerprint(i)
	}
	used := quota.NewKeyFilter(many)
	d := foundWith(t, buckets("- 1000"))
	for i := range maxCensusKeys/quota.MaxScannedKeys + 1 {
		d.wantShortfalls()
		d.rollOutRules(buckets([]string{"- 10", "- 1000"}[i%2]))
		d.must(Scanned{Region: "eu", Session: d.session("eu"), Config: d.Current().Version, Used: used})
		for _, name := range []string{"ap", "us"} {
			d.must(Scanned{Region: name, Session: d.session(name), Config: d.Current().Version})
		}
	}
	if !d.CensusIsFull() {
		t.Error("there is room for more")
	}
	d.wantShortfalls(usersRule)
}
