package memory

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/bucket"
)

// This file has the state through which agents that share a store coordinate. It mirrors package redisbucket.

// Roster implements agentloop.RegionStore. It is for quorate's own use.
func (s *Store) Roster(ctx context.Context, remove []string, add string) (entries []string, err error) {
	err = s.do(ctx, func(*bucket.Store, quota.Micros) error {
		for _, entry := range remove {
			delete(s.roster, entry)
		}
		if add != "" {
			s.roster[add] = true
		}
		entries = slices.Sorted(maps.Keys(s.roster))
		return nil
	})
	return entries, err
}

// claim is an advisory lock, held by the request that has waited longest.
type claim struct {
	holder             string
	waitBegan, expires quota.Micros
}

// Claim orders the requests that wait at different agents, as in package redisbucket. It is for quorate's own use.
func (s *Store) Claim(ctx context.Context, name, holder string, age, life time.Duration) (time.Duration, error) {
	var left quota.Micros
	err := s.do(ctx, func(_ *bucket.Store, now quota.Micros) error {
		held := s.claims[name]
		waitBegan := now - quota.MicrosOf(age)
		switch {
		case held.holder != holder && held.waitBegan <= waitBegan && held.expires > now:
			left = held.expires - now
		case life > 0:
			s.claims[name] = claim{holder: holder, waitBegan: waitBegan, expires: now + quota.MicrosOf(life)}
		case held.holder == holder:
			delete(s.claims, name)
		}
		return nil
	})
	return left.Duration(), err
}

// sweepClaims drops the claims that have expired. The caller holds the mutex.
func (s *Store) sweepClaims(now quota.Micros) {
	maps.DeleteFunc(s.claims, func(_ string, c claim) bool { return c.expires <= now })
}

// ReadBlocks reads fields of the region's cached deny list. A missing field is "". It is for quorate's own use.
func (s *Store) ReadBlocks(ctx context.Context, names ...string) (texts []string, err error) {
	err = s.do(ctx, func(*bucket.Store, quota.Micros) error {
		for _, name := range names {
			texts = append(texts, s.blocks[name])
		}
		return nil
	})
	return texts, err
}

// SwapBlocks writes fields of the cached deny list, if the field name still equals was. It is for quorate's own use.
func (s *Store) SwapBlocks(ctx context.Context, name, was string, texts map[string]string) error {
	return s.do(ctx, func(*bucket.Store, quota.Micros) error {
		if s.blocks[name] == was {
			maps.Copy(s.blocks, texts)
		}
		return nil
	})
}
