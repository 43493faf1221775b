package rules

import "strings"

var descriptorKeys = []string{
	"key", "value", "range", "rate_limit", "rate_limits", "shadow_mode", "quota_mode", "detailed_metric",
	"value_to_metric", "denial_log_values", "share_threshold", "hash_value", "allow_override", "dialect", "metadata", "descriptors",
	"ignore_case",
}

// descriptors reads a list of descriptors into the children of parent.
func (b *builder) descriptors(f field, domain string, parent *node, depth int) {
	if depth > MaxDepth {
		f.KeyProblem("descriptors are nested deeper than %d", MaxDepth)
		return
	}
	for _, item := range f.List() {
		if b.tooLarge {
			return
		}
		b.descriptor(item, domain, parent, depth)
	}
}

func (b *builder) descriptor(item field, domain string, parent *node, depth int) {
	fields := item.Mapping(descriptorKeys...)
	at, share, hash, override := fields.Get("key"), fields.Get("share_threshold"), fields.Get("hash_value"), fields.Get("allow_override")
	n := &node{
		file: b.file, line: item.Value.Line, parent: parent,
		valued: fields.Get("value_to_metric").Bool(), share: share.Bool(), hash: hash.Bool(), hashWritten: hash.Exists(),
	}
	rule := &Rule{
		Domain: domain, File: n.file, Line: n.line, node: n,
		Shadow: fields.Get("shadow_mode").Bool(), QuotaMode: fields.Get("quota_mode").Bool(),
		DetailedMetric: fields.Get("detailed_metric").Bool(), ValueToMetric: n.valued,
		DenialLogValues: fields.Get("denial_log_values").Bool(), ShareThreshold: n.share,
		NoOverride: b.noOverride, Metadata: metadata(fields.Get("metadata")), dialect: b.dialect(fields, b.documentDialect),
		enforcement: b.documentEnforcement.Enforcement, costs: b.documentCosts,
		overrideReplacesAll: b.documentReplacesAll, isUngrouped: b.documentUngrouped,
	}
	n.shadow = rule.Shadow
	n.quotaMode = rule.QuotaMode
	if override.Exists() {
		rule.NoOverride = !override.Bool()
	}
	var sound bool
	var named bool
	n.key, named = at.Text()
	n.value, sound = fields.Get("value").Text()
	if f := fields.Get("range"); f.Exists() {
		sound = b.addressRange(n, f, fields.Get("value"))
	}
	n.emptyValue = sound && n.value == "" && fields.Get("value").Exists()
	b.ignoreCase(n, domain, fields.Get("ignore_case"), fields.Get("value"))
	b.chooseHashing(n, domain, item)
	b.digestValue(n, fields.Get("value"))
	rule.HashValue = n.hash
	limit, limits := fields.Get("rate_limit"), fields.Get("rate_limits")
	if limit.IsNull() {
		limit = field{} // Envoy Gateway writes it for a descriptor without a limit
	}
	switch {
	case !at.Exists() && item.IsMapping():
		item.Problem("`key` is missing; a descriptor needs the key of a request entry")
	case at.Exists() && named && n.key == "":
		at.Problem("`key` is empty; a descriptor needs the key of a request entry")
	}
	if n.share && !fields.Get("range").Exists() && !strings.Contains(n.value, "*") {
		share.KeyProblem("`share_threshold` needs a `value` with a `*`: it makes all values of a pattern share one limit")
	}
	if n.share && n.hash {
		hash.KeyProblem("`hash_value` and `share_threshold` are mutually exclusive; " +
			"with `share_threshold` the pattern is counted, and no value is kept")
	}
	if override.Exists() && !limit.Exists() && !limits.Exists() {
		override.KeyProblem("`allow_override` requires a limit in the same descriptor; " +
			"set it next to `domain` for requests that match no rule")
	}
	if dialect := fields.Get("dialect"); dialect.Exists() && !limit.Exists() && !limits.Exists() {
		dialect.KeyProblem("`dialect` requires a limit in the same descriptor; " +
			"set it next to `domain` to apply it to the whole document")
	}
	if sound && n.key != "" && (n.value != "" || !misspelt(item, "value")) {
		if first := parent.exact[Entry{n.key, n.value}]; first != nil {
			at.Problem("the descriptor %s appears twice at this level; it is already %s%s", quoted(n.label()), b.place(first),
				emptyValueHint(n.emptyValue || first.emptyValue))
		} else {
			parent.add(n)
		}
	}
	if limit.Exists() || limits.Exists() {
		b.limits(rule, limit, limits)
	}
	if nested := fields.Get("descriptors"); b.admit(n) && nested.Exists() {
		b.descriptors(nested, domain, n, depth+1)
	}
	n.asEnvoyproxy = n.hasOnlyEnvoyproxy(rule.dialect)
}

// emptyValueHint explains why a descriptor with an empty value is a duplicate of one without a value.
func emptyValueHint(hasEmptyValue bool) string {
	if !hasEmptyValue {
		return ""
	}
	return ". An empty `value` matches every value, like no `value`"
}

// limits reads the limits of a descriptor, and adds a rule to the set, before the rules of nested
// descriptors.
func (b *builder) limits(rule *Rule, single, several field) {
	switch {
	case single.Exists() && several.Exists():
		several.KeyProblem("`rate_limit` and `rate_limits` are mutually exclusive; put all limits into `rate_limits`")
		return
	case single.Exists():
		b.singleLimit(rule, single)
	default:
		b.listedLimits(rule, several)
	}
	n := rule.node
	rule.ID = n.id(rule.Domain)
	for i, step := range n.path() {
		if step.hash || step.caseless || step.pieces != nil {
			if rule.encodings == nil {
				rule.encodings = make([]encoding, len(n.path()))
			}
			rule.encodings[i] = step.encoding()
		}
	}
	rule.metric = rule.metricLevels()
	n.rule = rule
	b.set.rules = append(b.set.rules, rule)
}

// encoding returns how keys have the values of entries that match the descriptor.
func (n *node) encoding() encoding {
	c := encoding{share: n.share, hash: n.hash, caseless: n.caseless, digest: n.digest}
	if n.pieces != nil {
		c.pattern = n.value
	}
	return c
}
