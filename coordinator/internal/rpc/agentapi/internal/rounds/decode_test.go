package rounds

import (
	"errors"
	"fmt"
	"reflect"
	"strings"
	"testing"

	"google.golang.org/protobuf/proto"

	"github.com/quorate/quorate/coordinator/core/budget"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/protoconv"
	"github.com/quorate/quorate/coordinator/quota/usage"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

const testKey = "api|user=ann"

func fullRound() *quoratev1.BookRequest {
	return &quoratev1.BookRequest{
		Read: 6, WallUs: 7, Leaving: true, RecoversForUs: 12,
		Batches: []*quoratev1.Batch{{
			Shard: uint32(usage.ShardOf(testKey)), Id: 2, Prev: 1, First: true,
			Entries: []*quoratev1.Spent{{Key: []byte(testKey), NetMicrotokens: -3, ChosenMicrotokens: 4}},
		}},
		Wants: []*quoratev1.Want{{Key: []byte(testKey), LeastMicrotokens: 5, TotalMicrotokens: 8, ChosenMicrotokens: 9}},

		Lookups: [][]byte{[]byte(testKey)},
		Doubts:  []*quoratev1.Spent{{Key: []byte(testKey), NetMicrotokens: 10, MadeUs: 11}},
	}
}

func TestEveryFieldOfARoundArrives(t *testing.T) {
	want := usage.Request{
		Batches: []usage.Batch{
			{
				Shard: usage.ShardOf(testKey), ID: 2, Prev: 1, First: true,
				Entries: []usage.Entry{{Key: testKey, Net: -3, Chosen: 4}},
			},
		},
		Wants: []usage.Want{{Key: testKey, Least: 5, Total: 8, Chosen: 9}}, Read: 6, Wall: 7, Leaving: true,
		Lookups: []quota.Key{testKey}, Doubts: []usage.Entry{{Key: testKey, Net: 10, Made: 11}}, RecoversFor: 12,
	}
	if have, err := Decode(fullRound()); err != nil || !reflect.DeepEqual(have, want) {
		t.Errorf("have %+v, %v\nwant %+v", have, err, want)
	}
}

func TestMalformedRoundsAreRefused(t *testing.T) {
	type round = *quoratev1.BookRequest
	long := func(m round) {
		for i := range maxBatchBytes/60_000 + 1 { // the suffix after # does not affect the shard
			m.Batches[0].Entries = append(m.Batches[0].Entries,
				&quoratev1.Spent{Key: fmt.Appendf(nil, "%s#%060000d", testKey, i)})
		}
	}
	for want, change := range map[string]func(round){
		"wall_us":                  func(m round) { m.WallUs = -1 },
		"recovers_for_us":          func(m round) { m.RecoversForUs = -1 },
		"shard: 64 is above":       func(m round) { m.Batches[0].Shard = 64 },
		"field id":                 func(m round) { m.Batches[0].Id = 0 },
		"key: empty":               func(m round) { m.Batches[0].Entries[0].Key = nil },
		"entries[0]: malformed":    func(m round) { m.Batches[0].Shard ^= 1 },
		"chosen_microtokens":       func(m round) { m.Batches[0].Entries[0].ChosenMicrotokens = -1 },
		"their keys exceed":        long,
		"field lookups":            func(m round) { m.Lookups = make([][]byte, maxWants) },
		"lookups[0]":               func(m round) { m.Lookups[0] = nil },
		"doubts[0]":                func(m round) { m.Doubts[0].MadeUs = 0 },
		"field wants":              func(m round) { m.Wants = make([]*quoratev1.Want, maxWants+1) },
		"wants[0]: malformed":      func(m round) { m.Batches = nil },
		"field least_microtokens":  func(m round) { m.Wants[0].LeastMicrotokens = -1 },
		"field total_microtokens:": func(m round) { m.Wants[0].TotalMicrotokens = int64(quota.MaxTokens + 1) },
		"has two batches": func(m round) {
			m.Batches = append(m.Batches, &quoratev1.Batch{Shard: m.Batches[0].Shard, Id: 3})
		},
		"key: repeated": func(m round) {
			m.Batches[0].Entries = append(m.Batches[0].Entries, m.Batches[0].Entries[0])
		},
		"net_microtokens": func(m round) {
			m.Batches[0].Entries[0].NetMicrotokens = int64(-quota.MaxTokens - 1)
		},
		"entries: has 131073": func(m round) {
			m.Batches[0].Entries = make([]*quoratev1.Spent, maxBatchEntries+1)
		},
	} {
		m := fullRound()
		change(m)
		if _, err := Decode(m); !errors.Is(err, protoconv.ErrMalformed) || !strings.Contains(err.Error(), want) {
			t.Errorf("have %v, want %q", err, want)
		}
	}
}

// Every batch that passes validation must be accepted by the books, and no request may make the planner panic.
func FuzzRound(f *testing.F) {
	seed, err := proto.Marshal(fullRound())
	if err != nil {
		f.Fatal(err)
	}
	f.Add(seed)
	f.Fuzz(func(t *testing.T, data []byte) {
		var m quoratev1.BookRequest
		if proto.Unmarshal(data, &m) != nil {
			return
		}
		req, err := Decode(&m)
		if err != nil {
			return
		}
		books := budget.NewBooks()
		planner := budget.NewPlanner()
		books.Follow(budget.Config{Cluster: quota.NewestVersion, Version: 1, Regions: []string{"eu"}})
		lines := books.Snapshot().Lines
		for i := range req.Batches {
			req.Batches[i].Prev = lines[req.Batches[i].Shard].Last
		}
		if err := books.Post(planner.Receive(1, 1, books, "eu", &req)); err != nil {
			t.Fatal(err)
		}
		Encode(planner.Answer(2, books, "eu", &req))
	})
}
