package rules

import (
	"maps"
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules/strictyaml"
)

// Stored text keeps its meaning for ever (vet.go), so a default that a release changes cannot be the parser's. Instead,
// it is written into the text of new documents before they are stored. Those are:
//
//	algorithm: fixed_window   in a limit for a calendar period, unless an option implies a bucket
//	counts: final             in a meter
//	hash_value: true          in a descriptor that counts credentials (credentials.go)

// Defaults has the options with which Input.Parse applies these defaults. The zero value is right for a new cluster.
type Defaults struct {
	// Except lists the domains whose documents stay as they are.
	Except []string
	// HashAll treats every key but an IP address as a credential. It is for xDS, whose keys have generated names.
	HashAll bool
	// StoredInClear returns the keys under whose plain values the cluster has stored something. It may be slow, and is
	// called at most once. Nil stands for none.
	StoredInClear func() (ClearKeys, error)
	// AllowSecrets accepts a `value` that is the secret of a hashed key.
	AllowSecrets bool
	// KeepMeters leaves out `counts: final`. It is for the simulator, which also runs the meters of older clusters.
	KeepMeters bool
	// Unwritten leaves the defaults out of the returned text. It is for a client, whose leader will write them.
	Unwritten bool
}

// ParseNew is Parse for documents as their authors write them. It gives them the defaults of a new cluster, and also
// returns them as that cluster would store them.
func ParseNew(sources []quota.Source) (set *Set, stored []quota.Source, err error) {
	return Input{Defaults: &Defaults{}}.Parse(sources)
}

// WithDefaults returns stored documents with the defaults written into them, and their rules. No key changes its
// hashing, and nothing is vetted. set must be the result of Accepted for sources.
func WithDefaults(set *Set, sources []quota.Source) (*Set, []quota.Source, error) {
	reader := func() *builder {
		defaults := newDefaulter(&Defaults{}, set)
		defaults.isMigration = true
		return &builder{anywhere: true, defaults: defaults}
	}
	b := reader()
	next, err := b.read(sources)
	if err != nil {
		return nil, nil, err
	}
	stored, err := writeDefaults(sources, b.additions, next, reader)
	return next, stored, err
}

// defaulter is what a builder needs to apply the defaults. It outlives a reading, because the default of one descriptor
// can depend on a later one.
type defaulter struct {
	*Defaults
	inForce *Set
	// isMigration says that the documents are inForce itself, from a cluster version without these defaults.
	isMigration bool
	// noted is what the descriptors so far have set themselves. known is what an earlier reading has noted.
	noted, known map[explicitSetting]bool
	// usage is nil until a descriptor needs it. err is the error of StoredInClear.
	usage  *keyUsage
	stored ClearKeys
	err    error
}

// explicitSetting names either a key that has `hash_value: true` somewhere, or a counter that is a bucket somewhere.
type explicitSetting struct{ domain, hashedKey, bucketCounter string }

// newDefaulter returns nil for nil options.
func newDefaulter(options *Defaults, inForce *Set) *defaulter {
	if options == nil {
		return nil
	}
	return &defaulter{Defaults: options, inForce: inForce, noted: map[explicitSetting]bool{}}
}

func (d *defaulter) appliesTo(domain string) bool {
	return d != nil && !slices.Contains(d.Except, domain)
}

// finishReading reports whether the documents must be read again, with what this reading has noted.
func (d *defaulter) finishReading() (again bool) {
	if d == nil || len(d.noted) == len(d.known) {
		return false
	}
	d.known = maps.Clone(d.noted)
	return true
}

// defaultToWindow gives fixed windows to a limit of a day or more that names no algorithm. f is the limit's mapping,
// block its `quota` field, and q the contents of that. If its length is no calendar period, Vet accepts it only as it
// is in effect: see defaults_algorithm.go.
func (b *builder) defaultToWindow(rule *Rule, l *Limit, f, block field, q strictyaml.Fields) {
	if !b.defaults.appliesTo(rule.Domain) || l.Rate.Per < quota.MicrosOf(day) || l.windowed() {
		return
	}
	counter := explicitSetting{domain: rule.Domain}
	if name := q.Get("counter"); name.Exists() {
		counter.bucketCounter = name.Value.Value
	}
	// A limit with `hold` is counted on leases, and would lose its usage.
	if q.Get("algorithm").Exists() || l.impliesBucket(q) || l.OnDisconnect == OnDisconnectHold {
		if counter.bucketCounter != "" {
			b.defaults.noted[counter] = true
		}
		return
	}
	if b.defaults.known[counter] { // the limits of a counter must agree
		return
	}
	if !l.isCalendarPeriod() {
		b.set.unnamed = append(b.set.unnamed, unnamedAlgorithm{rule, len(rule.Limits), f.Value.Line})
		if b.defaults.keepsBucket(rule, l) {
			return
		}
	}
	l.Algorithm = FixedWindow
	settings := []Entry{{"algorithm", FixedWindow.String()}}
	if !q.Get("align").Exists() && !l.fitsCalendar() {
		l.Align = AlignEpoch
		settings = append(settings, Entry{"align", AlignEpoch.String()})
	}
	if block.Exists() {
		b.add(addition{to: block.Value, settings: settings})
	} else {
		b.add(addition{to: f.Value, under: "quota", settings: settings})
	}
}

// fitsCalendar reports whether `align: calendar` can have the limit's period.
func (l *Limit) fitsCalendar() bool {
	return !l.byDate() || l.isCalendarPeriod()
}

// defaultToFinalCosts makes a meter count final costs. block is its `quota` field.
func (b *builder) defaultToFinalCosts(rule *Rule, l *Limit, block field) {
	if b.defaults.appliesTo(rule.Domain) && !b.defaults.KeepMeters && !l.final {
		l.final = true
		b.add(addition{to: block.Value, settings: []Entry{{"counts", "final"}}})
	}
}
