package main

import (
	"fmt"
	"net"
	"slices"
	"strings"
)

// without are variables of envoyproxy/ratelimit that are not about its store and have no effect here, by
// the reason.
var without = []struct {
	why   string
	names []string
}{
	{"the rules come from the coordinators; give them there, by `quoratectl rules apply` or --rules", []string{
		"RUNTIME_ROOT", "RUNTIME_SUBDIRECTORY", "RUNTIME_APPDIRECTORY", "RUNTIME_IGNOREDOTFILES", "RUNTIME_WATCH_ROOT", "CONFIG_TYPE",
		"FORCE_START_WITHOUT_INITIAL_CONFIG", "HEALTHY_WITH_AT_LEAST_ONE_CONFIG_LOADED", "CONFIG_GRPC_XDS_SERVER_URL",
	}},
	{"give --merge-domains to quorate-coordinator or to `quoratectl rules apply`", []string{"MERGE_DOMAIN_CONFIG"}},
	{"metrics are for Prometheus, at the path /metrics of admin_addr", []string{
		"PROMETHEUS_ADDR", "PROMETHEUS_PATH", "PROMETHEUS_MAPPER_YAML", "USE_STATSD", "USE_DOG_STATSD", "STATSD_HOST", "EXTRA_TAGS", "DISABLE_STATS",
	}},
	{"clients reconnect every 10 minutes", []string{"GRPC_MAX_CONNECTION_AGE", "GRPC_MAX_CONNECTION_AGE_GRACE"}},
}

// levels are the log levels of envoyproxy/ratelimit that have another name here.
var levels = map[string]string{"trace": "debug", "warning": "warn", "fatal": "error", "panic": "error"}

// service reads the variables about ports, logs and answers.
func (r *envReader) service() {
	for _, w := range without {
		var set []string
		for _, name := range w.names {
			if r.env[name] != "" && !strings.EqualFold(r.env[name], "false") {
				set = append(set, name)
			}
		}
		switch len(set) {
		case 0:
		case 1:
			r.warn(set[0], w.why)
		default:
			r.f.Warnings = append(r.f.Warnings, "environment variables "+strings.Join(set, ", ")+" are not used: "+w.why)
		}
	}
	for _, f := range [][2]string{{"SHADOW_MODE", "shadow_mode"}, {"QUOTA_MODE", "quota_mode"}, {"RESPONSE_DYNAMIC_METADATA", "metadata"}, {"USE_PROMETHEUS", "envoyproxy_metrics"}} {
		if r.flag(f[0]) {
			r.give(f[1], "true", f[0])
		}
	}
	r.address("grpc_addr", "GRPC_HOST", "GRPC_PORT", "8081")
	r.address("admin_addr", "DEBUG_HOST", "DEBUG_PORT", "6070")
	if r.env["GRPC_UDS"] != "" {
		r.bad("GRPC_UDS", "a Unix socket is not supported; unset this, and use GRPC_PORT")
	}
	r.serverTLS()
	r.headers()
	if r.env["REDIS_URL"] == "" {
		return // the names below are so common that they may belong to something else
	}
	r.address("http_addr", "HOST", "PORT", "8080")
	if level := strings.ToLower(r.env["LOG_LEVEL"]); level != "" {
		if ours, ok := levels[level]; ok {
			level = ours
		}
		r.give("log_level", level, "LOG_LEVEL")
	}
	if r.env["LOG_FORMAT"] != "" {
		r.give("log_format", strings.ToLower(r.env["LOG_FORMAT"]), "LOG_FORMAT")
	}
}

// address reads where to listen.
func (r *envReader) address(key, host, port, usual string) {
	from := port
	if r.env[port] != "" {
		usual = r.env[port]
	} else if from = host; r.env[host] == "" {
		return
	}
	at := r.env[host]
	if at == "0.0.0.0" {
		at = ""
	}
	r.give(key, net.JoinHostPort(at, usual), from)
}

// serverTLS reads the certificates of the rate limit service.
func (r *envReader) serverTLS() {
	on := r.flag("GRPC_SERVER_USE_TLS")
	for _, v := range [][2]string{
		{"GRPC_SERVER_TLS_CERT", "grpc_tls_cert"}, {"GRPC_SERVER_TLS_KEY", "grpc_tls_key"}, {"GRPC_CLIENT_TLS_CACERT", "grpc_tls_ca"},
	} {
		switch {
		case r.env[v[0]] == "":
		case on:
			r.give(v[1], r.env[v[0]], v[0])
		default:
			r.warn(v[0], "GRPC_SERVER_USE_TLS is not true")
		}
	}
	if on && (r.env["GRPC_SERVER_TLS_CERT"] == "" || r.env["GRPC_SERVER_TLS_KEY"] == "") {
		r.bad("GRPC_SERVER_USE_TLS", "needs GRPC_SERVER_TLS_CERT and GRPC_SERVER_TLS_KEY")
	}
	if on && r.env["GRPC_CLIENT_TLS_SAN"] != "" {
		r.bad("GRPC_CLIENT_TLS_SAN", "names in certificates of clients are not checked; unset this, and use a CA for these clients only")
	}
}

// headers reads which header fields replies have.
func (r *envReader) headers() {
	if !r.flag("LIMIT_RESPONSE_HEADERS_ENABLED") {
		return
	}
	r.give("headers", "x-ratelimit", "LIMIT_RESPONSE_HEADERS_ENABLED")
	unlike := []string{}
	for _, f := range [][2]string{
		{"LIMIT_LIMIT_HEADER", "X-RateLimit-Limit"}, {"LIMIT_REMAINING_HEADER", "X-RateLimit-Remaining"}, {"LIMIT_RESET_HEADER", "X-RateLimit-Reset"},
	} {
		switch name := r.env[f[0]]; {
		case name == "":
			unlike = append(unlike, f[1])
		case !strings.EqualFold(name, f[1]):
			r.bad(f[0], fmt.Sprintf("%q: this header field is always called %s; write that", name, f[1]))
		}
	}
	if len(unlike) > 0 {
		slices.Sort(unlike)
		r.f.Warnings = append(r.f.Warnings, "environment variable LIMIT_RESPONSE_HEADERS_ENABLED: the header fields are called "+strings.Join(unlike, ", "))
	}
}
