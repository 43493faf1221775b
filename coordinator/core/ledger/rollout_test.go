package ledger

import (
	"errors"
	"strings"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
)

// A region that does not adopt a configuration gets the next one, which perhaps takes the first one back.
// Until it confirms one of them, it may be using the share of any.
func TestANewerConfigurationDoesNotWait(t *testing.T) {
	d := found(t)
	first := d.Current().Version
	share := func() quota.Tokens { return d.Opening(userKey(t, "bob")).Share("us").Burst }
	for _, edit := range []int{3, 1} { // shares of 40, and of 1
		d.must(SetRules{Sources: documents[edit]})
		if edit == 3 { // there is room for a larger share when the others have given theirs up
			d.must(DrainRegion{Region: "ap"}, DrainRegion{Region: "eu"})
			d.adopt("ap")
			d.adopt("eu")
		}
		d.must(Offer{Region: "us", Version: d.Current().Version})
	}
	offers := d.Region("us").Offers()
	if len(offers) != 2 || share() != quota.Whole(120) {
		t.Fatalf("offers %v, share %v: want two, and the larger share", offers, share())
	}
	if err := d.do(Adopted{Region: "us", Version: first + 1}); !errors.Is(err, ErrNotInFlight) {
		t.Errorf("a version that was never offered: have %v, want %v", err, ErrNotInFlight)
	}
	d.must(Adopted{Region: "us", Version: offers[1]})
	if have := d.Region("us").Offers(); len(have) != 0 || share() != quota.Whole(3) {
		t.Errorf("adopted: have offers %v, share %v", have, share())
	}
	restored, err := Restore(d.Snapshot())
	if err != nil || restored.Hash() != d.Hash() {
		t.Errorf("restored: %v", err)
	}
}

// A share is 3 of a burst of 13, and also of a burst of 10, where 3 tokens stand for more of the rate.
func TestALowerBurstDoesNotRaiseTheShareOfAnUnavailableRegion(t *testing.T) {
	withBurst := func(burst string) []quota.Source {
		text := strings.Replace(document(13, "second", 0.9), "{", "{burst: "+burst+", ", 1)
		return []quota.Source{{Name: "api.yaml", Text: text}}
	}
	for version, want := range map[quota.ClusterVersion]quota.Tokens{
		quota.FailoverVersion:   39 * quota.Token / 10, // which its logs must go on meaning
		quota.ResilienceVersion: 3 * quota.Token,
	} {
		d := foundAt(t, version, withBurst("13"))
		for _, region := range []string{"ap", "eu", "us"} {
			d.must(EndSession{Region: region, Session: d.session(region)})
		}
		d.must(SetRules{Sources: withBurst("10")})
		if have := d.Opening(userKey(t, "bob")).Share("eu").Rate.Tokens; have != want {
			t.Errorf("version %d reserves %v a second, want %v", version, have, want)
		}
	}
}

func TestARefusedOfferNamesWhatItWaitsFor(t *testing.T) {
	withShare := func(standing float64) []quota.Source {
		return []quota.Source{{Name: "api.yaml", Text: document(100, "second", standing)}}
	}
	d := foundAt(t, quota.NewestVersion, withShare(0.3))
	offer := func(wantRule string, wantKey quota.Key) {
		t.Helper()
		err := d.do(Offer{Region: "eu", Version: d.Current().Version})
		if rule, key := d.WaitsFor("eu"); rule != wantRule || key != wantKey {
			t.Errorf("after %v: have %q and %q, want %q and %q", err, rule, key, wantRule, wantKey)
		}
	}
	d.must(d.assignment("us", 80, 0))
	d.must(d.confirmation("us", 0), SetRules{Sources: withShare(0.9)})
	offer("api/user", userKey(t, "bob"))
	d.must(d.assignment("us", 30, 0))
	d.must(d.confirmation("us", 0))
	offer("", "")

	d = foundAt(t, quota.NewestVersion, withShare(0.9))
	d.must(AddRegion{Region: "eu", Weight: 10})
	offer("api/user", "")
}
