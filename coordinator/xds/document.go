package xds

import (
	"errors"
	"fmt"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"

	configv3 "github.com/envoyproxy/go-control-plane/ratelimit/config/ratelimit/v3"
	"go.yaml.in/yaml/v3"
	"google.golang.org/protobuf/types/known/anypb"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

const typeURL = "type.googleapis.com/ratelimit.config.ratelimit.v3.RateLimitConfig"

// document is a rule document. Its keys are those of package rules.
type document struct {
	Domain      string         `yaml:"domain"`
	Descriptors []descriptor   `yaml:"descriptors,omitempty"`
	Other       map[string]any `yaml:",inline"`
}

type descriptor struct {
	Key         string         `yaml:"key"`
	Value       string         `yaml:"value,omitempty"`
	Descriptors []descriptor   `yaml:"descriptors,omitempty"`
	Other       map[string]any `yaml:",inline"` // the limit and the settings
}

func (d descriptor) String() string {
	if d.Value == "" || d.Value == d.Key { // Envoy Gateway repeats most keys as values
		return d.Key
	}
	return d.Key + "=" + d.Value
}

// convert returns the descriptors of a message.
func convert(messages []*configv3.RateLimitDescriptor, p policy) (all []descriptor) {
	for _, m := range messages {
		d := descriptor{Key: m.GetKey(), Value: m.GetValue(), Descriptors: convert(m.GetDescriptors(), p), Other: map[string]any{}}
		for key, on := range map[string]bool{"shadow_mode": m.GetShadowMode(), "quota_mode": m.GetQuotaMode(), "detailed_metric": m.GetDetailedMetric()} {
			if on {
				d.Other[key] = true
			}
		}
		if p.setsHashValue(m) {
			d.Other["hash_value"] = p.hashValue == "true"
		}
		if meta := m.GetMetadata(); meta != nil {
			d.Other["metadata"] = meta.AsMap()
		}
		if m.GetRateLimit() != nil {
			d.Other["rate_limit"] = convertLimit(m.GetRateLimit(), p)
		}
		all = append(all, d)
	}
	return all
}

func convertLimit(m *configv3.RateLimitPolicy, p policy) map[string]any {
	limit := map[string]any{"unlimited": true}
	if !m.GetUnlimited() {
		limit = map[string]any{"unit": strings.ToLower(m.GetUnit().String()), "requests_per_unit": m.GetRequestsPerUnit()}
		if keys := p.of(m.GetUnit()); len(keys) > 0 {
			limit["quota"] = keys
		}
	}
	if m.GetName() != "" {
		limit["name"] = m.GetName()
	}
	var replaces []map[string]string
	for _, r := range m.GetReplaces() {
		replaces = append(replaces, map[string]string{"name": r.GetName()})
	}
	if replaces != nil {
		limit["replaces"] = replaces
	}
	return limit
}

// read returns the documents of a response. Its error names every mistake, the resource and the descriptor.
func read(resources []*anypb.Any, with policy) ([]document, error) {
	set := []document{} // not nil: a server may have no rules
	var sources []quota.Source
	for _, r := range resources {
		var m configv3.RateLimitConfig
		if err := r.UnmarshalTo(&m); err != nil {
			return nil, fmt.Errorf("a resource is not a RateLimitConfig: %w", err)
		}
		doc := document{Domain: m.GetDomain(), Descriptors: convert(m.GetDescriptors(), with)}
		if with.isUngrouped {
			doc.Other = map[string]any{"quota_groups": false}
		}
		set = append(set, doc)
		text, err := yaml.Marshal(doc)
		if err != nil {
			return nil, fmt.Errorf("resource %s: %w", m.GetName(), err)
		}
		sources = append(sources, quota.Source{Name: m.GetName(), Text: string(text)})
	}
	_, _, err := rules.Input{AllowIneffective: true}.Parse(sources)
	var problems rules.Problems
	if !errors.As(err, &problems) {
		return set, err
	}
	var texts []string
	for _, p := range problems {
		i := slices.IndexFunc(sources, func(s quota.Source) bool { return s.Name == p.File })
		texts = append(texts, fmt.Sprintf("resource %s%s: %s", p.File, set[i].place(p.Key), p.Message))
	}
	return nil, errors.New(strings.Join(texts, "\n"))
}

var index = regexp.MustCompile(`descriptors\[(\d+)\]`)

// place names the descriptors on the way to a key like "descriptors[0].descriptors[2].rate_limit".
func (d document) place(key string) string {
	var names []string
	level := d.Descriptors
	for _, m := range index.FindAllStringSubmatch(key, -1) {
		i, err := strconv.Atoi(m[1])
		if err != nil || i >= len(level) {
			break
		}
		names = append(names, level[i].String())
		level = level[i].Descriptors
	}
	if names == nil {
		return ""
	}
	return ", descriptor " + strings.Join(names, " | ")
}

// parse reads documents that are in force. It keeps keys that only package rules knows.
func parse(sources []quota.Source) (set []document) {
	for _, s := range sources {
		for dec := yaml.NewDecoder(strings.NewReader(s.Text)); ; {
			var d document
			if dec.Decode(&d) != nil { // the end: the ledger has valid documents only
				break
			}
			set = append(set, d)
		}
	}
	return set
}

// merger merges documents. The earlier ones count.
type merger struct {
	set       []document
	conflicts []string // descriptors with different limits
}

func (m *merger) add(set []document) {
	for _, d := range set {
		i := slices.IndexFunc(m.set, func(mine document) bool { return mine.Domain == d.Domain })
		if i < 0 {
			m.set = append(m.set, d)
			continue
		}
		m.set[i].Descriptors = m.merge(m.set[i].Descriptors, d.Descriptors, d.Domain+"/")
	}
}

// merge returns the earlier descriptors, with those that only the later ones have.
func (m *merger) merge(earlier, later []descriptor, path string) []descriptor {
	all := slices.Clone(earlier)
	at := map[[2]string]int{}
	for i, d := range all {
		at[[2]string{d.Key, d.Value}] = i
	}
	for _, d := range later {
		i, both := at[[2]string{d.Key, d.Value}]
		if !both {
			all = append(all, d)
			continue
		}
		if !reflect.DeepEqual(all[i].Other, d.Other) {
			m.conflicts = append(m.conflicts, path+d.String())
		}
		all[i].Descriptors = m.merge(all[i].Descriptors, d.Descriptors, path+d.String()+"|")
	}
	return all
}

// sources returns the documents as text, named by their domains.
func (m *merger) sources() ([]quota.Source, error) {
	all := []quota.Source{}
	for _, d := range m.set {
		text, err := yaml.Marshal(d)
		if err != nil {
			return nil, fmt.Errorf("domain %s: %w", d.Domain, err)
		}
		all = append(all, quota.Source{Name: d.Domain, Text: string(text)})
	}
	slices.SortFunc(all, func(a, b quota.Source) int { return strings.Compare(a.Name, b.Name) })
	return all, nil
}
