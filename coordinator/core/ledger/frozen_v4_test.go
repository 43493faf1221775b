package ledger

import (
	"errors"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
)

func TestAnOwnRateNeedsVersion5(t *testing.T) {
	d := foundAt(t, quota.CustomerVersion, documents[8])
	bought := SetLimits{Set: []KeyLimit{ownRate("api|user=bob", 500, quota.Second)}}
	if err := d.do(bought); !errors.Is(err, ErrNeedsUpgrade) {
		t.Fatalf("before version 5: have %v", err)
	}
	d.must(Upgrade{Version: quota.InvoiceVersion}, bought)
}

func TestStoriesAtVersion4(t *testing.T) {
	playStories(t, quota.CustomerVersion, "testdata/frozen/*.txt")
}
