package main

import (
	"net/url"
	"slices"
	"strings"

	"github.com/quorate/quorate/coordinator/rules"
)

// checkQuery returns the query of /v1/check for one descriptor, readable for people.
func checkQuery(domain string, entries []rules.Entry) string {
	var pairs []string
	reserved := false
	for _, e := range entries {
		pairs = append(pairs, escape(e.Key)+"="+escape(e.Value))
		reserved = reserved || slices.Contains([]string{"domain", "descriptor", "hits", "override", "wait", "body"}, e.Key)
	}
	descriptor := strings.Join(pairs, "&")
	if reserved {
		descriptor = "descriptor=" + escape(descriptor)
	}
	return "domain=" + escape(domain) + "&" + descriptor
}

// escape escapes a part of a query, and leaves slashes readable.
func escape(text string) string { return strings.ReplaceAll(url.QueryEscape(text), "%2F", "/") }
