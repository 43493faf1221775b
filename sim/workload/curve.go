package workload

import (
	"fmt"
	"math"
	"slices"
	"time"
)

// Point is a demand at a time. Between two points demand is a straight line;
// two points at the same time are a step.
type Point struct {
	At        time.Duration
	PerSecond float64
}

// Curve is demand over time. Before the first point and after the last it is constant, unless
// Period repeats the curve. The zero Curve is no demand.
type Curve struct {
	// Points are in the order of time, from 0 on.
	Points []Point
	// Period, if not zero, repeats the curve. It is not shorter than the last time.
	Period time.Duration
	// Requests, if not zero, is the exact number of requests. They arrive at random times, more of
	// them when demand is higher. Such a curve ends without demand and does not repeat.
	Requests int
}

// Validate returns an error if the curve makes no sense.
func (c Curve) Validate() error {
	for i, p := range c.Points {
		switch {
		case p.PerSecond < 0 || math.IsNaN(p.PerSecond) || math.IsInf(p.PerSecond, 0):
			return fmt.Errorf("demand of %g requests per second at %v is not a finite non-negative number", p.PerSecond, p.At)
		case p.At < 0:
			return fmt.Errorf("demand at %v: times start at 0", p.At)
		case i > 0 && p.At < c.Points[i-1].At:
			return fmt.Errorf("demand at %v follows %v: points must be in chronological order", p.At, c.Points[i-1].At)
		}
	}
	if n := len(c.Points); c.Period != 0 && n > 0 && c.Period < c.Points[n-1].At {
		return fmt.Errorf("period %v is shorter than the last time %v", c.Period, c.Points[n-1].At)
	}
	switch n := len(c.Points); {
	case c.Requests < 0:
		return fmt.Errorf("request count %d is negative", c.Requests)
	case c.Requests > 0 && (c.Period != 0 || n == 0 || c.Points[n-1].PerSecond != 0 || c.area() == 0):
		return fmt.Errorf("%d requests need a demand that begins and ends, and does not repeat", c.Requests)
	}
	return nil
}

// At returns the demand at t; at a step, the demand after it.
func (c Curve) At(t time.Duration) float64 {
	n := len(c.Points)
	if n == 0 {
		return 0
	}
	if c.Period > 0 {
		t %= c.Period
	}
	i, _ := slices.BinarySearchFunc(c.Points, t, func(p Point, t time.Duration) int {
		if p.At <= t {
			return -1
		}
		return 1
	})
	switch i {
	case 0:
		return c.Points[0].PerSecond
	case n:
		return c.Points[n-1].PerSecond
	}
	a, b := c.Points[i-1], c.Points[i]
	return a.PerSecond + (b.PerSecond-a.PerSecond)*float64(t-a.At)/float64(b.At-a.At)
}

// area returns the integral up to the last point.
func (c Curve) area() (sum float64) {
	for i := 1; i < len(c.Points); i++ {
		a, b := c.Points[i-1], c.Points[i]
		sum += (a.PerSecond + b.PerSecond) / 2 * (b.At - a.At).Seconds()
	}
	return sum
}

// Steady is a constant demand.
func Steady(perSecond float64) Curve { return Curve{Points: []Point{{0, perSecond}}} }

// Step is a demand that changes once, at the time at.
func Step(before, after float64, at time.Duration) Curve {
	return Curve{Points: []Point{{0, before}, {at, before}, {at, after}}}
}

// Flash is a base demand that jumps to peak at the time at, for length.
func Flash(base, peak float64, at, length time.Duration) Curve {
	return Curve{Points: []Point{{0, base}, {at, base}, {at, peak}, {at + length, peak}, {at + length, base}}}
}

// Burst is exactly that many requests, at random times between at and at+length.
func Burst(requests int, at, length time.Duration) Curve {
	c := Flash(0, float64(requests)/length.Seconds(), at, length)
	c.Requests = requests
	return c
}

// FollowTheSun returns one curve per region, with days of the length period. Demand changes between
// night and noon as a raised cosine, drawn with 24 lines. The noons of the regions are spread
// evenly over the day. The first is half of that distance after the start.
func FollowTheSun(regions int, night, noon float64, period time.Duration) []Curve {
	const lines = 24
	curves := make([]Curve, regions)
	for r := range curves {
		peak := (float64(r) + 0.5) / float64(regions)
		points := make([]Point, lines+1)
		for i := range points {
			phase := float64(i)/lines - peak
			sun := (1 + math.Cos(2*math.Pi*phase)) / 2
			points[i] = Point{
				At:        period * time.Duration(i) / lines,
				PerSecond: night + (noon-night)*sun,
			}
		}
		curves[r] = Curve{Points: points, Period: period}
	}
	return curves
}
