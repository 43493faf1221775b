package dns

import (
	"context"
	"net"
)

// lookUpInSystem asks the system's resolver, and reports "not found" only if every search domain says so.
//
// Go tries a short name in each search domain, but returns the error of the bare name. So where only the cluster's DNS
// fails, a Kubernetes name like us-redis seems not to exist. A strict lookup reveals the failure. It comes second,
// because it gives up at the first search domain that fails, even if a later one has the name.
func lookUpInSystem(ctx context.Context, host string) ([]string, error) {
	lenient := net.DefaultResolver
	addresses, err := lenient.LookupHost(ctx, host)
	if !isNotFound(err) {
		return addresses, err
	}
	strict := net.Resolver{StrictErrors: true, PreferGo: lenient.PreferGo, Dial: lenient.Dial}
	return strict.LookupHost(ctx, host)
}
