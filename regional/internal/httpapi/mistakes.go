package httpapi

import (
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"

	"github.com/quorate/quorate/coordinator/rules"
)

// A value that is not exactly a source is plain text (see sources), so after a typo all clients would share one bucket.
// Callers must escape the colons of plain text, so a value that resembles a source and has a bare colon is refused. One
// with an escaped colon may be the name of a customer, and only gets a warning.

// warning is the header field of an answer that says what looks like a mistake in the request.
const warning = "X-RateLimit-Warning"

var (
	// sourcePrefix matches the prefixes of sources in any case, and those that other gateways have.
	sourcePrefix = regexp.MustCompile(`(?i)^(?:headers?|client|request|query|cookie|arg):`)
	// usualHeaderName tells a header field, like X-User or Authorization, from the id in a value like reader:ann.
	usualHeaderName = regexp.MustCompile(`^(?:[A-Z][A-Za-z]*(?:-[A-Za-z0-9]+)*|x-[\w-]+|authorization)$`)

	errUnknownSource = fmt.Errorf("unknown source; use header:NAME or one of %s. If the value is plain text, "+
		"escape its colon as %%3A, or POST it as JSON", strings.Join(fixedSources, ", "))
)

// checkSource returns an error if raw, the text of a value in the query, is a misspelt or invalid source.
func checkSource(raw string) error {
	if name, ok := strings.CutPrefix(raw, "header:"); ok {
		return checkHeaderName(name)
	}
	if !isSource(raw) && resemblesSource(raw) {
		return errUnknownSource
	}
	return nil
}

func checkHeaderName(name string) error {
	switch {
	case name == "":
		return errors.New("header: needs the name of a header field, like header:X-User")
	case strings.EqualFold(name, "Host"):
		return errors.New("header:Host is the name of this agent; use request:host")
	case strings.ContainsFunc(name, isInvalidInHeaderName):
		return fmt.Errorf("%+.64q is not a valid header name; use one like header:X-User, "+
			"or with a fallback header:X-User%sremote_address=client:ip", name, fallbackMark)
	}
	return nil
}

// isInvalidInHeaderName reports whether a token cannot have r (RFC 9110, section 5.6.2), or r begins an escape.
func isInvalidInHeaderName(r rune) bool {
	return r <= ' ' || r > '~' || strings.ContainsRune(`"(),/:;<=>?@[\]{}%`, r)
}

// resemblesSource reports whether raw begins like a source, or is one but for a typo in its prefix, like clinet:ip.
func resemblesSource(raw string) bool {
	prefix, rest, hasColon := strings.Cut(raw, ":")
	if !hasColon {
		return false
	}
	if sourcePrefix.MatchString(raw) {
		return true
	}
	name, _, _ := strings.Cut(rest, fallbackMark)
	for _, source := range fixedSources {
		if kind, part, _ := strings.Cut(source, ":"); strings.EqualFold(name, part) {
			return isTypoOf(prefix, kind)
		}
	}
	return usualHeaderName.MatchString(name) && isTypoOf(prefix, "header")
}

// isTypoOf reports whether text is a misspelling of word. Another first letter makes another word, like leader.
func isTypoOf(text, word string) bool {
	return text != "" && strings.EqualFold(text[:1], word[:1]) && rules.Nearest(text, []string{word}) != ""
}

// namesSource reports whether text would be a source, or a misspelt one, if a query had it as it is.
func namesSource(text string) bool {
	hasPrefix := func(kind string) bool { return strings.HasPrefix(text, kind) }
	return slices.ContainsFunc([]string{"header:", "client:", "request:"}, hasPrefix)
}

// isEscapedSource reports whether raw names a source but for its escapes.
func isEscapedSource(raw string) bool {
	if !strings.Contains(raw, "%") || namesSource(raw) {
		return false
	}
	value, _ := url.QueryUnescape(raw) // the parser refuses what cannot be unescaped
	return namesSource(value)
}

// warnOfEscapedSource tells the caller and the log that the value of key is an escaped source, unless key is empty. A
// value may be a secret, so neither gets it.
func (cfg *Config) warnOfEscapedSource(w http.ResponseWriter, domain, key string) {
	if key == "" {
		return
	}
	w.Header().Set(warning, fmt.Sprintf("escaped_source: the value of %+.64q is plain text, "+
		"because its colon is escaped; leave the colon unescaped, or POST the value itself as JSON", key))
	if cfg.EscapedSource != nil {
		cfg.EscapedSource(domain, key)
	}
}
