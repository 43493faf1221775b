package ledger

import (
	"errors"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
)

// A region that cannot be reached goes on with the share it has confirmed, also of
// keys that nobody has asked for yet.
func TestAShareThatGrowsWaitsForRoomInUnseenKeysToo(t *testing.T) {
	d := found(t)
	d.must(SetRules{Sources: []quota.Source{{Name: "api.yaml", Text: document(100, "second", 0.9)}}}) // 30 each
	for _, r := range []string{"eu", "us", "ap"} {
		d.adopt(r)
	}
	d.must(DrainRegion{Region: "us"}, DrainRegion{Region: "ap"}) // 90 for eu alone
	v := d.Current().Version
	if err := d.do(Offer{Region: "eu", Version: v}); !errors.Is(err, ErrNoRoom) {
		t.Errorf("offer 90 beside 60 that two regions have not given up yet: have %v, want %v", err, ErrNoRoom)
	}
	d.adopt("us")
	if err := d.do(Offer{Region: "eu", Version: v}); !errors.Is(err, ErrNoRoom) {
		t.Errorf("offer 90 beside 30: have %v, want %v", err, ErrNoRoom)
	}
	d.adopt("ap")
	d.must(Offer{Region: "eu", Version: v})
}

// Shares that were spent and then taken away must not come back as a full pool.
func TestAnAccountOpensWithoutTheTokensOfShrunkShares(t *testing.T) {
	const tok = quota.Token
	d := foundWith(t, documents[3]) // standing 0.6 of 200
	d.must(SetRules{Sources: []quota.Source{{Name: "api.yaml", Text: document(200, "second", 0)}}})
	for _, r := range []string{"ap", "eu", "us"} {
		d.adopt(r)
	}
	d.must(d.assignment("us", 1, 0))
	if have := d.Account(userKey(t, "bob")).Level(d.Clock()); have != 80*tok-0 {
		t.Errorf("level of the pool at once: have %v, want 80: the regions may have spent their 120", have)
	}
	d.now += 10 * quota.Second
	d.must(Assign{Region: "us", Session: d.session("us"), Key: userKey(t, "eve"), Lease: perSecond(1)})
	if have := d.Account(userKey(t, "eve")).Level(d.Clock()); have < 199*tok {
		t.Errorf("level of the pool after time to full: have %v, want 199", have)
	}
}

// A share that its region has not adopted is not spent, so an edit gives new keys its tokens back.
func TestUnseenKeysHaveTheTokensOfAShareThatWasNotAdopted(t *testing.T) {
	for _, edit := range []struct {
		reason string
		to     []quota.Source
		key    quota.Key
	}{
		{"a bucket", documents[8], "api|user=ann"},
		{"a fixed window", documents[5], "api|user=ann##0+60"},
		{"a sliding window", slidings[1], "api|user=ann##log+1"},
	} {
		d := &driver{TB: t, Ledger: New()}
		d.must(Found{
			Cluster: "c1", Version: quota.NewestVersion,
			Shares: quota.Shares{{Region: "eu", Weight: 1}, {Region: "us", Weight: 1}},
		}, SetRules{Sources: edit.to})
		d.must(OpenSession{Region: "us", Incarnation: "us-1"})
		d.adopt("us")
		before, share := d.Opening(edit.key).Level(d.Clock()), d.Opening(edit.key).Share("eu").Burst
		d.must(SetRules{Sources: append(edit.to[:1:1], quota.Source{Name: "b.yaml", Text: "domain: b\ndescriptors: []\n"})})
		if have := d.Opening(edit.key).Level(d.Clock()); share == 0 || have != before+share {
			t.Errorf("%s: an unseen key opens with %v, want %v and the share of %v", edit.reason, have, before, share)
		}
	}
}
