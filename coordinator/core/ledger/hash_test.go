package ledger

import (
	"fmt"
	"reflect"
	"testing"

	"github.com/quorate/quorate/coordinator/core/budget"
	"github.com/quorate/quorate/coordinator/quota"
)

// firstState has every field of cluster version 1, each with another value. Later fields stay zero here.
func firstState() State {
	capacity := func(n quota.Tokens) quota.Capacity {
		return quota.Capacity{Rate: quota.Rate{Tokens: n, Per: quota.Micros(n + 1)}, Burst: n + 2}
	}
	origin := Origin{Time: "time", Who: "who", Proven: true, Message: "why", Change: "what"}
	return State{
		Index: 1, Term: 2, At: 3, Clock: 4, Stood: 5, Idle: 6, Cluster: "c", Leader: Lead{Node: "n", Address: "a"}, Sessions: 700, Limits: 8,
		Regions: []Region{{
			Name: "eu", Session: &Session{ID: 9, Incarnation: "i", Silent: true, SilentSince: 10, Epochs: 11},
			First: "f", Confirmed: 12, Offered: 13, Earlier: []uint64{14},
		}, {Name: "us", Late: true}},
		Configs: []Config{{
			Version: 15, RulesVersion: 16, Sources: []quota.Source{{Name: "a.yaml", Text: "a"}}, Shares: quota.Shares{{Region: "eu", Weight: 17}},
			Limits: []KeyLimit{{KeyLimit: quota.KeyLimit{Key: "k", Requests: 18, Per: 19, Reset: 20}, Until: 21, Origin: origin}},
		}},
		Edits: []Edit{{Rules: 22, Config: 23, Origin: origin, Sources: []quota.Source{{Name: "b.yaml", Text: "b"}}, Forgotten: true}},
		Accounts: []AccountState{{
			Key: "key", Limit: quota.Limit{Capacity: capacity(24), Standing: 27, Alone: 28, Weights: map[string]int64{"us": 29, "eu": 30}, Window: 31},
			Level: -32, At: 33, Base: 34, OldFill: 35, Unseen: "u", Owner: "o", DoubtUntil: 36,
			Held: []Holding{{
				Region: "eu", Epoch: 37, Lease: capacity(38), Leased: true, Flight: &Flight{Lease: capacity(41), Credit: 44, Release: true}, Began: 45,
			}},
			Returns:  []Return{{At: 46, Tokens: 47, From: "from"}},
			Memory:   Memory{Most: [4]Most{{Limit: 48, Shares: 49}}, Whole: 50, Least: 51, Window: 52},
			Overflow: Overflow{Tokens: 53, At: 54, Term: 55},
		}},
	}
}

// hashOf returns the hash of any state, also of one that Restore refuses.
func hashOf(s State) [32]byte {
	l := &Ledger{
		index: s.Index, term: s.Term, at: s.At, clock: s.Clock, stood: s.Stood, idle: s.Idle,
		cluster: s.Cluster, leader: s.Leader, sessions: s.Sessions, edits: newEdits(s.Edits),
		roster: roster{limits: s.Limits, version: s.Version}, blocks: restoreBlocks(s.Blocks),
	}
	if s.Books != nil { // package budget tests their fields
		l.books = budget.NewBooks()
	}
	for _, record := range s.Journal {
		l.accounts.journal.count(record, 1)
	}
	for _, r := range s.Regions {
		l.regions = append(l.regions, &r)
	}
	for _, c := range s.Configs {
		c.finish()
		l.configs = append(l.configs, &c)
	}
	for _, a := range s.Accounts {
		l.accounts.sum += digestOf(&Account{
			Key: a.Key, level: a.Level, at: a.At, held: a.Held, returns: a.Returns, unseen: a.Unseen, owner: a.Owner, Memory: a.Memory,
			aftermath: aftermath{base: a.Base, oldFill: a.OldFill, overflow: a.Overflow, doubtUntil: a.DoubtUntil},
			split:     &split{Limit: a.Limit, Sum: a.Limit.Capacity, limit: appendLimit(nil, a.Limit)},
		})
	}
	return l.Hash()
}

// Release 0.1.0 has computed this hash. Snapshots on disks depend on it: never change it.
func TestTheHashOfVersion1IsTheSameForEver(t *testing.T) {
	const want = "64d9e774de46546af2ee6bed84c96481b4a183382c2e84c08ed187c2e07812b1"
	if have := fmt.Sprintf("%x", hashOf(firstState())); have != want {
		t.Errorf("have %s, want %s", have, want)
	}
}

// I8: nodes that differ in any field have different hashes.
func TestEveryFieldCountsInTheHash(t *testing.T) {
	s := firstState()
	before := hashOf(s)
	changeEach(reflect.ValueOf(&s).Elem(), "State", func(field string) {
		if field != "State.Hash" && hashOf(s) == before {
			t.Errorf("%s is not in the hash: see appendLater", field)
		}
	})
}

func TestEveryFieldTellsSplitsApart(t *testing.T) {
	s := split{Shares: []share{{}}}
	before := s.encode()
	changeEach(reflect.ValueOf(&s).Elem(), "split", func(field string) {
		if s.encode() == before {
			t.Errorf("%s is not in split.encode", field)
		}
	})
}

// changeEach changes one exported value below v after the other, and calls check while it is changed.
func changeEach(v reflect.Value, path string, check func(path string)) {
	was := reflect.New(v.Type()).Elem()
	was.Set(v)
	defer v.Set(was)
	switch kind := v.Kind(); {
	case kind == reflect.Struct:
		for i := range v.NumField() {
			if f := v.Type().Field(i); f.IsExported() {
				changeEach(v.Field(i), path+"."+f.Name, check)
			}
		}
		return
	case kind == reflect.Array, kind == reflect.Slice && v.Len() > 0:
		changeEach(v.Index(0), path, check)
		return
	case kind == reflect.Pointer && !v.IsNil():
		changeEach(v.Elem(), path, check)
		return
	case kind == reflect.Pointer:
		v.Set(reflect.New(v.Type().Elem()))
	case kind == reflect.Slice:
		v.Set(reflect.MakeSlice(v.Type(), 1, 1))
	case kind == reflect.Map:
		v.Set(reflect.MakeMap(v.Type()))
		v.SetMapIndex(reflect.Zero(v.Type().Key()), reflect.Zero(v.Type().Elem()))
	case kind == reflect.Bool:
		v.SetBool(!v.Bool())
	case kind == reflect.String:
		v.SetString(v.String() + "x")
	case v.CanInt():
		v.SetInt(v.Int() + 1)
	default:
		v.SetUint(v.Uint() + 1)
	}
	check(path)
}
