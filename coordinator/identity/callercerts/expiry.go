package callercerts

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"google.golang.org/protobuf/proto"

	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// The alert rules have the same two durations.
const (
	// RenewBefore is how long before its expiry a certificate should be renewed.
	RenewBefore = 14 * 24 * time.Hour
	// inUseFor is how long a call with an old certificate shows that some replica lacks the renewed one.
	inUseFor = 10 * time.Minute
)

// maxMerged bounds the result of Merge.
const maxMerged = 8 * maxCertificates

// expiresSoon reports whether a certificate should have been renewed by now.
func expiresSoon(c *quoratev1.CallerCertificate, now time.Time) bool {
	return c.ExpiresS < now.Add(RenewBefore).Unix()
}

// Merge combines what several processes have seen of the same certificates. The result is sorted by expiry.
func Merge(seen []*quoratev1.CallerCertificate) []*quoratev1.CallerCertificate {
	type key struct {
		name    string
		expires int64
	}
	merged := map[key]*quoratev1.CallerCertificate{}
	for _, c := range seen {
		k := key{c.Name, c.ExpiresS}
		if m := merged[k]; m != nil {
			m.FirstSeenUs = min(m.FirstSeenUs, c.FirstSeenUs)
			m.LastSeenUs = max(m.LastSeenUs, c.LastSeenUs)
		} else {
			merged[k] = proto.CloneOf(c)
		}
	}
	all := slices.SortedFunc(maps.Values(merged), func(a, b *quoratev1.CallerCertificate) int {
		return cmp.Or(cmp.Compare(a.ExpiresS, b.ExpiresS), cmp.Compare(a.Name, b.Name))
	})
	return all[:min(len(all), maxMerged)]
}

// InUse returns, by name, the certificate on which each caller's access depends. That is their newest one, unless an
// older one has been used since the renewal, and recently.
func InUse(seen []*quoratev1.CallerCertificate, now time.Time) map[string]*quoratev1.CallerCertificate {
	inUse := map[string]*quoratev1.CallerCertificate{}
	recently := now.Add(-inUseFor).UnixMicro()
	for _, c := range slices.Backward(Merge(seen)) {
		newer := inUse[c.Name]
		if newer == nil || c.LastSeenUs > max(newer.FirstSeenUs, recently) {
			inUse[c.Name] = c
		}
	}
	return inUse
}
