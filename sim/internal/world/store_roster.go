package world

import (
	"context"
	"slices"
)

// Roster implements the agent roster of package agentloop. It does not survive a new store incarnation.
func (p port) Roster(_ context.Context, remove []string, add string) ([]string, error) {
	if err := p.reach(); err != nil {
		return nil, err
	}
	r := p.a.region
	r.roster = slices.DeleteFunc(r.roster, func(entry string) bool {
		return entry == add || slices.Contains(remove, entry)
	})
	if add != "" {
		r.roster = append(r.roster, add)
	}
	return slices.Clone(r.roster), nil
}
