package ledger

import (
	"fmt"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
)

// One lease of each of a thousand keys grows and shrinks in turn. An entry has ten operations.
func BenchmarkApply(b *testing.B) {
	d := found(b)
	keys := make([]quota.Key, 1000)
	for i := range keys {
		keys[i] = userKey(b, fmt.Sprint(i))
	}
	session, n := d.session("us"), 0
	b.ReportAllocs()
	for b.Loop() {
		var ops []Op
		for range 5 {
			var prev quota.Epoch
			k := keys[n%len(keys)]
			if a := d.Account(k); a != nil {
				h, _ := a.Holding("us")
				prev = h.Epoch
			}
			next := d.Region("us").Session.Epochs + quota.Epoch(len(ops)/2) + 1
			ops = append(ops,
				Assign{Region: "us", Session: session, Key: k, Prev: prev, Lease: perSecond(int64(10 + n/len(keys)%2*10))},
				Confirm{Region: "us", Session: session, Key: k, Epoch: next})
			n++
		}
		d.now += 1000
		d.must(ops...)
		d.Hash()
	}
}
