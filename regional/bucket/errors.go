package bucket

import (
	"errors"
	"fmt"

	"github.com/quorate/quorate/coordinator/quota"
)

// Errors of the store operations. ErrLapsed has ended the session, and ErrSettling has applied the
// assignment. The others have changed nothing.
var (
	// ErrIncarnation: the store lives another incarnation than the caller named.
	ErrIncarnation = errors.New("the store has another incarnation: read its state again")
	// ErrOldSession: the session is not the one the region has, or is ended.
	ErrOldSession = errors.New("not the current session of this region")
	// ErrLapsed: the shares of other regions may have woken since the session was last
	// renewed. It is ended: ask for another.
	ErrLapsed = errors.New("the session was not renewed for too long")
	// ErrExpired: the session's deadline has passed; renew it first.
	ErrExpired = errors.New("the session's deadline has passed in this region")
	// ErrStaleEpoch: a newer assignment of the session was applied before.
	ErrStaleEpoch = errors.New("a newer assignment was applied before")
	// ErrSettling: the assignment is applied, but agents may still use more prefetched tokens than
	// the new lease allows. Ask again after PrefetchSpan.
	ErrSettling = errors.New("applied, but agents of the region may still use more than it leaves them")
	// ErrOldConfig: a newer configuration was adopted before.
	ErrOldConfig = errors.New("a newer configuration was adopted before")
	// ErrRange: an amount is negative, too large, or its period too long.
	ErrRange = errors.New("amount out of range")
)

// OtherRegion is the error of a store that has the data of another region, which it names. Nobody uses the
// store then.
type OtherRegion string

func (name OtherRegion) Error() string {
	return fmt.Sprintf("the region's Redis holds the data of region %q: give each region its own Redis or redis_prefix",
		string(name))
}

// OtherCluster is the error of a store that another cluster has claimed, which it names.
type OtherCluster string

func (id OtherCluster) Error() string {
	return fmt.Sprintf("the region's Redis belongs to another cluster, %s: "+
		"give each cluster its own Redis or redis_prefix. The claim expires when no agent has heard from that "+
		"cluster for 30 seconds", string(id))
}

// Valid returns ErrRange unless the scripts can compute with s exactly.
func (s Standing) Valid() error {
	if s.Base < 0 || s.Base > quota.MaxTokens || s.Since < 0 || s.Since > Forever || s.From < 0 || s.From > Forever || s.Lasts < 0 || s.Lasts > maxLife {
		return fmt.Errorf("standing base %d since %d, from %d, lasts %d: %w", s.Base, s.Since, s.From, s.Lasts, ErrRange)
	}
	if s.Linger < 0 || s.Linger > Forever {
		return fmt.Errorf("standing linger %d: %w", s.Linger, ErrRange)
	}
	if s.Configured < 0 || s.Configured > quota.MaxTokens {
		return fmt.Errorf("configured share %d: %w", s.Configured, ErrRange)
	}
	if s.Sliding && (s.Rate.Per <= 0 || s.Rate.Tokens != 0 || s.Lasts != 0) {
		return fmt.Errorf("sliding window of %d us with a rate of %d, lasts %d: %w", s.Rate.Per, s.Rate.Tokens, s.Lasts, ErrRange)
	}
	if s.Earlier.Tokens < 0 || s.Earlier.Tokens > quota.MaxTokens || s.Earlier.Per < 0 || s.Earlier.Per > MaxPeriod || s.Start < 0 || s.Start > Forever {
		return fmt.Errorf("earlier rate of %d per %d us from %d: %w", s.Earlier.Tokens, s.Earlier.Per, s.Start, ErrRange)
	}
	if s.Burst < 0 || s.Burst > quota.MaxTokens || s.Rate.Tokens < 0 || s.Rate.Tokens > quota.MaxTokens || s.Rate.Per < 0 || s.Rate.Per > MaxPeriod {
		return fmt.Errorf("capacity %d per %d us, burst %d: %w", s.Rate.Tokens, s.Rate.Per, s.Burst, ErrRange)
	}
	return nil
}

// Valid returns ErrRange unless the scripts can compute with a exactly.
func (a *Ask) Valid() error {
	if a.Debt != 0 && a.Cost != 0 && !a.Settle && a.Standing.Sliding {
		return fmt.Errorf("debt of %d micro-tokens in a sliding window: %w", a.Debt, ErrRange)
	}
	if a.Cost < -quota.MaxTokens || a.Cost > quota.MaxTokens || a.Debt < 0 || a.Debt > quota.MaxTokens || a.Prefetch < 0 || a.Prefetch > quota.MaxTokens {
		return fmt.Errorf("cost %d, debt %d, prefetch %d micro-tokens: %w", a.Cost, a.Debt, a.Prefetch, ErrRange)
	}
	return a.Standing.Valid()
}

// ValidAmount returns ErrRange unless t is a charge or a credit.
func ValidAmount(t quota.Tokens) error {
	if t < 0 || t > quota.MaxTokens {
		return fmt.Errorf("%d micro-tokens: %w", t, ErrRange)
	}
	return nil
}
