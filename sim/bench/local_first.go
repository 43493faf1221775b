package bench

import (
	"fmt"
	"regexp"
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/enforce"
	"github.com/quorate/quorate/sim"
	"github.com/quorate/quorate/sim/internal/plan"
)

// localFirst is the name of quorate with `enforcement: local_first`.
const localFirst = "local_first"

// leaseKeys matches the end of the block `quota` of a workload, which has what only a strict rate may have.
var leaseKeys = regexp.MustCompile(`standing_share: .*`)

// decisions is a system that has decided already. It has one answer for each request, in their order.
type decisions []bool

func (d *decisions) offer(request) bool {
	admitted := (*d)[0]
	*d = (*d)[1:]
	return admitted
}

// playLocalFirst lets the production packages decide the requests of a plan under a local-first rate. It also
// returns the part of them that waited for another region.
func playLocalFirst(p plan.Plan, seed uint64) (*decisions, float64, error) {
	const from = 1_800_000_000 * quota.Second // any Unix time
	player, err := sim.NewPlayer(asLocalFirst(p), from)
	if err != nil {
		return nil, 0, fmt.Errorf("%s: %w", localFirst, err)
	}
	var admitted decisions
	waited := 0
	each(p, seed, func(r request) {
		key := p.Keys[r.key]
		hits := uint64(max(r.cost/quota.Token, 0))
		req := enforce.Request{Domain: key.Domain, Descriptors: []enforce.Descriptor{{Entries: key.Entries, Hits: &hits}}}
		i := len(admitted)
		admitted = append(admitted, false)
		player.Request(from+r.at, r.region, req, func(d enforce.Decision) {
			admitted[i] = !d.Over
			if d.Waited {
				waited++
			}
		})
	})
	if err := player.Finish(); err != nil {
		return nil, 0, fmt.Errorf("%s: %w", localFirst, err)
	}
	return &admitted, float64(waited) / float64(max(len(admitted), 1)), nil
}

// asLocalFirst returns a plan for a Player, whose times count from the start of the load.
func asLocalFirst(p plan.Plan) plan.Plan {
	source := p.Rules[0]
	source.Text = leaseKeys.ReplaceAllString(source.Text, "enforcement: local_first}")
	p.Rules = []quota.Source{source}
	p.Events = slices.Clone(p.Events)
	for i := range p.Events {
		p.Events[i].At -= p.Start
	}
	p.Keys = nil
	p.Load = nil
	return p
}
