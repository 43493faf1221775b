// Package adminport has what the admin ports of agents and coordinators share. They have no authentication, so they show
// no secret, give other hosts only metrics and health checks, and do not answer a web page that has pointed its own DNS
// name at them (DNS rebinding).
package adminport

import (
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/pprof"
	"net/netip"
	"os"
	"slices"
	"strings"

	"golang.org/x/net/publicsuffix"
)

// Guard answers 403 to a request whose Host is a name that a stranger may own. It accepts IP addresses, names outside of
// the public DNS (agent, agent.monitoring, *.svc, *.local, *.internal), the name of this machine, own, and hosts. In hosts,
// *.example.com stands for all names with that ending.
//
// Probes get an answer under every name. So does /metrics while hosts is empty, except on a loopback address: Prometheus may know
// a service by any name.
func Guard(next http.Handler, hosts []string, own ...string) http.Handler {
	machine, _ := os.Hostname() // without one, the others count
	known := slices.Concat(hosts, own, []string{machine})
	for i, host := range known {
		known[i] = nameOf(host)
	}
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch path, name := r.URL.Path, nameOf(r.Host); {
		case isHealthCheck(path):
		case path == "/metrics" && len(hosts) == 0 && !onLoopback(r):
		case !accepts(known, name):
			http.Error(w, fmt.Sprintf("This port does not accept the host name %.253q. "+
				"Use an IP address or localhost, or add the name to the admin_hosts setting.", name),
				http.StatusForbidden)
			return
		}
		next.ServeHTTP(w, r)
	})
}

// LocalOnly answers 403 to other hosts, except for metrics and health checks. It trusts no header. Both ends of the
// connection must be on loopback, because a mesh's sidecar forwards other hosts' requests from a loopback address.
func LocalOnly(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		isOpen := r.URL.Path == "/metrics" || isHealthCheck(r.URL.Path)
		isLocal := fromLoopback(r) && onLoopback(r)
		if !isOpen && !isLocal {
			http.Error(w, "This port gives other hosts only /metrics and health checks. "+
				"Connect to localhost, for example with kubectl port-forward or ssh -L.", http.StatusForbidden)
			return
		}
		next.ServeHTTP(w, r)
	})
}

func isHealthCheck(path string) bool {
	return path == "/livez" || path == "/healthz" || path == "/readyz"
}

func fromLoopback(r *http.Request) bool {
	peer, err := netip.ParseAddrPort(r.RemoteAddr)
	return err == nil && peer.Addr().IsLoopback()
}

// nameOf returns a host without port, brackets and final dot, in lower case.
func nameOf(host string) string {
	if name, _, err := net.SplitHostPort(host); err == nil {
		host = name
	}
	return strings.TrimSuffix(strings.ToLower(strings.Trim(host, "[] ")), ".")
}

func accepts(known []string, name string) bool {
	if _, err := netip.ParseAddr(name); err == nil || !isPublic(name) {
		return true
	}
	return slices.ContainsFunc(known, func(k string) bool {
		ending, pattern := strings.CutPrefix(k, "*")
		return k == name || pattern && strings.HasSuffix(name, ending)
	})
}

// isPublic reports whether a name is below a top-level domain of the public DNS, or one that stands for it in examples and tests.
func isPublic(name string) bool {
	dot := strings.LastIndexByte(name, '.')
	if dot < 0 || strings.HasSuffix(name, ".home.arpa") {
		return false
	}
	top := name[dot+1:]
	_, registered := publicsuffix.PublicSuffix("name." + top)
	_, belowCo := publicsuffix.PublicSuffix("name.co." + top) // some countries give out names only further down
	return registered || belowCo || top == "" || slices.Contains([]string{"example", "test", "invalid"}, top)
}

// onLoopback reports whether a request has arrived at a loopback address, or at one that is not known.
func onLoopback(r *http.Request) bool {
	local, ok := r.Context().Value(http.LocalAddrContextKey).(*net.TCPAddr)
	return !ok || local.IP.IsLoopback()
}

// Profiles serves net/http/pprof below /debug/pprof/. Its command line has only the program: arguments can have passwords.
func Profiles() http.Handler {
	mux := http.NewServeMux()
	mux.HandleFunc("/debug/pprof/", pprof.Index)
	mux.HandleFunc("/debug/pprof/cmdline", func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "text/plain; charset=utf-8")
		_, _ = io.WriteString(w, os.Args[0]) // the client has gone
	})
	mux.HandleFunc("/debug/pprof/profile", pprof.Profile)
	mux.HandleFunc("/debug/pprof/symbol", pprof.Symbol)
	mux.HandleFunc("/debug/pprof/trace", pprof.Trace)
	return mux
}
