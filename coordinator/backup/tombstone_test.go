package backup

import (
	"math"
	"reflect"
	"slices"
	"testing"

	"github.com/quorate/quorate/coordinator/core/budget"
	"github.com/quorate/quorate/coordinator/quota"
)

// restoredCommand returns the one command of a backup that has been through a file.
func restoredCommand(t *testing.T, accounts []Account, tombstones []Tombstone) budget.Command {
	b := withAccounts()
	b.Version = quota.NewestVersion
	b.Accounts = accounts
	b.Tombstones = tombstones
	text, err := b.Encode("dev")
	if err != nil {
		t.Fatal(err)
	}
	all := slices.Collect(mustRead(t, string(text)).Commands())
	if len(all) != 1 || all[0].Needs() != quota.StrictVersion {
		t.Fatalf("have %+v, want one posting of version 12", all)
	}
	return all[0]
}

func TestTombstonesSurviveAFileWithoutAccounts(t *testing.T) {
	want := budget.Erasure{At: 17, Domain: math.MaxUint64, Marks: []uint64{1, 1 << 63, 3, 4}}
	have := restoredCommand(t, nil, []Tombstone{Tombstone(want)}).Tombstones
	if !reflect.DeepEqual(have, []budget.Erasure{want}) {
		t.Errorf("have %v, want %v", have, want)
	}
}

func TestAPlanInDoubtSurvivesTheFile(t *testing.T) {
	want := budget.Account{Key: "shop|user=ann##counter+calls", Chosen: 1000, LowestPlan: 50}
	have := restoredCommand(t, []Account{Account(want)}, nil).Accounts
	if !reflect.DeepEqual(have, []budget.Account{want}) {
		t.Errorf("have %v, want %v", have, want)
	}
}

func TestMalformedTombstonesAreRefused(t *testing.T) {
	for _, text := range []string{"", "17 a", "17 a b", "17 a b c d", "-1 a b c", "17 a b x", "17 a b 10000000000000000"} {
		if err := new(Tombstone).UnmarshalText([]byte(text)); err == nil {
			t.Errorf("%q is accepted", text)
		}
	}
}
