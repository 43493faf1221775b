package rules

import (
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules/strictyaml"
)

// A domain has one main document and any number of parts, which are documents with `merge: true`. Their descriptors are
// merged in file order, and top-level descriptors must be unique. Source: envoyproxy/ratelimit, config_impl.go,
// loadConfig with MERGE_DOMAIN_CONFIG.

// merges reports whether a document is a part.
func (b *builder) merges(doc field, fields strictyaml.Fields) bool {
	merge := b.since(quota.CustomerVersion, fields.Get("merge"))
	if !merge.Exists() && b.mergeDomains {
		b.imply(quota.CustomerVersion, doc, "merge", "true")
		return true
	}
	return merge.Bool()
}

// root returns the parent node for a document's descriptors: the domain's existing root, or else docRoot.
func (b *builder) root(docRoot *node, domain field, isPart bool) *node {
	if !b.admit(docRoot) || docRoot.key == "" {
		return docRoot
	}
	if !isPart {
		if first := b.whole[docRoot.key]; first != nil {
			domain.Problem("the domain %s is already defined %s; put its descriptors into one document, or merge them: "+
				"set `merge: true` next to `domain`, or pass --merge-domains", quoted(docRoot.key), b.place(first))
			return docRoot
		}
		b.whole[docRoot.key] = docRoot
	}
	if b.set.domains[docRoot.key] == nil {
		b.set.domains[docRoot.key] = docRoot
	}
	root := b.set.domains[docRoot.key]
	root.hasParts = root.hasParts || isPart
	return root
}
