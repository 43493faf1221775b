package allowance

import (
	"strconv"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
)

func TestAnAgentForgetsTheKeysThatItHasNotUsedForLongest(t *testing.T) {
	ms := NewUsageCache()
	for i := range maxCacheEntries {
		ms.touch(&usage.Check{Key: "busy"}).used++
		ms.touch(&usage.Check{Key: quota.Key(strconv.Itoa(i))}).used++
	}
	newest := ms.find(quota.Key(strconv.Itoa(maxCacheEntries - 1)))
	if ms.byID.Len() != maxCacheEntries || ms.find("0") != nil ||
		ms.find("busy").used != maxCacheEntries || newest.used != 1 {
		t.Errorf("have %d keys: the oldest %v, the busy %v, the newest %v",
			ms.byID.Len(), ms.find("0"), ms.find("busy"), newest)
	}
}

func BenchmarkUsageCache(b *testing.B) {
	for _, keys := range []int{10_000, 2 * maxCacheEntries} {
		b.Run(strconv.Itoa(keys), func(b *testing.B) {
			all := make([]usage.Check, keys)
			for i := range all {
				all[i].Key = quota.Key(strconv.Itoa(i))
			}
			cache := NewUsageCache()
			for i := 0; b.Loop(); i++ {
				cache.touch(&all[i%keys])
			}
		})
	}
}
