package billing

import (
	"fmt"

	"github.com/quorate/quorate/coordinator/budget"
	"github.com/quorate/quorate/coordinator/quota"
)

// FullAdvice says what to do about a nearly full account.
const FullAdvice = "a period's total stops at 9 billion; start a new period with `quoratectl customers renew`, " +
	"or count in larger units with `hits_per_request`"

// maxFullMeters limits the result of FullMeters.
const maxFullMeters = 100

// Fullness describes a nearly full period of the account k.
func Fullness(k quota.Key, p budget.Period) string {
	if p.Full() {
		return Escaped(string(k)) + " is full, so further usage is not counted"
	}
	return fmt.Sprintf("%s is %d %% full", Escaped(string(k)), p.Charged/(quota.MaxTokens/100))
}

// FullMeters describes the nearly full accounts of a domain, or of all domains for "". The books may be nil.
func FullMeters(b *budget.Books, domain string) (all []string) {
	if b == nil {
		return nil
	}
	matchesDomain := inDomain(domain)
	for _, u := range b.NearlyFull() {
		if len(all) < maxFullMeters && (domain == "" || matchesDomain(u)) {
			all = append(all, Fullness(u.Key, u.Period()))
		}
	}
	return all
}
