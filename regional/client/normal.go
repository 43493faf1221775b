package client

import "github.com/quorate/quorate/coordinator/rules/normal"

// NormalAddress returns what the agent's client:ip counts: an IPv4 address without its port, or the /64 of an IPv6
// address. So one client cannot count as several. What is no address stays as it is.
func NormalAddress(address string) string { return normal.Address.Of(address, normal.IPv6Bits) }

// NormalPath returns what the agent's request:path counts: /a//b/ and /a/c/../b are /a/b. It takes a decoded path,
// like URL.Path.
func NormalPath(path string) string { return normal.OfPath(path) }
