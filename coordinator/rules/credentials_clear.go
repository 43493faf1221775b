package rules

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules/strictyaml"
)

// A cluster can count a credential in plain text, from before hashing was the default. A new rule for that key is
// hashed, unless it shares counters or accounts with what is in plain text. Then either choice could surprise its
// author, so the rule is refused until it says `hash_value`. Rules from xDS cannot say that, and stay in plain text.
//
// What a rule shares is known only once all documents are read. So the first reading leaves such descriptors in plain
// text, and notes those that the next one can hash.

// ClearKeys is a set of descriptor keys whose values are stored in plain text.
type ClearKeys map[clearKey]bool

// clearKey is a descriptor key with the place in which it is stored.
type clearKey struct {
	domain, key string
	// place is a keyPath, a counterPlace, anyPlace or overridePlace.
	place string
}

const (
	// anyPlace is in a ClearKeys beside every other place of its key.
	anyPlace = ""
	// overridePlace has the accounts of overrides. They need no rule, and are hashed if any rule hashes their key.
	overridePlace = "override"
)

func counterPlace(name string) string { return "counter " + name }

// keyPath identifies the descriptors that can take over each other's counters: those with the same sequence of keys.
func keyPath(keys []string) string {
	var path []byte
	for _, key := range keys {
		path = strconv.AppendQuote(path, key)
	}
	return string(path)
}

func (n *node) keyPath() string {
	var keys []string
	for _, step := range n.path() {
		keys = append(keys, step.key)
	}
	return keyPath(keys)
}

func (c ClearKeys) add(domain, key, place string) {
	c[clearKey{domain, key, place}] = true
	c[clearKey{domain, key, anyPlace}] = true
}

// Add adds the descriptor keys whose values can be read in the key of an account or a custom limit.
func (c ClearKeys) Add(k quota.Key) {
	id, err := DecodeBudgetKey(k)
	if err != nil {
		return
	}
	var keys []string
	for _, p := range id.Parts {
		keys = append(keys, p.Key)
		if p.Digest != "" || p.Pattern || p.Value == "" || p.Value == p.Key || isFlag(p.Value) {
			continue
		}
		switch {
		case isCounterKey(k):
			c.add(id.Domain, p.Key, counterPlace(id.Limit))
		case !id.Override.IsZero():
			c.add(id.Domain, p.Key, overridePlace)
		default:
			c.add(id.Domain, p.Key, keyPath(keys))
		}
	}
}

func isCounterKey(k quota.Key) bool { return strings.Contains(string(k), counterMarker) }

// places returns where the descriptor's values are counted: under its keys, and in the counters at and below it.
func (n *node) places() []string {
	places := []string{n.keyPath()}
	if !n.identifiesCustomer() {
		return places
	}
	n.eachLimit(func(l *Limit) {
		if l.Counter != "" {
			places = append(places, counterPlace(l.Counter))
		}
	})
	return places
}

// eachLimit visits the limits of the rules at and below n.
func (n *node) eachLimit(visit func(*Limit)) {
	n.walk(func(below *node) {
		for i := 0; below.rule != nil && i < len(below.rule.Limits); i++ {
			visit(&below.rule.Limits[i])
		}
	})
}

// isClear reports whether keys have the descriptor's values in plain text, and these could be secrets.
func (n *node) isClear() bool { return !n.hash && n.keepsValues() && !isFlag(n.value) }

func (c ClearKeys) addDescriptor(domain string, n *node) {
	for _, place := range n.places() {
		c.add(domain, n.key, place)
	}
}

// keyUsage says how a rule set counts its keys.
type keyUsage struct {
	clear ClearKeys
	// hashed has the keyPath of each hashed descriptor.
	hashed map[clearKey]bool
}

func (s *Set) keyUsage() *keyUsage {
	u := &keyUsage{clear: ClearKeys{}, hashed: map[clearKey]bool{}}
	for _, domain := range s.Domains() {
		s.domains[domain].walk(func(n *node) {
			switch {
			case n.hash:
				u.hashed[clearKey{domain, n.key, n.keyPath()}] = true
			case n.isClear():
				u.clear.addDescriptor(domain, n)
			}
		})
	}
	return u
}

// staysClear reports whether this reading leaves a credential's descriptor in plain text. The most similar descriptor
// in effect decides, so that a domain can have a key both ways.
func (d *defaulter) staysClear(domain string, n *node) bool {
	if same := d.inForce.counterpart(domain, n); same != nil && same.keepsValues() {
		return !same.hash
	}
	if d.usage == nil {
		d.usage = d.inForce.keyUsage()
	}
	sameKeys := clearKey{domain, n.key, n.keyPath()}
	switch {
	case d.usage.clear[sameKeys]:
		return true
	case d.usage.hashed[sameKeys]:
		return false
	case isFlag(n.value):
		return true
	}
	return !d.known[independent(domain, n)] && d.isClear(clearKey{domain, n.key, anyPlace})
}

// isClear reports whether the rules in effect, or what the cluster has stored, have a key in plain text.
func (d *defaulter) isClear(k clearKey) bool {
	if d.usage.clear[k] {
		return true
	}
	if d.StoredInClear != nil && d.stored == nil && d.err == nil {
		d.stored, d.err = d.StoredInClear()
	}
	return d.stored[k]
}

// independent is the note that the descriptors with the keys of n share nothing with those in plain text. Its control
// character tells it from the note of a key.
func independent(domain string, n *node) explicitSetting {
	return explicitSetting{domain: domain, hashedKey: "\x00" + n.keyPath()}
}

// hashIndependentRules notes the new descriptors that this reading has left in plain text without need.
func (b *builder) hashIndependentRules() {
	d := b.defaults
	if d == nil || d.usage == nil { // no credential has a new descriptor
		return
	}
	for domain, root := range b.set.domains {
		undecided, decided := d.clearDescriptors(domain, root)
		isTaken := func(key, place string) bool {
			k := clearKey{domain, key, place}
			return decided[k] || d.isClear(k)
		}
		for note, nodes := range undecided {
			if !slices.ContainsFunc(nodes, func(n *node) bool { return n.sharesAccounts(isTaken) }) {
				d.noted[note] = true
			}
		}
	}
}

// clearDescriptors returns the descriptors of a domain that this reading has left in plain text: the new credentials by
// their note, and the places of all others.
func (d *defaulter) clearDescriptors(domain string, root *node) (map[explicitSetting][]*node, ClearKeys) {
	undecided, decided := map[explicitSetting][]*node{}, ClearKeys{}
	root.walk(func(n *node) {
		switch {
		case !n.isClear():
		case d.isCredential(domain, n) && d.inForce.counterpart(domain, n) == nil:
			note := independent(domain, n)
			undecided[note] = append(undecided[note], n)
		default:
			decided.addDescriptor(domain, n)
		}
	})
	return undecided, decided
}

// sharesAccounts reports whether hashing a new descriptor could split or move a counter or an account. isTaken says
// where a key is in plain text.
func (n *node) sharesAccounts(isTaken func(key, place string) bool) bool {
	places := append(n.places(), overridePlace)
	n.eachLimit(func(l *Limit) {
		if l.renamed {
			places = append(places, counterPlace(l.was))
		}
	})
	return slices.ContainsFunc(places, func(place string) bool { return isTaken(n.key, place) })
}

// refuseClearRules refuses the new rules that would store a credential in plain text without saying so. old may be nil.
func refuseClearRules(old, new *Set) error {
	var problems Problems
	isRefused := map[*node]bool{}
	for _, r := range new.Rules() {
		if same := old.counterpart(r.Domain, r.node); same != nil && same.rule != nil {
			continue
		}
		for _, n := range r.node.path() {
			if isRefused[n] || !n.isClearCredential(new.domains[r.Domain]) || len(problems) == strictyaml.MaxProblems {
				continue
			}
			isRefused[n] = true
			message := fmt.Sprintf("a new rule would hash %s, but it shares counters or accounts that have this key in "+
				"plain text. Set `hash_value: false` here to keep them, or `hash_value: true` in all descriptors of %[1]s, "+
				"which restarts their counters and strands their customer records", quoted(n.key))
			problems = append(problems, Problem{File: n.file, Line: n.line, Message: message})
		}
	}
	if len(problems) > 0 {
		return problems.Sorted()
	}
	return nil
}
