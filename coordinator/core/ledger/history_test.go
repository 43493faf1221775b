package ledger

import (
	"fmt"
	"reflect"
	"strings"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

func TestHistoryHasEveryEdit(t *testing.T) {
	l := New()
	index := uint64(0)
	do := func(op Op) {
		t.Helper()
		index++
		if err := l.Apply(index, Batch{Term: 1, Ops: []Op{op}}).Err(0); err != nil {
			t.Fatal(err)
		}
	}
	one := []quota.Source{{Name: "a.yaml", Text: "domain: a\n"}}
	by := func(who string) Origin { return Origin{Time: "2026-12-23T15:00:00Z", Who: who, Change: "c"} }
	do(Found{Cluster: "c", Version: quota.NewestVersion})
	do(SetRules{Sources: one, Origin: by("ann")})
	do(SetRules{Sources: one, Origin: by("nobody: nothing changes")})
	do(AddRegion{Region: "eu", Weight: 1, Origin: by("bob")})
	do(AddRegion{Region: "eu", Weight: 1, Origin: by("nobody")})
	do(DrainRegion{Region: "eu", Origin: by("eve")})
	do(RemoveRegion{Region: "eu", Origin: by("ann")})
	do(SetRules{Origin: by("bob")})
	want := []Edit{
		{Rules: 1, Config: 2, Origin: by("ann"), Sources: one},
		{Config: 3, Origin: by("bob")},
		{Config: 4, Origin: by("eve")},
		{Config: 5, Origin: by("ann")},
		{Rules: 2, Config: 6, Origin: by("bob")},
	}
	if have := l.History(); !reflect.DeepEqual(have, want) {
		t.Errorf("have %+v\nwant %+v", have, want)
	}

	// The hash includes who made an edit.
	s := l.Snapshot()
	if _, err := Restore(s); err != nil {
		t.Error(err)
	}
	s.Edits = append([]Edit{}, s.Edits...)
	s.Edits[1].Origin.Who = "somebody else"
	if _, err := Restore(s); err == nil {
		t.Error("a changed history has the same hash")
	}
}

func TestHistoryIsBounded(t *testing.T) {
	l := New()
	edit := func(n, size int) {
		t.Helper()
		text := fmt.Sprintf("domain: a\n#%d%s\n", n, strings.Repeat("#", size))
		ops := []Op{SetRules{Sources: []quota.Source{{Name: "a.yaml", Text: text}}}, AddRegion{Region: "eu", Weight: int64(n)}}
		res := l.Apply(l.Index()+1, Batch{Term: 1, Ops: ops})
		if res.Err(0) != nil || res.Err(1) != nil {
			t.Fatal(res.Errs)
		}
	}
	have := func() (versions, regions, texts int) {
		for _, e := range l.History() {
			switch {
			case e.Rules == 0:
				regions++
			case e.Forgotten:
				versions++
				if texts > 0 {
					t.Errorf("the documents of version %d are gone, but not all older ones", e.Rules)
				}
			default:
				versions++
				texts++
			}
		}
		return versions, regions, texts
	}
	for n := 1; n <= MaxEdits+5; n++ {
		edit(n, 0)
	}
	if v, r, texts := have(); v != MaxEdits || r != MaxEdits || texts != MaxEdits {
		t.Errorf("have %d versions, %d edits of regions, %d texts; want %d of each", v, r, texts, MaxEdits)
	}
	if first := l.History()[0].Rules; first != 6 {
		t.Errorf("the oldest version is %d, want 6", first)
	}
	for n := range 3 { // the largest that there can be
		edit(100+n, rules.MaxBytes-30)
	}
	if v, _, texts := have(); v != MaxEdits || texts != 2 {
		t.Errorf("have %d versions, %d texts; want %d and those of the last 2", v, texts, MaxEdits)
	}
}
