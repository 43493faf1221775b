package tally

import "github.com/quorate/quorate/coordinator/quota"

// rest is what a region has not spent of a window, while its lease changes. It counts until the window has passed.
//
// A sliding window's rest follows the holding, because its slots leave a region without a surrender. A fixed window's
// follows credits and surrenders, because its lease also has room for tokens that are spent.
type rest struct {
	tokens   quota.Tokens
	until    quota.Micros
	held     quota.Tokens // the holding that it has last followed
	credited quota.Epoch  // the last assignment whose credit it has counted
}

// follow takes the present holding, and returns its credit if that is new.
func (r *rest) follow(h Holding) (credit quota.Tokens) {
	if h.Epoch != 0 && h.Epoch != r.credited { // each session counts its epochs anew
		r.credited = h.Epoch
		credit = h.Arriving
	}
	if h.IsSliding {
		r.add(h.Burst - r.held)
	} else {
		r.add(credit)
	}
	r.held = h.Burst
	return credit
}

func (r *rest) surrender(h Holding, tokens quota.Tokens) {
	if !h.IsSliding {
		r.add(-tokens)
	}
}

func (r *rest) add(tokens quota.Tokens) {
	r.tokens = min(max(r.tokens+tokens, -quota.MaxTokens), quota.MaxTokens)
}
