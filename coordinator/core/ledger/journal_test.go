package ledger

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

// keyEnds has the end of an hourly key, by algorithm.
var keyEnds = map[string]quota.Key{"token_bucket": "", "sliding_window_log": "##log+3600", "fixed_window": "##0+3600"}

const acmeBot, zenBot quota.Key = "api|tenant=acme|user=bot-1", "api|tenant=zen|user=bot-1"

// hourlyRules takes a text for each tenant. "acme 100 3000" gives each of its users 100 an hour, and its bots 3,000.
// The tenant "-" is the general rule.
func hourlyRules(algorithm string, tenants ...string) []quota.Source {
	limit := func(requests string) string {
		const format = "rate_limit: {unit: hour, requests_per_unit: %s, quota: {algorithm: %s, standing_share: 0.9}}"
		if requests == "unlimited" {
			return "rate_limit: {unlimited: true}"
		}
		return fmt.Sprintf(format, requests, algorithm)
	}
	text := "domain: api\ndescriptors:\n"
	for _, tenant := range tenants {
		words := strings.Fields(tenant)
		users := "{key: user, " + limit(words[1]) + "}"
		if len(words) > 2 {
			users += ", {key: user, value: 'bot-*', " + limit(words[2]) + "}"
		}
		text += fmt.Sprintf("- {key: tenant, value: '%s', descriptors: [%s]}\n", strings.TrimPrefix(words[0], "-"), users)
	}
	return []quota.Source{{Name: "api.yaml", Text: text}}
}

func buckets(tenants ...string) []quota.Source { return hourlyRules("token_bucket", tenants...) }

func (d *driver) rollOutRules(sources []quota.Source) {
	d.Helper()
	d.must(SetRules{Sources: sources})
	d.adoptAll()
}

func (d *driver) passMinutes(n quota.Micros) {
	d.now += n * 60 * quota.Second
	d.must()
}

// tokensOfNew returns what the coordinators have for a key without an account.
func (d *driver) tokensOfNew(k quota.Key) int64 {
	a := d.Opening(k)
	return (a.Level(d.Clock()) + d.Overflow(a)).Floor()
}

// wantTokensOfNew checks tokensOfNew, also after a restart from a snapshot.
func (d *driver) wantTokensOfNew(k quota.Key, want int64) {
	d.Helper()
	for _, node := range []*driver{d, d.restarted()} {
		if have := node.tokensOfNew(k); have != want {
			d.Errorf("%s opens with %d tokens, want %d", k, have, want)
		}
	}
}

func TestAHiddenRuleReturnsNoSpentShares(t *testing.T) {
	for algorithm, end := range keyEnds {
		d := foundWith(t, hourlyRules(algorithm, "- 100 3000"))
		d.rollOutRules(hourlyRules(algorithm, "- 100 3000", "acme 100"))
		d.must(SetRules{Sources: hourlyRules(algorithm, "- 100 3000")})
		if have := d.tokensOfNew(acmeBot + end); have > 300 {
			t.Errorf("%s: the pool has %d of 3,000 tokens, although shares of 2,700 may be spent", algorithm, have)
		}
		d.wantTokensOfNew(zenBot+end, 300)
	}
}

// The regions have 900 tokens in their standing shares.
func TestAHigherLimitIsDeliveredByEveryKindOfEdit(t *testing.T) {
	for name, edits := range map[string][][]string{
		"the rule is raised":          {{"- 1000"}, {"- 10000"}},
		"an override is added":        {{"- 1000"}, {"- 1000", "acme 10000"}},
		"a lower override is removed": {{"- 10000", "acme 1000"}, {"- 10000"}},
		"another override is removed": {{"- 1000", "zen 500"}, {"- 10000", "zen 500"}, {"- 10000"}},
		"wildcards change places":     {{"a* 1000", "*e 10000"}, {"*e 10000", "a* 1000"}},
	} {
		t.Run(name, func(t *testing.T) {
			d := foundWith(t, buckets(edits[0]...))
			for _, tenants := range edits[1:] {
				d.rollOutRules(buckets(tenants...))
			}
			d.wantTokensOfNew(acmeBot, 9100)
		})
	}
}

func TestTheJournalForgetsWhatHasRefilled(t *testing.T) {
	d := foundWith(t, buckets("- 10000"))
	d.rollOutRules(buckets("- 1000"))
	d.passMinutes(62)
	d.rollOutRules(buckets("- 10000"))
	d.wantTokensOfNew(acmeBot, 9100)
	if have := len(d.accounts.journal.edits); have != 1 {
		t.Errorf("the journal has %d edits, want only the last", have)
	}
}

func TestAnEditStaysUntilAnUnavailableRegionHasIt(t *testing.T) {
	for maxBytes, want := range map[int]int64{maxJournalBytes: 1000, 0: 0} {
		d := foundWith(t, buckets("- 10000"))
		d.must(EndSession{Region: "eu", Session: d.session("eu")}, SetRules{Sources: buckets("- 1000")})
		d.adopt("ap")
		d.adopt("us")
		d.passMinutes(180)
		d.accounts.journal.trim(d.Clock(), maxBytes)
		d.wantTokensOfNew(acmeBot, 100)

		d.must(OpenSession{Region: "eu", Incarnation: "eu-1"})
		d.adopt("eu") // it may just have spent its old share of 3,000
		d.must(SetRules{Sources: buckets("- 4600")})
		d.wantTokensOfNew(acmeBot, want)
	}
}

func TestOnlyTheStepsOfAKeyAreReplayed(t *testing.T) {
	d := foundWith(t, buckets("- 1000"))
	d.passMinutes(62)
	d.rollOutRules(buckets("- 1000", "acme 500"))
	for i := range 20 {
		d.rollOutRules(buckets("- 1000", "acme 500", fmt.Sprintf("t%d* 10", i)))
	}
	for k, want := range map[quota.Key]int{acmeBot: 7, zenBot: 0} { // an edit, three offers and three adoptions
		past := d.accounts.journal.timelineOf(k, d.Opening(k).split, d.Clock())
		if have := len(past.steps()); have != want {
			t.Errorf("%s has %d steps, want %d", k, have, want)
		}
	}
}

func TestAFullJournalEmptiesOnlyTheEditedLimits(t *testing.T) {
	for algorithm, end := range keyEnds {
		d := foundWith(t, hourlyRules(algorithm, "- 1000", "acme 3000"))
		d.rollOutRules(hourlyRules(algorithm, "- 1000", "acme 100"))
		d.accounts.journal.trim(d.Clock(), 0)
		d.rollOutRules(hourlyRules(algorithm, "- 1000", "a* 3000"))
		d.wantTokensOfNew(acmeBot+end, 0)
		d.wantTokensOfNew(zenBot+end, 100)
		d.passMinutes(64)
		d.wantTokensOfNew(acmeBot+end, 300)
	}
}

func TestAForgottenChangeOfWeightsEmptiesAllLimits(t *testing.T) {
	d := foundWith(t, buckets("- 1000"))
	d.must(DrainRegion{Region: "eu"})
	d.adopt("eu")
	d.wantTokensOfNew(zenBot, 100)
	d.accounts.journal.trim(d.Clock(), 0)
	d.wantTokensOfNew(zenBot, 0)
}

func TestTheJournalIsBounded(t *testing.T) {
	d := foundWith(t, buckets("- 1000", "acme 1"))
	name := strings.Repeat("x", 50_000) // of a region, so that each step is large
	d.must(AddRegion{Region: name})
	for i := range 400 {
		d.must(SetRules{Sources: buckets("- 1000", fmt.Sprint("acme ", 100+i))})
	}
	if have := len(strings.Join(d.Snapshot().Journal, "")); have > maxJournalBytes || have < maxJournalBytes/2 {
		t.Errorf("the journal has %d bytes, want nearly %d", have, maxJournalBytes)
	}
	d.wantTokensOfNew(acmeBot, 0)
	d.wantTokensOfNew(zenBot, 100)
}

func TestAKeyWithTooManyEditsStartsEmpty(t *testing.T) {
	d := foundWith(t, buckets("- 1000", "acme 1"))
	for i := range maxKeyEdits + 1 {
		d.must(SetRules{Sources: buckets("- 1000", fmt.Sprint("acme ", 100+i))})
	}
	d.wantTokensOfNew(acmeBot, 0)
	d.wantTokensOfNew(zenBot, 100)
}

func TestAnUpgradeReturnsNoTokens(t *testing.T) {
	for algorithm, end := range keyEnds {
		for _, before := range []string{"acme 100", "acme 6000", "other 100"} {
			old := foundAt(t, quota.TeamsVersion, hourlyRules(algorithm, "- 100", "zen 1000", "acme 3000"))
			old.rollOutRules(hourlyRules(algorithm, "- 100", "zen 1000", before))
			copied, err := Restore(old.Snapshot())
			if err != nil {
				t.Fatal(err)
			}
			d := &driver{TB: t, Ledger: copied}
			d.must(Upgrade{Version: quota.StrictVersion})
			d.adoptAll()
			d.wantTokensOfNew(acmeBot+end, old.tokensOfNew(acmeBot+end))

			edit := SetRules{Sources: hourlyRules(algorithm, "- 100", "zen 2000", "acme 3000")}
			old.must(edit)
			d.must(edit)
			if have, most := d.tokensOfNew(acmeBot+end), old.tokensOfNew(acmeBot+end); have > most {
				t.Errorf("%s after %s: have %d tokens, and %d without the upgrade", algorithm, before, have, most)
			}
			d.wantTokensOfNew(zenBot+end, 1100)

			d.passMinutes(25 * 60)
			d.adoptAll()
			if have := len(d.accounts.unseen); have > 0 {
				t.Errorf("%s after %s: %d accounts of unseen keys are left after a day", algorithm, before, have)
			}
		}
	}
}

func TestADamagedJournalIsRefused(t *testing.T) {
	d := foundWith(t, buckets("- 1000", "acme 100"))
	d.must(SetRules{Sources: buckets("- 1000")})
	s := d.Snapshot()
	intact := s.Journal
	for i, record := range intact {
		damages := [][]string{nil, {record, record}, {record + "x"}}
		for at := range len(record) {
			flipped := []byte(record)
			flipped[at] ^= 0x81
			damages = append(damages, []string{record[:at]}, []string{string(flipped)})
		}
		for _, damaged := range damages {
			s.Journal = slices.Concat(intact[:i], damaged, intact[i+1:])
			if _, err := Restore(s); err == nil {
				t.Fatalf("%q was accepted in the place of %q", damaged, record)
			}
		}
	}
}

func botsHourlyRate(requests int64) []KeyLimit {
	rate := quota.KeyLimit{Key: acmeBot, Requests: requests, Per: 3600 * quota.Second}
	return []KeyLimit{{KeyLimit: rate, Until: NoEnd}}
}

func TestTheJournalDoesNotNameAKeyWithACustomRate(t *testing.T) {
	d := foundWith(t, buckets("- 1000"))
	d.setLimitsEverywhere(SetLimits{Set: botsHourlyRate(10)})
	d.setLimitsEverywhere(SetLimits{Remove: botsHourlyRate(10)})
	if all := strings.Join(d.Snapshot().Journal, ""); strings.Contains(all, "acme") {
		t.Errorf("the journal is %q", all)
	}
}

func TestACustomRateKeepsItsSharesWhenItsRuleChanges(t *testing.T) {
	d := foundWith(t, buckets("- 2000"))
	want := func(inPool int64) {
		t.Helper()
		d.wantTokensOfNew(acmeBot, inPool)
		if have := d.Opening(acmeBot).Share("eu").Burst.Floor(); have != 600 {
			t.Errorf("the standing share is %d, want 600", have)
		}
	}
	d.setLimitsEverywhere(SetLimits{Set: botsHourlyRate(3000)})
	for _, rule := range []string{"- 500", "- 0", "- 9000", "- 2000", "acme 100"} {
		d.rollOutRules(buckets(rule))
		want(1200)
	}
	d.setLimitsEverywhere(SetLimits{Set: botsHourlyRate(4000)})
	want(2200)
}

// A backup has no journal. The new cluster gets its rules and limits as edits, before any region connects.
func TestARestoredClusterReturnsNoMoreThanWithoutAJournal(t *testing.T) {
	for algorithm, end := range keyEnds {
		var tokens []int64
		for _, version := range []quota.ClusterVersion{quota.TeamsVersion, quota.NewestVersion} {
			d := &driver{TB: t, Ledger: New()}
			d.must(
				Found{Cluster: "c", Shares: quota.Shares{{Region: "eu", Weight: 1}}, After: Numbers{Config: 900}, Version: version},
				SetRules{Sources: hourlyRules(algorithm, "- 3000"), Restored: quota.Generations{Unused: 900}},
				SetLimits{Set: botsHourlyRate(100)},
				OpenSession{Region: "eu", Incarnation: "i"},
			)
			d.adopt("eu")
			d.must(SetLimits{Remove: botsHourlyRate(100)})
			tokens = append(tokens, d.tokensOfNew(acmeBot+end))
		}
		if tokens[1] > tokens[0] {
			t.Errorf("%s: have %d tokens, and %d without a journal", algorithm, tokens[1], tokens[0])
		}
	}
}

// Regions give a new key its whole standing share, so the raise of its rule must not bring it more tokens.
func TestANewKeyWithALongValueGetsNoRaise(t *testing.T) {
	tenants := func(requests int, more string) []quota.Source {
		const format = "{domain: api, descriptors: [{key: tenant, descriptors: [{key: user, value: '*n', " +
			"rate_limit: {unit: hour, requests_per_unit: %d}}]}%s]}"
		return []quota.Source{{Name: "api.yaml", Text: fmt.Sprintf(format, requests, more)}}
	}
	d := foundWith(t, tenants(1000, ", {key: tenant, value: acme, rate_limit: {unlimited: true}}"))
	d.rollOutRules(tenants(10000, ""))
	long := quota.Key("|user=*n=" + rules.Digest(strings.Repeat("n", 300)))
	d.wantTokensOfNew("api|tenant=zen"+long, 9100)
	d.wantTokensOfNew("api|tenant=acme"+long, 1000)
}

// A raise brings less after a cut. Once the cut has expired, a new account gets all that is left of the raise.
func TestADroppedAccountGainsNothingWhenAnOlderEditExpires(t *testing.T) {
	d := foundWith(t, buckets("- 10000"))
	d.rollOutRules(buckets("- 1000"))
	d.passMinutes(30)
	d.rollOutRules(buckets("- 11000"))
	d.must(Spend{Region: "eu", Session: d.Region("eu").Session.ID, Key: acmeBot, Tokens: quota.Token})
	mayBeDropped := false
	for minute := range 120 {
		d.passMinutes(1)
		kept := d.Account(acmeBot)
		mayBeDropped = mayBeDropped || d.Idle(kept)
		most := (kept.Level(d.Clock()) + d.Overflow(kept)).Floor()
		if have := d.tokensOfNew(acmeBot); mayBeDropped && have > most {
			t.Fatalf("after %d minutes a new account has %d tokens, and the dropped one would have %d", minute, have, most)
		}
	}
	if !mayBeDropped {
		t.Error("the account is never idle")
	}
}
