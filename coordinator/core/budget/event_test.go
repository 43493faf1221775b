package budget

import (
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
)

func TestAQueueInBlocksEqualsAList(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	var log eventLog
	var list []Event
	var now quota.Micros
	mostBlocks := 0
	for range 25 {
		earlier, earlierList := log.queue, list
		now += quota.Micros(1+random.IntN(3)) * day
		for i := range random.IntN(2 * blockEvents) {
			log.note(Event{Key: "a", Needed: quota.Tokens(i)})
			list = append(list, Event{ID: uint64(now) + uint64(i), Key: "a", Needed: quota.Tokens(i)})
		}
		log.appendNoted(now)
		log.dropOld(now)
		for len(list) > 0 && quota.Micros(list[0].ID) < now-KeepEvents {
			list = list[1:]
		}
		q := log.queue
		mostBlocks = max(mostBlocks, len(q.blocks))
		if !slices.Equal(q.joined().Events, list) || !slices.Equal(earlier.After(0), earlierList) {
			t.Fatalf("have %d events, want %d; or an earlier copy has changed", q.len(), len(list))
		}
		backward := slices.Collect(q.Backward())
		slices.Reverse(backward)
		if !slices.Equal(backward, list) || restoreEvents(q.forSnapshot()).sum != log.sum {
			t.Fatal("read backward, or from a snapshot, the events differ")
		}
		for i := 0; i+1 < len(list); i += blockEvents/4 - i%2 {
			if next, _ := q.Next(list[i].ID); next != list[i+1] {
				t.Fatalf("after %d comes %d, want %d", list[i].ID, next.ID, list[i+1].ID)
			}
		}
	}
	if mostBlocks < 3 {
		t.Errorf("the queue had at most %d blocks", mostBlocks)
	}
}
