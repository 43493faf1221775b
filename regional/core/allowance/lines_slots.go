package allowance

import "github.com/quorate/quorate/coordinator/quota"

// slotsOf returns what a key counts against MaxOpen.
func slotsOf(k quota.Key) int { return (len(k) + 63) / 64 }
