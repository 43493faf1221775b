package show

import (
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// Capacity is a rate and a burst. Scripts depend on the JSON names.
type Capacity struct {
	Rate     Tokens `json:"rate_tokens"`
	PeriodMS int64  `json:"rate_period_ms"`
	Burst    Tokens `json:"burst_tokens"`
}

func ToCapacity(c *quoratev1.Capacity) Capacity {
	return Capacity{
		Rate: Tokens(c.GetRate().GetMicrotokens()), PeriodMS: c.GetRate().GetPerUs() / 1000,
		Burst: Tokens(c.GetBurstMicrotokens()),
	}
}

// String returns "600/min burst 600" for a bucket, "600 per window of min" for a window, or "none"
// if there is no capacity.
func (c Capacity) String() string {
	switch {
	case c.Rate == 0 && c.Burst == 0:
		return "none"
	case c.Rate == 0:
		return c.Burst.String() + " per window of " + Period(c.PeriodMS)
	}
	return c.Rate.String() + "/" + Period(c.PeriodMS) + " burst " + c.Burst.String()
}

// Of formats c as a share of limit. A share of a token bucket can have a burst but no rate.
func (c Capacity) Of(limit Capacity) string {
	if c.Rate == 0 && c.Burst > 0 && limit.Rate > 0 {
		return "burst " + c.Burst.String()
	}
	return c.String()
}
