package budget

import "github.com/quorate/quorate/coordinator/quota"

// lookUp answers Request.Lookups: it returns hints, grouped by shard, to an agent that cannot read them from Redis and
// must decide local-first budgets in memory. It returns nothing while an edit of the rules is still being applied,
// because a renamed key whose account has not moved yet would read as unused.
//
// Each answer has a Mark, although it has only the hints that were asked for. This mark never reaches the store. The
// agent applies it to these hints alone (Clerk.cacheHints), where it says that the leader knows the budget as
// local-first, so that an empty hint really means no usage. Last lets the agent drop an answer that a round has
// overtaken.
func (p *Planner) lookUp(b *Books, r *region, lookups []quota.Key) (all []Answer) {
	if len(lookups) == 0 || b.Behind() != 0 {
		return nil
	}
	var byShard [Shards][]quota.Key
	for _, k := range lookups {
		byShard[ShardOf(k)] = append(byShard[ShardOf(k)], k)
	}
	for shard, of := range byShard {
		if len(of) > 0 {
			mark := Mark{Classes: p.local.of(b.cfg.Rules, shard)}
			all = append(all, Answer{Shard: shard, Last: r.lines[shard].last, Hints: hintsOf(b, r, of), Mark: mark})
		}
	}
	return all
}
