package regional

import (
	"context"

	"github.com/quorate/quorate/regional/enforce"
	"github.com/quorate/quorate/regional/internal/access"
)

func (a *Agent) newAccessPolicy() *access.Policy {
	return access.New(access.Config{
		Tokens: a.clientTokens, TrustQuery: a.cfg.TrustQuery,
		HasTLS:      a.cfg.ServerTLS != nil || a.cfg.HTTPTLS != nil,
		TrustDomain: access.TrustDomain(a.cfg.CoordinatorTLS), Revoked: a.cfg.Revoked,
		Sample: new(sampler).sample, Logger: a.log, Registerer: a.registry,
	})
}

func (a *Agent) clientTokens() string {
	if a.cfg.RereadClientToken != nil {
		return a.cfg.RereadClientToken()
	}
	return a.cfg.ClientToken
}

// authorize returns an error if the client in ctx may not make a request.
func (a *Agent) authorize(ctx context.Context, req *enforce.Request) error {
	return a.access.Authorize(ctx, req.Domain, givesBack(req))
}

// decideFor is decideInto for requests that come over the network. Whoever can give tokens back can
// undo every limit, so these requests need a proof.
func (a *Agent) decideFor(ctx context.Context, req enforce.Request, d *enforce.Decision) error {
	if err := a.authorize(ctx, &req); err != nil {
		*d = enforce.Decision{}
		return err
	}
	return a.decideInto(ctx, req, d)
}

func givesBack(req *enforce.Request) bool {
	if req.Settle {
		return true
	}
	for i := range req.Descriptors {
		if req.Descriptors[i].Refund {
			return true
		}
	}
	return false
}
