package accesslog

import (
	"cmp"
	"slices"
	"strings"
)

var (
	// queries are the fields that have the query apart from the path.
	queries = []string{"cs_uri_query", "query_string", "args", "query"}
	// envoyOnly are fields that the logs of other gateways lack.
	envoyOnly = []string{"response_flags", "downstream_remote_address", "x_envoy_upstream_service_time"}
)

// path returns the value of a path for the present record. text is that of its field, and can be a whole URL.
func (l *Log) path(f Field, text string, from *origin) string {
	path, query := splitTarget(text)
	if !f.keepsQuery {
		from.hasLostQuery = from.hasLostQuery || query != ""
		return path
	}
	if query == "" && !f.isOneField {
		query = l.record.query()
	}
	return path + query
}

// splitTarget returns the path of a request's target or of a URL, and its query with the question mark.
func splitTarget(text string) (path, query string) {
	path, _, _ = strings.Cut(text, "#")
	if i := strings.IndexByte(path, '?'); i >= 0 {
		query = path[i:]
		path = path[:i]
	}
	if i := strings.Index(path, "://"); i > 0 && path[0] != '/' {
		path = strings.TrimLeftFunc(path[i+3:], func(r rune) bool { return r != '/' })
	}
	return cmp.Or(path, "/"), query
}

// query returns the query that any field of the line has, with its question mark. For example, nginx's $uri has none,
// but $request_uri and $args do.
func (r *record) query() string {
	for _, name := range paths {
		if _, query := splitTarget(r.value(name)); query != "" {
			return query
		}
	}
	if _, query := r.first(queries); query != "" {
		return "?" + strings.TrimPrefix(query, "?")
	}
	return ""
}

// isCheck reports whether the line is the gateway's own call to an agent. The samples for HAProxy and Traefik send
// those through the gateway, which then logs two lines for each request. Only a gateway names sources in the query.
func (r *record) isCheck() bool {
	_, target := r.first(paths)
	path, query := splitTarget(target)
	return path == "/v1/check" && (strings.Contains(query, "client:ip") || strings.Contains(query, "=header:"))
}

// isEnvoys reports whether Envoy has written the log, as text or as JSON.
func (l *Log) isEnvoys() bool { return slices.ContainsFunc(envoyOnly, l.record.isLogged) }
