package main

import (
	"github.com/quorate/quorate/cmd/quoratectl/internal/show"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// Nearly every command prints amounts, so these names of package show go without its name.
type tokens = show.Tokens

var (
	period       = show.Period
	milliseconds = show.Milliseconds
	ago          = show.Ago
	perSecond    = show.PerSecond
	plural       = show.Plural
	notNull      = show.NotNull
)

// capacity is a rate and a burst. Scripts depend on the JSON names.
type capacity struct {
	Rate     tokens `json:"rate_tokens"`
	PeriodMS int64  `json:"rate_period_ms"`
	Burst    tokens `json:"burst_tokens"`
}

func toCapacity(c *quoratev1.Capacity) capacity {
	return capacity{
		Rate: tokens(c.GetRate().GetMicrotokens()), PeriodMS: c.GetRate().GetPerUs() / 1000,
		Burst: tokens(c.GetBurstMicrotokens()),
	}
}

// String returns "600/min burst 600" for a bucket, "600 per window of min" for a window, or "none"
// if there is no capacity.
func (c capacity) String() string {
	switch {
	case c.Rate == 0 && c.Burst == 0:
		return "none"
	case c.Rate == 0:
		return c.Burst.String() + " per window of " + period(c.PeriodMS)
	}
	return c.Rate.String() + "/" + period(c.PeriodMS) + " burst " + c.Burst.String()
}

// of returns c as text, where c is a part of limit. A part of a bucket can have a burst and no rate.
func (c capacity) of(limit capacity) string {
	if c.Rate == 0 && c.Burst > 0 && limit.Rate > 0 {
		return "burst " + c.Burst.String()
	}
	return c.String()
}
