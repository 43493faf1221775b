package ledger

import (
	"errors"
	"fmt"
	"testing"
)

// One region cannot take the accounts of all others, and all together cannot take more than there are.
func TestAccountsAreBounded(t *testing.T) {
	d := found(t)
	d.accounts.maxAccounts = 4
	lease := func(region string, key int, tokens int64) error {
		return d.do(Assign{Region: region, Session: d.session(region), Key: userKey(t, fmt.Sprint(key)), Lease: perSecond(tokens)})
	}
	for _, step := range []struct {
		reason string
		region string
		key    int
		tokens int64
		want   error
	}{
		{"its first", "us", 1, 50, nil},
		{"its second", "us", 2, 50, nil},
		{"half of all", "us", 3, 50, ErrFull},
		{"less than its share", "us", 3, 1, nil},
		{"the other region", "eu", 4, 50, nil},
		{"a fifth account", "eu", 5, 50, ErrFull},
		{"an account that exists", "eu", 1, 30, nil},
	} {
		if have := lease(step.region, step.key, step.tokens); !errors.Is(have, step.want) {
			t.Errorf("%s: have %v, want %v", step.reason, have, step.want)
		}
	}
	if !d.Full("us", false) || !d.Full("eu", true) || d.Beyond("us") != 2 || d.Len() != 4 {
		t.Errorf("have %d accounts, of which us has %d", d.Len(), d.Beyond("us"))
	}

	// Somebody invents keys, uses a part of each, and goes on to the next one. The accounts remember what he has used.
	s := d.Region("us").Session
	d.must(Confirm{Region: "us", Session: s.ID, Key: userKey(t, "2"), Epoch: 2})
	d.must(Assign{Region: "us", Session: s.ID, Key: userKey(t, "2"), Prev: 2, Release: true}, Confirm{Region: "us", Session: s.ID, Key: userKey(t, "2"), Epoch: s.Epochs + 1})
	if d.Beyond("us") != 2 || !d.Full("us", false) {
		t.Errorf("after a release, us has %d accounts", d.Beyond("us"))
	}
	if err := lease("us", 2, 50); err != nil {
		t.Errorf("the same key again: %v", err)
	}
}
