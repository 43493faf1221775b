package accesslog

import (
	"fmt"
	"slices"
	"strings"

	"github.com/quorate/quorate/coordinator/rules/normal"
)

// edgeClient are the fields in which a content delivery network names its client.
var edgeClient = headerFields("cf_connecting_ip", "true_client_ip", "fastly_client_ip")

const (
	// fewAddresses is how many addresses can be the load balancers before a gateway.
	fewAddresses = 4
	// leastRequestsEach is from how many requests for each of these their small number is a sign.
	leastRequestsEach = 5
)

// clientSigns is what speaks against the values of a field being the addresses of the clients. The numbers count
// requests.
type clientSigns struct {
	noAddress int
	// forwarded had another client in the field forwarder.
	forwarded int
	forwarder string
	// chained had a list with another address before the one that counts.
	chained int
	// addresses are the first different ones: all, unless there are more than fewAddresses.
	addresses []string
}

// client returns the address that counts, of a field that has one or a list. Behind trusted proxies it goes on in
// X-Forwarded-For, as an agent does.
func (l *Log) client(field string) string {
	if l.Proxies != nil {
		_, list := l.record.first(forwarded)
		if client, err := l.Proxies.Behind([]string{list, field}); err == nil {
			return client.String()
		}
	}
	return address(field)
}

// namesOther reports whether a list ends in another client than this one. A trusted proxy is no client.
func (l *Log) namesOther(list, client string) bool {
	if l.Proxies == nil || list == "" {
		return list != "" && address(list) != client
	}
	other, err := l.Proxies.Behind([]string{"no address", list})
	return err == nil && other.String() != client
}

// noteSigns looks at the present record, from whose field the client was taken.
func (l *Log) noteSigns(s *clientSigns, field, client string) {
	if !isAddress(client) {
		s.noAddress++
		return
	}
	if len(s.addresses) <= fewAddresses && !slices.Contains(s.addresses, client) {
		s.addresses = append(s.addresses, strings.Clone(client))
	}
	forwarder, list := l.record.first(forwarded)
	edge, atEdge := l.record.first(edgeClient)
	switch {
	case l.namesOther(atEdge, client):
		s.forwarded++
		s.forwarder = edge
	case l.Proxies == nil && l.namesOther(list, client):
		s.forwarded++
		s.forwarder = forwarder
	case beginsWithOther(list, client), beginsWithOther(field, client) && list == "":
		s.chained++
	}
}

// beginsWithOther reports whether the first element of a list is an address, and not the client's.
func beginsWithOther(list, client string) bool {
	first, _, _ := strings.Cut(list, ",")
	firstAddress, ok := normal.ParseAddress(strings.TrimSpace(first))
	clientAddress, _ := normal.ParseAddress(client)
	return ok && firstAddress != clientAddress
}

// proxyDoubt says why the values of a key may be those of proxies, and returns "" if nothing speaks for that.
func (l *Log) proxyDoubt(s clientSigns, key, from string) string {
	most := l.taken.requests / 2
	few := strings.Join(s.addresses[:min(len(s.addresses), fewAddresses)], ",")
	if len(s.addresses) > fewAddresses {
		few = "NETWORKS"
	}
	switch {
	case s.forwarded > most:
		return fmt.Sprintf("%s is from %s, which may be a load balancer: most lines have another address in %s. "+
			"To count that, add --map %s=%[3]s.", key, from, l.record.spelled(s.forwarder), key)
	case s.chained > most:
		return fmt.Sprintf("%s is from %s, and may be a proxy: most lines name another address before it. "+
			"To count the clients, add the proxies to --trusted-proxies %s, as to the agents' "+
			"trusted_proxies.", key, from, few)
	case s.looksLikeProxies(l.taken.requests):
		return fmt.Sprintf("All requests are from %s, which may be a proxy. "+
			"Then the log needs the field X-Forwarded-For, and you add --trusted-proxies %[1]s.", few)
	}
	return ""
}

// looksLikeProxies reports whether all requests are from one address, or from a few of an internal network.
func (s clientSigns) looksLikeProxies(requests int) bool {
	n := len(s.addresses)
	if n == 0 || n > fewAddresses || requests < n*leastRequestsEach {
		return false
	}
	isPublic := func(text string) bool {
		a, _ := normal.ParseAddress(text)
		return !a.IsPrivate() && !a.IsLoopback()
	}
	return n == 1 || !slices.ContainsFunc(s.addresses, isPublic)
}
