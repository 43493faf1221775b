package httpapi

import (
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"

	lru "github.com/hashicorp/golang-lru/v2"

	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/coordinator/rules/normal"
	"github.com/quorate/quorate/regional/caller"
	"github.com/quorate/quorate/regional/enforce"
)

// sources reads the values that a query takes from its request, because some gateways can only send
// header fields, and others do not escape what they write into a query:
//
//	header:NAME         a header field. All requests without it count together
//	client:ip           the client's address, from X-Forwarded-For
//	request:method      X-Forwarded-Method
//	request:bearer      the bearer token in Authorization. All requests without one count together
//	request:host        X-Forwarded-Host, in lower case and without a port
//	request:path        the path in X-Forwarded-Uri, cleaned
//
// A header field or the bearer token can have a fallback: the entries that take the place of its own if the request
// lacks it. So user=header:X-User,else:ip=client:ip counts a logged-in client by user, and any other by IP address.
//
// Only these spellings have a meaning: with an escaped character, like header%3Ax, a value is plain
// text. So a program that escapes the name of a user can send any name.
type sources struct {
	header  http.Header
	clients *caller.Addresses
	// preflight says that the check is for a CORS preflight. That takes the check's own method, because some gateways
	// would pass on a client's X-Forwarded-Method.
	preflight bool

	// escapedKey is the first key whose value is an escaped source, like user=header%3AX-User, or "".
	escapedKey string

	// Since the last take:
	used    []rules.Source
	secrets []string // the keys whose values are credentials
	lacking bool     // a header field or the bearer token was missing
}

// fallbackMark begins a fallback. A colon is not valid in the name of a header field, so it cannot be part of one.
const fallbackMark = ",else:"

// maxFallbacks bounds a chain of fallbacks, which is parsed recursively.
const maxFallbacks = 8

// appendEntries appends the entry of a key for raw, the text in the query, or else the entries of its fallback.
func (s *sources) appendEntries(dst []rules.Entry, key, raw string) ([]rules.Entry, error) {
	source, fallback, hasFallback := strings.Cut(raw, fallbackMark)
	if !hasFallback || s == nil || !namesSource(source) {
		value, err := s.value(key, raw)
		s.noteSecret(key, raw)
		return append(dst, newEntry(key, value)), err
	}
	pairs, err := s.splitFallback(source, fallback) // even if it is not needed, so that a mistake shows on every request
	if err != nil {
		return nil, err
	}
	value, err := s.value(key, source)
	if err != nil || value != "" || s.preflight { // take skips the descriptor of a preflight that lacks the value
		s.noteSecret(key, source)
		return append(dst, newEntry(key, value)), err
	}
	for _, p := range pairs {
		if dst, err = s.appendEntries(dst, p.Key, p.Value); err != nil {
			return nil, fmt.Errorf("fallback %q: %w", p.Key, err)
		}
	}
	return dst, nil
}

// noteSecret notes the key of an entry if raw is a source that reads a credential.
func (s *sources) noteSecret(key, raw string) {
	name, isHeader := strings.CutPrefix(raw, "header:")
	if s != nil && (raw == "request:bearer" || isHeader && isCredentialHeader(name)) {
		s.secrets = append(s.secrets, normal.Text(key))
	}
}

// credentialHeaders remembers the verdicts on header names, because a regular expression costs a check too much.
var credentialHeaders, _ = lru.New[string, bool](256) // fails only without a size

func isCredentialHeader(name string) bool {
	isCredential, isKnown := credentialHeaders.Peek(name)
	if !isKnown {
		isCredential = rules.IsCredentialName(name)
		credentialHeaders.Add(strings.Clone(name), isCredential)
	}
	return isCredential
}

// splitFallback checks the fallback of a source, like a=1,b=header:B,else:c=2, and returns its pairs. Their values stay
// escaped, and a further fallback stays in that of the last pair.
func (s *sources) splitFallback(source, text string) (pairs []rules.Entry, err error) {
	if !strings.HasPrefix(source, "header:") && source != "request:bearer" {
		return nil, fmt.Errorf("%q cannot have a fallback; use %s after header:NAME or request:bearer", source, fallbackMark)
	}
	if strings.Count(text, fallbackMark) >= maxFallbacks {
		return nil, fmt.Errorf("too many fallbacks; at most %d are allowed", maxFallbacks)
	}
	own, further, hasFurther := strings.Cut(text, fallbackMark)
	for part := range strings.SplitSeq(own, ",") {
		name, value, _ := strings.Cut(part, "=")
		key, err := url.QueryUnescape(name)
		if err != nil || key == "" || value == "" {
			return nil, fmt.Errorf("the fallback %q is not KEY=VALUE; use one like header:X-User%sremote_address=client:ip",
				part, fallbackMark)
		}
		if err := s.inspect(key, value); err != nil {
			return nil, fmt.Errorf("fallback %q: %w", key, err)
		}
		pairs = append(pairs, rules.Entry{Key: key, Value: value})
	}
	if hasFurther {
		last := &pairs[len(pairs)-1]
		_, err = s.splitFallback(last.Value, further)
		last.Value += fallbackMark + further
	}
	return pairs, err
}

// fixedSources are all sources but header:NAME.
var fixedSources = []string{"client:ip", "request:method", "request:bearer", "request:host", "request:path"}

func isSource(raw string) bool {
	return strings.HasPrefix(raw, "header:") || slices.Contains(fixedSources, raw)
}

// newEntry makes an entry valid UTF-8. As for Envoy, see package envoyrls: what a client sends is counted, whatever it
// is.
func newEntry(key, value string) rules.Entry {
	return rules.Entry{Key: normal.Text(key), Value: normal.Text(value)}
}

// value returns the value of a key for raw, the text in the query. Nil sources only unescape it.
func (s *sources) value(key, raw string) (string, error) {
	if s == nil {
		return url.QueryUnescape(raw)
	}
	if err := s.inspect(key, raw); err != nil {
		return "", err
	}
	if name, ok := strings.CutPrefix(raw, "header:"); ok {
		value, err := s.one(name)
		s.lacking = s.lacking || value == ""
		return value, err
	}
	switch raw {
	case "client:ip":
		return s.client(key)
	case "request:method":
		return s.forwarded("X-Forwarded-Method")
	case "request:bearer":
		authorization, err := s.one("Authorization")
		token := caller.BearerToken(authorization)
		s.lacking = s.lacking || token == ""
		return token, err
	case "request:host":
		s.used = append(s.used, rules.Source{Key: key, Form: normal.Host})
		host, err := s.forwarded("X-Forwarded-Host")
		return normal.Host.Of(host, 0), err
	case "request:path":
		return s.path(key)
	}
	return url.QueryUnescape(raw)
}

// inspect returns an error if raw is a mistaken source, and notes an escaped one.
func (s *sources) inspect(key, raw string) error {
	if key == "descriptor" && !isSource(raw) { // its pairs are inspected one by one
		return nil
	}
	if s.escapedKey == "" && isEscapedSource(raw) {
		s.escapedKey = key
	}
	return checkSource(raw)
}

// take ends a descriptor. It returns the descriptor's Sources and Secrets, and whether to skip
// it: a browser sends no credentials with a preflight, so those of all customers would share one limit.
func (s *sources) take() (d enforce.Descriptor, skip bool) {
	if s == nil {
		return d, false
	}
	d = enforce.Descriptor{Sources: s.used, Secrets: s.secrets}
	skip = s.preflight && s.lacking
	s.used = nil
	s.secrets = nil
	s.lacking = false
	return d, skip
}

func (s *sources) path(key string) (string, error) {
	uri, err := s.forwarded("X-Forwarded-Uri")
	if err != nil {
		return "", err
	}
	path, err := normal.OfTarget(uri)
	if err != nil {
		return "", fmt.Errorf("X-Forwarded-Uri: %w", err)
	}
	s.used = append(s.used, rules.Source{Key: key, Form: normal.Path.For(uri)})
	return path, nil
}

// client returns the address of the client. The caller is a gateway, so its own address does not
// count.
func (s *sources) client(key string) (string, error) {
	addr, err := s.clients.Behind(s.header.Values(s.clients.Header()))
	if errors.Is(err, caller.ErrNoAddress) {
		return "", fmt.Errorf("client:ip: %w", missing(s.clients.Header()))
	}
	if err != nil {
		return "", fmt.Errorf("client:ip: %w", err)
	}
	s.used = append(s.used, rules.Source{Key: key, Form: normal.Address, Address: s.clients.Whole(addr)})
	return s.clients.Value(addr), nil
}

// forwarded returns a header field that the gateway must send.
func (s *sources) forwarded(name string) (string, error) {
	value, err := s.one(name)
	if err == nil && value == "" {
		err = missing(name)
	}
	return value, err
}

func (s *sources) one(name string) (string, error) {
	value, err := caller.One(s.header.Values(name))
	if err != nil {
		return "", fmt.Errorf("header field %s: %w", name, err)
	}
	return value, nil
}

func missing(name string) error {
	return fmt.Errorf("the request has no header field %s: configure the gateway to send it", name)
}
