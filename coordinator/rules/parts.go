package rules

import (
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules/strictyaml"
)

// A domain has one document, and any number of parts: documents with `merge: true`. Their descriptors join in the order of
// the files, and none may appear twice at the top. Source: envoyproxy/ratelimit, config_impl.go, loadConfig with MERGE_DOMAIN_CONFIG.

// merges reports whether a document is a part.
func (b *builder) merges(doc field, fields strictyaml.Fields) bool {
	merge := b.since(quota.CustomerVersion, fields.Get("merge"))
	if !merge.Exists() && b.mergeDomains {
		b.imply(quota.CustomerVersion, doc, "merge", "true")
		return true
	}
	return merge.Bool()
}

// root returns the node for the descriptors of a document: own, or the root that its domain has already.
func (b *builder) root(own *node, domain field, part bool) *node {
	if !b.admit(own) || own.key == "" {
		return own
	}
	if !part {
		if first := b.whole[own.key]; first != nil {
			domain.Problem("the domain %s is already defined %s; put its descriptors into one document, or merge them: "+
				"set `merge: true` next to `domain`, or pass --merge-domains", quoted(own.key), b.place(first))
			return own
		}
		b.whole[own.key] = own
	}
	if b.set.domains[own.key] == nil {
		b.set.domains[own.key] = own
	}
	return b.set.domains[own.key]
}
