package backup

import (
	"errors"
	"reflect"
	"strings"
	"testing"

	"github.com/quorate/quorate/coordinator/core/budget"
	"github.com/quorate/quorate/coordinator/quota"
)

func withAccounts() *Backup {
	return &Backup{Format: Format, Cluster: "c", Config: 1, Version: quota.BudgetVersion, BookedAt: 30, Accounts: []Account{
		{Key: "api|user=ann", Used: 7, At: 20},
		{Key: "api|user=o'b \"\xff\\ü", Used: 5, At: 25, Chosen: 9, Slots: []budget.Slot{{At: 21, Tokens: 2}, {At: 25, Tokens: 3}}},
	}}
}

func TestAccountsSurviveTheFile(t *testing.T) {
	want := withAccounts()
	text, err := want.Encode("test")
	if err != nil {
		t.Fatal(err)
	}
	for _, text := range []string{string(text), sample(t, "accounts.json")} {
		if have := mustRead(t, text); !reflect.DeepEqual(have, want) {
			t.Errorf("have %+v\nwant %+v", have, want)
		}
	}
}

func TestAccountsThatWouldBeLostAreRefused(t *testing.T) {
	const ann = `"7 20 0 'api|user=ann'"`
	for _, tt := range []struct{ from, to, want string }{
		{ann, `"7 20 'api|user=ann'"`, "is not USED AT CHOSEN 'KEY'"},
		{ann, `"7 20 0 api|user=ann"`, "is not USED AT CHOSEN 'KEY'"},
		{ann, `"7.5 20 0 'api|user=ann'"`, "is not USED AT CHOSEN 'KEY'"},
		{ann, `"-7 20 0 'api|user=ann'"`, `"api|user=ann" has a number out of range`},
		{ann, `"7 20 0 20:6 'api|user=ann'"`, "slots that do not add up"},
		{ann, `"7 31 0 'api|user=ann'"`, `has a time after "booked_at_us"`},
		{ann, ann + "," + ann, "appears twice"},
		{ann, "null", "has no key"},
		{`"cluster_version": 3`, `"cluster_version": 2`, "its accounts need cluster version 3"},
	} {
		text, _, _ := strings.Cut(strings.Replace(sample(t, "accounts.json"), tt.from, tt.to, 1), `"sha256:`)
		if _, err := Read([]byte(text + `"none"}`)); !errors.Is(err, ErrInvalid) || !strings.Contains(err.Error(), tt.want) {
			t.Errorf("%s: have %v, want %q", tt.to, err, tt.want)
		}
	}
}

func FuzzAccount(f *testing.F) {
	f.Add([]byte(`5 25 9 21:2 25:3 'api|user=o'b \"\xff'`))
	f.Fuzz(func(t *testing.T, text []byte) {
		var want, have Account
		if want.UnmarshalText(text) != nil {
			return
		}
		again, _ := want.MarshalText()
		if err := have.UnmarshalText(again); err != nil || !reflect.DeepEqual(have, want) {
			t.Fatalf("have %+v, %v\nwant %+v", have, err, want)
		}
	})
}
