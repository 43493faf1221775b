package lease

import (
	"slices"
	stdsync "sync" // sync is a type here

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

// parsed has the rules that were read last, the newest first. As soon as a region has adopted new rules, its store answers only
// agents that decide by them. So an agent parses them before, because thousands of rules take long.
var parsed struct {
	stdsync.Mutex
	last []documents
}

type documents struct {
	sources     []quota.Source
	generations []quota.Generation
	set         *rules.Set
}

// parse returns the documents of a configuration, with their generations. It does not read the same ones again.
func parse(c quota.Config) (*rules.Set, error) {
	parsed.Lock()
	defer parsed.Unlock()
	same := func(r documents) bool {
		return slices.Equal(r.sources, c.Sources) && slices.Equal(r.generations, c.Generations)
	}
	if i := slices.IndexFunc(parsed.last, same); i >= 0 {
		return parsed.last[i].set, nil
	}
	set, err := rules.AcceptedHere(c.Sources)
	if err == nil {
		set.Stamp(c.Generations)
		const kept = 3 // the present rules, those before, and the next ones
		parsed.last = slices.Insert(parsed.last, 0, documents{c.Sources, c.Generations, set})
		parsed.last = parsed.last[:min(len(parsed.last), kept)]
	}
	return set, err
}
