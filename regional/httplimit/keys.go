package httplimit

import (
	"fmt"
	"net/http"
	"net/netip"

	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/coordinator/rules/normal"
	"github.com/quorate/quorate/regional/caller"
)

// Key is one entry of a descriptor. Name is its key in the rules. Value can be any function of the
// request; the functions below return common keys.
type Key = caller.Key[*http.Request]

// Value is an entry that is the same for all requests.
func Value(name, value string) Key {
	return Key{Name: name, Missing: caller.Share, Value: func(*http.Request) (string, error) { return value, nil }}
}

// Header is the value of a header field. The client chooses it freely: unless it is authenticated in
// another way, it can send another value with each request. A repeated field is refused. A field that is named like a
// credential, as X-Api-Key is, is Secret.
func Header(name, header string, missing caller.Missing) Key {
	return Key{
		Name: name, Missing: missing, Secret: rules.IsCredentialName(header),
		Value: func(r *http.Request) (string, error) { return one(r, header) },
	}
}

// Bearer is the bearer token in the field Authorization. Check the token before, because a client can invent
// as many as it likes. With another scheme it is missing. It is Secret.
func Bearer(name string, missing caller.Missing) Key {
	return Key{Name: name, Missing: missing, Secret: true, Value: func(r *http.Request) (string, error) {
		value, err := one(r, "Authorization")
		return caller.BearerToken(value), err
	}}
}

// ClientIP is the client's address or its network, as from is configured. It is missing for a
// client of a Unix socket without an address. If a trusted proxy sends an invalid address, the
// request is refused.
func ClientIP(name string, from *caller.Addresses, missing caller.Missing) Key {
	return caller.AddressKey(name, from, missing, func(r *http.Request) (netip.Addr, error) {
		return from.Client(r.RemoteAddr, r.Header.Values(from.Header()))
	})
}

// Method is the request's method.
func Method(name string) Key {
	return Key{Name: name, Missing: caller.Share, Value: func(r *http.Request) (string, error) { return r.Method, nil }}
}

// Path is the cleaned path of the request's URL: /a//b and /a/./b are /a/b. If paths contain
// identifiers, use Pattern to count them together.
func Path(name string) Key {
	return Key{
		Name: name, Missing: caller.Share, Form: normal.Path,
		Value:  func(r *http.Request) (string, error) { return normal.OfPath(r.URL.Path), nil },
		FormOf: func(r *http.Request) normal.Form { return normal.FormOfPath(r.URL.Path) },
	}
}

// Host is the host of the request in lower case and without a port, as request:host of /v1/check.
func Host(name string) Key {
	return Key{Name: name, Missing: caller.Share, Form: normal.Host, Value: func(r *http.Request) (string, error) {
		return normal.Host.Of(r.Host, 0), nil
	}}
}

// Pattern is the pattern with which an http.ServeMux found the handler, like "GET /users/{id}". It is
// missing outside of the mux, so wrap the handlers and not the mux.
func Pattern(name string, missing caller.Missing) Key {
	return Key{Name: name, Missing: missing, Value: func(r *http.Request) (string, error) { return r.Pattern, nil }}
}

// one returns the only value of a header field.
func one(r *http.Request, header string) (string, error) {
	if http.CanonicalHeaderKey(header) == "Host" { // not among the others, see http.Request
		return r.Host, nil
	}
	value, err := caller.One(r.Header.Values(header))
	if err != nil {
		return "", fmt.Errorf("header field %s: %w", header, err)
	}
	return value, nil
}
