package rules

import "github.com/quorate/quorate/coordinator/rules/normal"

// maskedAddressKey is the key under which Envoy sends a client's network, always with its prefix length.
const maskedAddressKey = "masked_remote_address"

// withPrefixLength returns an entry as Envoy sends it: a plain IPv4 address under maskedAddressKey becomes its /32.
func withPrefixLength(e Entry) Entry {
	if e.Key != maskedAddressKey {
		return e
	}
	if addr, ok := normal.ParseAddress(e.Value); ok && addr.Is4() {
		e.Value = addr.String() + "/32"
	}
	return e
}
