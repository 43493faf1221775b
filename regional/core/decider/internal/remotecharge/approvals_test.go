package remotecharge

import (
	"slices"
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
)

// One request a second is approved for 12 seconds, and each counts for 8.
func TestApprovalsOfASlidingWindowKeepTheirAge(t *testing.T) {
	const now = 12 * time.Second
	for isSliding, ages := range map[bool][]quota.Micros{true: {6, 4, 2, 0}, false: {0}} {
		one := Approved{Key: "k", Tokens: quota.Token, Length: 8 * quota.Second, IsSliding: isSliding}
		table := NewApprovals(1)
		for at := time.Second; at <= now; at += time.Second {
			table.Add(at, one)
		}
		var want []Approved
		for _, age := range ages {
			part := one
			part.Tokens = 8 * quota.Token / quota.Tokens(len(ages))
			part.Age = age * quota.Second
			want = append(want, part)
		}
		if have := table.TakeAll(now); !slices.Equal(have, want) {
			t.Errorf("have %v, want %v", have, want)
		}
		table.Add(now, want...)
		if have := table.TakeAll(now); !slices.Equal(have, want) {
			t.Errorf("after a failed charge: have %v, want %v", have, want)
		}
	}
}
