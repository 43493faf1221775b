package draw

import "math/rand/v2"

// Edits changes region weights, and cycles through four alternative rule documents. These differ in their standing
// shares, and in whatever the features below change.
var Edits = add(Feature{
	Name: "edits of rules and weights",
	When: func(w *World) bool { return w.Faults.Edits > 0 },
	Edit: func(d *Document, r *rand.Rand) { d.Rate.Standing = float64(r.IntN(10)) / 10 },
})

// Edits of the rate limit.
var (
	_ = add(Feature{
		Name: "lowered rates", OneIn: 2, Needs: all(Edits),
		Edit: func(d *Document, r *rand.Rand) {
			parts := OneOf(r, 1, 2, 10)
			d.Rate.Requests = max(1, d.Rate.Requests/parts)
			d.Rate.Burst = max(1, d.Rate.Burst/parts)
		},
	})
	_ = add(Feature{
		Name: "raised rates", OneIn: 3, Needs: all(Edits),
		Edit: func(d *Document, r *rand.Rand) {
			times := OneOf(r, 1, 2, 10)
			d.Rate.Requests *= times
			d.Rate.Burst *= times
		},
	})
	// RemovedRates misspells the key in some edits, which removes the rule until a later edit restores it.
	RemovedRates = add(Feature{
		Name: "rates that are removed and come back", OneIn: 3, Needs: all(Edits),
		Edit: func(d *Document, r *rand.Rand) { d.Rate.Key = OneOf(r, rateKey, rateKey, "cleint") },
	})
	_ = add(Feature{
		Name: "renamed rates", OneIn: 8, Needs: all(Edits),
		Edit: func(d *Document, r *rand.Rand) { d.Rate.Name = OneOf(r, d.Rate.Name, "other") },
	})
	ChangedUnits = add(Feature{
		Name: "changes of unit", OneIn: 5, Needs: all(Edits),
		Edit: func(d *Document, r *rand.Rand) {
			if d.Rate.Algorithm == fixedWindow {
				d.Rate.Multiplier = OneOf(r, 1, 2, 3)
			} else {
				d.Rate.Unit = OneOf(r, d.Rate.Unit, "second", "minute")
			}
		},
	})
	ChangedAlgorithms = add(Feature{
		Name: "changes of algorithm", OneIn: 5, Needs: all(Edits),
		Edit: func(d *Document, r *rand.Rand) {
			algorithm := OneOf(r, d.Rate.Algorithm, tokenBucket, slidingWindow, fixedWindow)
			if algorithm != d.Rate.Algorithm {
				d.Rate.Algorithm = algorithm
				d.Rate.drawNumbers(r)
			}
		},
	})
)
