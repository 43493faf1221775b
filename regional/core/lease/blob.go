package lease

import (
	"encoding/json"
	"fmt"
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
)

// blobFormat is the version of the encoding below. Agents of several versions share one store, and ignore
// fields that they do not know. So a change that an older agent would misread needs a new number.
const blobFormat = 1

// blob is a configuration as the region's store keeps it. With it an agent can restart and serve
// while the region is cut off.
type blob struct {
	Format  int          `json:"format"`
	Version uint64       `json:"version"`
	Sources []blobSource `json:"sources"`
	Shares  []blobShare  `json:"shares"`
	Limits  []blobLimit  `json:"limits,omitempty"`
	Budgets bool         `json:"budgets,omitempty"`
	// Cluster is that of quota.Config.
	Cluster quota.ClusterVersion `json:"cluster_version,omitempty"`
	// Generations are those of quota.Config.
	Generations []blobGeneration `json:"generations,omitempty"`
	// Late says that the standing shares begin without tokens, whatever the store had before: see beginsEmpty.
	Late bool `json:"late,omitempty"`
	// After is the version that was adopted before this one, as the adopting agent saw it; 0 for
	// none.
	After uint64 `json:"after"`
	// history is that of the configuration After.
	history
	// Disrupted is that of the configuration After. It is empty before quota.CommandsVersion.
	Disrupted disruptions `json:"disrupted,omitempty"`
}

type blobSource struct {
	Name string `json:"name"`
	Text string `json:"text"`
}

type blobShare struct {
	Region string `json:"region"`
	Weight int64  `json:"weight"`
}

type blobLimit struct {
	Key      quota.Key    `json:"key"`
	Requests int64        `json:"requests,omitempty"`
	Per      quota.Micros `json:"per_us,omitempty"`
	Reset    uint64       `json:"reset,omitempty"`
	Basis    uint32       `json:"basis,omitempty"`
	Expiry   quota.Expiry `json:"expiry,omitzero"`
}

type blobGeneration struct {
	Rule   string `json:"rule"`
	Limit  string `json:"limit,omitempty"`
	Keys   string `json:"keys,omitempty"`
	Number uint64 `json:"number"`
}

// Encode makes the record of c for the region's store. cur is the adoption that c replaces, nil for
// none. c must parse.
func Encode(c quota.Config, region string, cur *Adoption) ([]byte, error) {
	if _, err := parse(c); err != nil {
		return nil, fmt.Errorf("encode configuration %d: %w: %w", c.Version, ErrConfig, err)
	}
	b := blob{Format: blobFormat, Version: c.Version, Sources: []blobSource{}, Shares: []blobShare{}, Budgets: c.Budgets, Cluster: c.Cluster}
	for _, s := range c.Sources {
		b.Sources = append(b.Sources, blobSource(s))
	}
	for _, s := range c.Shares {
		b.Shares = append(b.Shares, blobShare(s))
	}
	for _, l := range c.Limits {
		b.Limits = append(b.Limits, blobLimit(l))
	}
	for _, g := range c.Generations {
		b.Generations = append(b.Generations, blobGeneration(g))
	}
	b.Late = beginsEmpty(c, cur)
	if cur != nil {
		b.After = cur.Version
		b.history = cur.nextHistory()
		b.Disrupted = cur.disrupted
	}
	text, err := json.Marshal(b)
	if err != nil {
		return nil, fmt.Errorf("encode configuration %d: %w", c.Version, err)
	}
	return text, nil
}

// beginsEmpty reports whether the ledger may have given the tokens of the region's shares to others, because it does
// not know the configuration that c replaces. cur is nil for none.
func beginsEmpty(c quota.Config, cur *Adoption) bool {
	if cur == nil {
		return len(c.Accounted) > 0
	}
	return len(c.Accounted) > 0 && !slices.Contains(c.Accounted, cur.Version)
}

func decode(text []byte) (blob, error) {
	var b blob
	err := json.Unmarshal(text, &b)
	switch {
	case err != nil:
		return blob{}, fmt.Errorf("decode configuration record: %w: %w", ErrConfig, err)
	case b.Format != blobFormat:
		return blob{}, fmt.Errorf("decode configuration record: %w: format %d, this agent reads %d; upgrade it", ErrConfig, b.Format, blobFormat)
	case b.Version == 0:
		return blob{}, fmt.Errorf("decode configuration record: %w: no version", ErrConfig)
	case b.Grown.At < 0:
		return blob{}, fmt.Errorf("decode configuration record: %w: negative time", ErrConfig)
	}
	return b, nil
}

func (b blob) config() quota.Config {
	c := quota.Config{Version: b.Version, Budgets: b.Budgets, Cluster: b.Cluster}
	for _, s := range b.Sources {
		c.Sources = append(c.Sources, quota.Source(s))
	}
	for _, s := range b.Shares {
		c.Shares = append(c.Shares, quota.Share(s))
	}
	for _, l := range b.Limits {
		c.Limits = append(c.Limits, quota.KeyLimit(l))
	}
	for _, g := range b.Generations {
		c.Generations = append(c.Generations, quota.Generation(g))
	}
	return c
}
