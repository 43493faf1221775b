package rules

import (
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"go.yaml.in/yaml/v3"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules/strictyaml"
)

// quota reads the block `quota`, which envoyproxy/ratelimit does not have. It returns the fields, but
// burst and max_debt only if they are numbers.
func (b *builder) quota(f field, l *Limit) strictyaml.Fields {
	q := f.Mapping(quotaKeys...)
	word := func(key string, words []string) int {
		i, _ := q.Get(key).Word(words, false)
		return i
	}
	l.Algorithm = algorithms[word("algorithm", algorithmNames)]
	l.Align = Align(word("align", alignNames))
	l.OnDisconnect = OnDisconnect(word("on_disconnect", onDisconnectNames))
	l.OnStoreFailure = OnStoreFailure(word("on_store_failure", onStoreFailureNames))
	l.OnColdStart = OnColdStart(word("on_cold_start", onColdStartNames))
	l.Shape, l.Settle = q.Get("shape").Bool(), q.Get("settle").Bool()
	l.AsksFirst = q.Get("settle").Exists() && !l.Settle
	l.ColdStartWait = coldStartWait(q.Get("cold_start_wait"))
	l.ColdStartWaitGiven = q.Get("cold_start_wait").Exists()
	l.Weights = weights(q.Get("weights"))
	b.zone(q.Get("time_zone"), l)
	l.Standing = millionths(q.Get("standing_share"))
	if !q.Get("standing_share").Exists() {
		l.Standing = DefaultStanding
	}
	for key, to := range map[string]*quota.Tokens{"burst": &l.Burst, "max_debt": &l.MaxDebt} {
		v, ok := q.Get(key).Whole(0, quota.MaxWhole)
		*to = quota.Whole(v)
		q = slices.DeleteFunc(q, func(f field) bool { return f.Key == key && !ok })
	}
	l.HitsPerRequest = hitsPerRequest(q.Get("hits_per_request"), l)
	switch algorithm := q.Get("algorithm"); {
	case !l.Shape || l.Algorithm == LeakyBucket:
	case !algorithm.Exists():
		q.Get("shape").Problem("`shape` requires `algorithm: leaky_bucket`; the default algorithm is token_bucket, " +
			"which lets a burst through at once")
	case slices.Contains(algorithmNames, algorithm.Value.Value): // a misspelt one is reported already
		q.Get("shape").Problem("`shape` requires `algorithm: leaky_bucket`; %s has no queue to delay requests in",
			quoted(l.Algorithm.String()))
	}
	return q
}

func hitsPerRequest(f field, l *Limit) int64 {
	n, ok := f.Whole(1, 1_000_000)
	switch {
	case !f.Exists() || !ok || n == 1:
		return 0
	case 1_000_000%n != 0 || strings.Trim(strconv.FormatUint(n, 10), "0") != "1":
		f.Problem("`hits_per_request` must be 10, 100, 1000, 10000, 100000 or 1000000, not %d", n)
	case l.Algorithm == SlidingWindow:
		f.Problem("`hits_per_request` does not work with `algorithm: sliding_window_log`, which counts whole requests")
	}
	return int64(n)
}

var fraction = regexp.MustCompile(`^(0|1|0?\.[0-9]+|[01]\.[0-9]*)$`)

// millionths reads a fraction from 0 to 1 exactly, in parts per million.
func millionths(f field) int64 {
	if !f.Exists() {
		return 0
	}
	n, tag := f.Value, f.Value.ShortTag()
	whole, decimals, _ := strings.Cut(n.Value, ".")
	decimals = strings.TrimRight(decimals, "0")
	number := (tag == "!!float" || tag == "!!int") && fraction.MatchString(n.Value)
	if number && len(decimals) > 6 {
		f.Problem("%s is %s; at most 6 decimal places are allowed", f, quoted(n.Value))
		return 0
	}
	if number {
		ppm, err := strconv.ParseInt(whole+decimals+strings.Repeat("0", 6-len(decimals)), 10, 64)
		if err == nil && ppm <= 1_000_000 {
			return ppm
		}
	}
	f.Want("a fraction from 0 to 1 like 0.1")
	return 0
}

func coldStartWait(f field) time.Duration {
	if !f.Exists() {
		return DefaultColdStartWait
	}
	d, err := time.ParseDuration(f.Value.Value)
	switch {
	case err != nil || f.Value.Kind != yaml.ScalarNode:
		f.Want("a duration with a unit, like 250ms")
	case d < 0 || d > MaxColdStartWait:
		f.Problem("%s must be from 0s to %v, not %s", f, MaxColdStartWait, quoted(f.Value.Value))
	}
	return d
}

// weights reads the weight of each region. It does not check that the regions exist, because
// regions can be added and removed without an edit of the rules.
func weights(f field) map[string]int64 {
	var weights map[string]int64
	for _, f := range f.Mapping() {
		switch {
		case f.KeyNode.ShortTag() != "!!str":
			f.KeyProblem("the key %s is not a string; put it in quotes", quoted(f.Key))
			continue
		case f.Key == "":
			f.KeyProblem("`weights` has an empty region name")
			continue
		}
		if v, ok := f.Whole(0, quota.MaxWeight); ok {
			if weights == nil {
				weights = map[string]int64{}
			}
			weights[f.Key] = int64(v)
		}
	}
	return weights
}

// metadata reads free-form data for replies. It must fit into JSON.
func metadata(f field) map[string]any {
	if !f.Exists() || f.IsNull() {
		return nil
	}
	return object(f, 1)
}

func object(f field, depth int) map[string]any {
	object := map[string]any{}
	for _, g := range f.Mapping() {
		object[g.Key] = value(g, depth+1)
	}
	return object
}

// value reads any YAML value as a JSON value.
func value(f field, depth int) any {
	if depth > MaxDepth {
		f.Problem("`metadata` is nested deeper than %d", MaxDepth)
		return nil
	}
	switch f.Value.Kind {
	case yaml.MappingNode:
		return object(f, depth)
	case yaml.SequenceNode:
		items := []any{}
		for _, item := range f.List() {
			items = append(items, value(item, depth+1))
		}
		return items
	case yaml.ScalarNode:
		return datum(f)
	}
	f.Problem("`metadata` cannot hold %s", strictyaml.Describe(f.Value))
	return nil
}

func datum(f field) any {
	n := f.Value
	var err error
	switch n.ShortTag() {
	case "!!str", "!!timestamp":
		return n.Value
	case "!!null":
		return nil
	case "!!bool":
		var v bool
		if err = n.Decode(&v); err == nil {
			return v
		}
	case "!!int":
		var v int64
		if err = n.Decode(&v); err == nil {
			return v
		}
	case "!!float":
		var v float64
		if err = n.Decode(&v); err == nil && !math.IsNaN(v) && !math.IsInf(v, 0) {
			return v
		}
	}
	f.Problem("%s cannot be written as JSON; put it in quotes to make it a string", strictyaml.Describe(n))
	return nil
}
