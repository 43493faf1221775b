package grpclimit

import (
	"context"
	"fmt"
	"net/netip"
	"strings"

	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/peer"

	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/caller"
)

// Call is an incoming call.
type Call struct {
	Context context.Context
	Method  string // /package.Service/Method
}

// Key is one entry of a descriptor. Name is its key in the rules. Value can be any function of the
// call; the functions below return common keys.
type Key = caller.Key[Call]

// Value is an entry that is the same for all calls.
func Value(name, value string) Key {
	return Key{Name: name, Missing: caller.Share, Value: func(Call) (string, error) { return value, nil }}
}

// Metadata is the value of a metadata key. The client chooses it freely: unless it is authenticated
// in another way, it can send another value with each call. A repeated key is refused. A key that is named like a
// credential, as x-api-key is, is Secret.
func Metadata(name, key string, missing caller.Missing) Key {
	return Key{
		Name: name, Missing: missing, Secret: rules.IsCredentialName(key),
		Value: func(c Call) (string, error) { return one(c, key) },
	}
}

// Bearer is the bearer token in the metadata key authorization. Check the token before, because a client can invent
// as many as it likes. With another scheme it is missing. It is Secret.
func Bearer(name string, missing caller.Missing) Key {
	return Key{Name: name, Missing: missing, Secret: true, Value: func(c Call) (string, error) {
		value, err := one(c, "authorization")
		return caller.BearerToken(value), err
	}}
}

// ClientIP is the client's address or its network, as from is configured. It is missing for a
// client of a Unix socket without an address. If a trusted proxy sends an invalid address, the call
// is refused.
func ClientIP(name string, from *caller.Addresses, missing caller.Missing) Key {
	return caller.AddressKey(name, from, missing, func(c Call) (netip.Addr, error) {
		at := ""
		if p, ok := peer.FromContext(c.Context); ok && p.Addr != nil {
			at = p.Addr.String()
		}
		return from.Client(at, metadata.ValueFromIncomingContext(c.Context, from.Header()))
	})
}

// Method is the full name of the method, /package.Service/Method.
func Method(name string) Key {
	return Key{Name: name, Missing: caller.Share, Value: func(c Call) (string, error) { return c.Method, nil }}
}

// Service is the full name of the service, package.Service.
func Service(name string) Key {
	return Key{Name: name, Missing: caller.Share, Value: func(c Call) (string, error) {
		service, _, _ := strings.Cut(strings.TrimPrefix(c.Method, "/"), "/")
		return service, nil
	}}
}

// one returns the only value of a metadata key.
func one(c Call, key string) (string, error) {
	value, err := caller.One(metadata.ValueFromIncomingContext(c.Context, key))
	if err != nil {
		return "", fmt.Errorf("metadata %s: %w", key, err)
	}
	return value, nil
}
