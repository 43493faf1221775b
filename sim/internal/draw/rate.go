package draw

import (
	"fmt"
	"math/rand/v2"

	"github.com/quorate/quorate/coordinator/quota"
)

const (
	tokenBucket   = "token_bucket"
	leakyBucket   = "leaky_bucket"
	slidingWindow = "sliding_window_log"
	fixedWindow   = "fixed_window"

	// byDefault leaves standing_share unset.
	byDefault = -1
	// rateKey is the descriptor key of the rate limit.
	rateKey = "client"
)

// Rate is the rate limit rule of every run. Empty strings and settings that the algorithm does not support are omitted.
type Rate struct {
	Key, Name        string
	Algorithm, Unit  string
	Multiplier       int
	Requests, Burst  int
	MaxDebt          int
	Standing         float64
	Weights          string
	OnStoreFailure   string
	OnDisconnect     string
	OnColdStart      string
	ColdStartWait    string
	Settle           string
	Enforcement      string
	Shape, HasSecond bool
	// SecondPerSecond, if set, is the size of a small second limit, in place of that of HasSecond.
	SecondPerSecond int
}

func (w *World) drawRate(r *rand.Rand) Rate {
	rate := Rate{Key: rateKey, Algorithm: tokenBucket, Standing: OneOf(r, 0, 0.3, 0.3, 0.9, 0.9)}
	switch {
	case w.Has(SlidingWindows):
		rate.Algorithm = slidingWindow
	case w.Has(FixedWindows):
		rate.Algorithm = fixedWindow
		rate.Standing = OneOf(r, 0, 0.1, 0.3)
	}
	rate.drawNumbers(r)
	switch {
	case w.Has(Long):
		rate.scaleForLongRun(r)
	case w.isBusy():
		rate.Requests = OneOf(r, 60, 200, 600)
		rate.Burst = rate.Requests
	}
	return rate
}

// isBusy reports whether the run should exercise prefetching, with spikes that hit a full bucket many times per 100 ms.
func (w *World) isBusy() bool {
	return w.Has(Prefetching) && !w.Has(SlidingWindows) && !w.Has(FixedWindows) && !w.Has(Long)
}

// drawNumbers draws a small limit. A sliding window is as short as a storm, or longer than a session.
func (rate *Rate) drawNumbers(r *rand.Rand) {
	rate.Unit = "second"
	rate.Multiplier = 1
	rate.Burst = 40
	switch rate.Algorithm {
	case slidingWindow:
		rate.Multiplier = OneOf(r, 1, 4, 15)
		rate.Requests = OneOf(r, 40, 40, 200) // from 64 slots in use, the log rounds times up
	case fixedWindow:
		rate.Unit = "minute"
		rate.Requests = OneOf(r, 5, 20, 60)
	default:
		rate.Requests = OneOf(r, 1, 4, 20)
	}
}

func (rate Rate) isBucket() bool {
	return rate.Algorithm == tokenBucket || rate.Algorithm == leakyBucket
}

func (rate Rate) period() quota.Micros {
	unit := map[string]quota.Micros{"second": quota.Second, "minute": minute, "hour": hour, "day": 24 * hour}[rate.Unit]
	return unit * quota.Micros(rate.Multiplier)
}

// perSecond returns the sustained rate.
func (rate Rate) perSecond() float64 {
	return float64(rate.Requests) * float64(quota.Second) / float64(rate.period())
}

func (rate Rate) descriptors() []string {
	limit := mapping{}
	limit.set("name", rate.Name)
	limit.set("unit", rate.Unit)
	if rate.Multiplier > 1 {
		limit.set("unit_multiplier", rate.Multiplier)
	}
	limit.set("requests_per_unit", rate.Requests)
	limit.set("quota", rate.enforceable().quota())
	switch {
	case rate.SecondPerSecond > 0:
		second := fmt.Sprintf("{name: second, unit: second, requests_per_unit: %d}", rate.SecondPerSecond)
		return []string{fmt.Sprintf("{key: %s, rate_limits: [%v, %s]}", rate.Key, limit, second)}
	case rate.HasSecond:
		const second = "{name: second, unit: minute, requests_per_unit: 300, quota: {burst: 60}}"
		return []string{fmt.Sprintf("{key: %s, rate_limits: [%v, %s]}", rate.Key, limit, second)}
	case rate.Name != "":
		return []string{fmt.Sprintf("{key: %s, rate_limits: [%v]}", rate.Key, limit)}
	}
	return []string{fmt.Sprintf("{key: %s, rate_limit: %v}", rate.Key, limit)}
}

func (rate Rate) quota() (m mapping) {
	m.set("algorithm", rate.Algorithm)
	m.set("enforcement", rate.Enforcement)
	m.set("on_store_failure", rate.OnStoreFailure)
	if rate.Standing != byDefault {
		m.set("standing_share", rate.Standing)
	}
	m.set("weights", rate.Weights)
	m.set("cold_start_wait", rate.ColdStartWait)
	if rate.Algorithm != fixedWindow || rate.OnDisconnect != "hold" {
		m.set("on_disconnect", rate.OnDisconnect)
	}
	if !rate.isBucket() {
		return m
	}
	m.set("burst", rate.Burst)
	if rate.Shape && rate.Algorithm == leakyBucket {
		m.set("shape", true)
		return m
	}
	m.set("on_cold_start", rate.OnColdStart)
	if rate.MaxDebt > 0 {
		m.set("max_debt", rate.MaxDebt)
		m.set("settle", rate.Settle)
	}
	return m
}
