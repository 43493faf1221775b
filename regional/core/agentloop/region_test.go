package agentloop

import (
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/bucket"
	"github.com/quorate/quorate/regional/core/decider"
	"github.com/quorate/quorate/regional/core/lease"
)

// An assignment may arrive in a new incarnation before its configuration has been
// read: what the old one knew of missing buckets must not fill them.
func TestStandingShareOfAnotherIncarnationIsEmpty(t *testing.T) {
	text := "domain: api\ndescriptors:\n  - key: user\n    rate_limit: {unit: second, requests_per_unit: 10, quota: {standing_share: 1}}\n"
	c := quota.Config{
		Version: 1, Cluster: quota.NewestVersion, Budgets: true,
		Sources: []quota.Source{{Name: "a", Text: text}}, Shares: quota.Shares{{Region: "eu", Weight: 1}},
	}
	blob, err := lease.Encode(c, "eu", nil)
	if err != nil {
		t.Fatal(err)
	}
	state := bucket.State{Region: bucket.Region{Incarnation: "i1", Config: 1}, First: true}
	adoption, err := lease.Adopt("eu", state, bucket.Adopted{Version: 1, Blob: blob}, bucket.Adopted{})
	if err != nil {
		t.Fatal(err)
	}
	e := decider.New(decider.Config{})
	e.Adopt(adoption)
	r := NewRegion(RegionConfig{Enforcer: e, Wall: func() quota.Micros { return 0 }})
	if st := r.Standing("i1", "api|user=a", 5); st.Base != quota.Whole(10) {
		t.Errorf("its own incarnation: have %+v", st)
	}
	if st := r.Standing("i2", "api|user=a", 5); st.Base != 0 || st.Since != 5 || st.Burst != quota.Whole(10) {
		t.Errorf("another incarnation: have %+v", st)
	}
}
