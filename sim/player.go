package sim

import (
	"errors"
	"fmt"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/enforce"
	"github.com/quorate/quorate/sim/internal/plan"
	"github.com/quorate/quorate/sim/internal/world"
)

// Player is a run that gets its requests from outside, for example from an access log. Its memory
// grows with the keys that the limits have to remember, and not with the time or the requests.
type Player struct{ player *world.Player }

// NewPlayer returns a cluster that is ready for requests from a Unix time on. It uses the regions,
// rules, faults and timing of the plan, and needs no keys and no load. The times of events count from then.
func NewPlayer(p plan.Plan, from quota.Micros) (*Player, error) {
	player, err := world.NewPlayer(p, from)
	if err != nil {
		return nil, err
	}
	return &Player{player}, nil
}

// Request sends a request to a region, by its number in the plan, at a Unix time. Times must not
// decrease. decided is called now or during a later call. It is not called for a request without a
// decision. The player keeps req until then.
func (p *Player) Request(at quota.Micros, region int, req enforce.Request, decided func(enforce.Decision)) {
	p.player.Request(at, region, req, decided)
}

// OnOffence has f called with each denial that counts towards a ban, and its Unix time. The player itself bans nobody.
func (p *Player) OnOffence(f func(at quota.Micros, o quota.Offender)) { p.player.OnOffence(f) }

// ErrBroken means that quorate broke a promise in a run.
var ErrBroken = errors.New("a promise was broken")

// Finish waits for the last decisions. It returns ErrBroken if a promise was broken.
func (p *Player) Finish() error {
	if v := p.player.Finish(); len(v) > 0 {
		return fmt.Errorf("%w: %s: %s", ErrBroken, v[0].Promise, v[0].What)
	}
	return nil
}
