package httpapi

import (
	"fmt"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"
)

// A value that is not exactly a source is plain text (see sources), so after a typo all clients share one bucket.
// Nobody can tell that from a customer with such a name, so it is only a warning.

// warning is the header field of an answer that says what looks like a mistake in the request.
const warning = "X-RateLimit-Warning"

// mistakes holds the first key of a query that has each kind of mistake, or "".
type mistakes struct {
	escaped string // user=header%3AX-User, which is how most libraries write a source
	unknown string // user=client:IP or user=query:api_key
	// invalidHeader is the key whose source names headerName, which no request can have, such as a misspelt fallback.
	invalidHeader, headerName string
}

// nearSource matches the prefixes of sources in any case, and those that other gateways have.
var nearSource = regexp.MustCompile(`(?i)^(?:headers?|client|request|query|cookie|arg):`)

// notInHeaderName has the delimiters of RFC 9110, section 5.6.2, and the % of an escaped one.
const notInHeaderName = `"(),/:;<=>?@[\]{}%`

// inspect notes what looks wrong with raw, the text of a key's value in the query.
func (m *mistakes) inspect(key, raw string) {
	name, isHeader := strings.CutPrefix(raw, "header:")
	switch {
	case isHeader && m.invalidHeader == "" && strings.ContainsAny(name, notInHeaderName):
		m.invalidHeader = key
		m.headerName = name
	case isSource(raw), key == "descriptor": // the pairs of a descriptor are inspected one by one
	case m.escaped == "" && isEscapedSource(raw):
		m.escaped = key
	case m.unknown == "" && strings.Contains(raw, ":") && nearSource.MatchString(raw):
		m.unknown = key
	}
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

// warn tells the caller and the log of the mistakes in a query. A value may be a secret, so the log gets only its key.
func (cfg *Config) warn(w http.ResponseWriter, domain string, m mistakes) {
	report := func(log func(domain, key string), key, text string) {
		if w.Header().Get(warning) == "" {
			w.Header().Set(warning, text)
		}
		if log != nil {
			log(domain, key)
		}
	}
	if m.escaped != "" {
		report(cfg.EscapedSource, m.escaped, fmt.Sprintf("escaped_source: the value of %+.64q is plain text, "+
			"because its colon is escaped; leave the colon unescaped, or POST the value itself as JSON", m.escaped))
	}
	if m.invalidHeader != "" {
		report(cfg.InvalidHeader, m.invalidHeader, fmt.Sprintf("invalid_header: no request has the header %+.64q, so all "+
			"count together; write a fallback like header:X-User%sremote_address=client:ip", m.headerName, fallbackMark))
	}
	if m.unknown != "" {
		report(cfg.UnknownSource, m.unknown, fmt.Sprintf("unknown_source: the value of %+.64q is plain text, so all "+
			"requests with it count together; use header:NAME or one of %s, or POST the value itself as JSON",
			m.unknown, strings.Join(fixedSources, ", ")))
	}
}
