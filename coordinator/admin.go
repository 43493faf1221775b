package coordinator

import (
	"fmt"
	"net"
	"net/http"
	"strings"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promhttp"

	"github.com/quorate/quorate/coordinator/console"
	"github.com/quorate/quorate/coordinator/transport/adminport"
)

// adminServer serves metrics, health, profiles and the console. It has no authentication.
func (n *Node) adminServer(page http.Handler) *http.Server {
	mux := http.NewServeMux()
	ok := func(w http.ResponseWriter, _ *http.Request) { fmt.Fprintln(w, "ok") }
	mux.HandleFunc("GET /livez", ok) // must not depend on other nodes
	mux.HandleFunc("GET /healthz", ok)
	mux.HandleFunc("GET /readyz", func(w http.ResponseWriter, _ *http.Request) {
		if err := n.ready(); err != nil {
			http.Error(w, err.Error(), http.StatusServiceUnavailable)
			return
		}
		fmt.Fprintln(w, "ok")
	})
	if g, ok := n.cfg.Registerer.(prometheus.Gatherer); ok {
		mux.Handle("GET /metrics", promhttp.HandlerFor(g, promhttp.HandlerOpts{}))
	}
	mux.Handle("GET /{$}", page)
	mux.Handle("GET /console/", page)
	mux.Handle("GET /debug/pprof/", adminport.Profiles())
	port := http.NewServeMux()
	port.Handle("/", adminport.LocalOnly(mux))
	if n.cfg.Insecure {
		port.Handle("GET /{$}", page)
		port.Handle("GET /console/", page)
	}
	own := []string{n.cfg.GRPCAdvertise, n.cfg.RaftAdvertise, n.cfg.AdminAddr}
	return &http.Server{
		Handler:           adminport.Guard(port, n.cfg.AdminHosts, own...),
		ReadHeaderTimeout: 5 * time.Second, ReadTimeout: 10 * time.Second,
		IdleTimeout: time.Minute, MaxHeaderBytes: 16 << 10,
	}
}

// console returns the page for people, and a function that closes its connections. The page shows keys, which are
// names of people or addresses. With TLS only those may see them who have a certificate, and this port asks for
// none.
func (n *Node) console() (page http.Handler, stop func()) {
	if n.cfg.ServerTLS != nil {
		return http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			http.Error(w, "This cluster uses certificates. Run `quoratectl console` with your certificate to open this page.",
				http.StatusForbidden)
		}), func() {}
	}
	host, port, _ := net.SplitHostPort(n.cfg.GRPCAddr) // checked by Validate
	if unspecified(host) {
		host = "localhost"
	}
	cluster := console.NewCluster(nil, net.JoinHostPort(host, port))
	var hosts []string
	for _, address := range []string{n.cfg.GRPCAdvertise, n.cfg.RaftAdvertise} {
		name, _, _ := net.SplitHostPort(address)
		hosts = append(hosts, strings.ToLower(name))
	}
	for _, name := range n.cfg.AdminHosts {
		hosts = append(hosts, strings.ToLower(name))
	}
	return console.New(console.Config{Cluster: cluster, Hosts: hosts}), cluster.Close
}
