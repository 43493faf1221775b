package accesslog

import (
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"strings"

	"github.com/quorate/quorate/coordinator/rules/normal"
)

// Field says where a log has the value for one key of a descriptor.
type Field struct {
	// Key is the key of the descriptor.
	Key string
	// Form is the normal form that a source would give the value, zero for none. Request.Values do not have it yet.
	Form normal.Form
	// names are the fields that may have the value, the best first, as plain writes them.
	names []string
	// constant is the value of every request, if there are no names.
	constant string
	// isOneField is set if the user has named the field, and keepsQuery by AsWritten.
	isOneField, keepsQuery bool
}

// AsWritten returns the field with values as Envoy sends them: a path then keeps its query, as in the header :path.
func (f Field) AsWritten() Field {
	f.keepsQuery = true
	return f
}

// kind is something that most logs have, under different names.
type kind struct {
	keys  []string // of descriptors
	names []string // of fields
	form  normal.Form
}

// hostInURL is the name of the host in a request that has a whole URL.
const hostInURL = "the URL"

// Names of fields, as plain writes them. A dot leads into an object of a JSON log. Each list ends with the names of
// Traefik, Cloudflare and AWS.
var (
	kinds = []kind{
		{
			keys: []string{"remote_address", "remote_addr", "client_ip", "client_address", "ip", "ip_address", "address"},
			names: []string{
				"request.client_ip", "request.remote_ip", "client_ip", "remote_ip", "remote_addr", "remote_address", "clientip", "ip",
				"downstream_remote_address", "downstream_direct_remote_address", "ip_address", "client_address", "source_ip", "client.ip", "httprequest.remoteip",
				"clienthost", "clientaddr", "c_ip", "client:port", "x_forwarded_for",
			},
			form: normal.Address,
		},
		{keys: []string{"path", "uri", "url"}, names: paths, form: normal.Path},
		{keys: []string{"method"}, names: methods},
		{
			keys: []string{"host", "authority", "hostname"},
			names: []string{
				"request.host", "authority", "host", "http_host", "server_name", "vhost",
				"requesthost", "requestaddr", "clientrequesthost", "x_host_header", "cs(host)", "cs_host", hostInURL,
			},
			form: normal.Host,
		},
		{keys: []string{"user", "user_id", "username", "remote_user"}, names: []string{"user_id", "user", "remote_user", "username", "clientusername", "cs_username"}},
	}
	paths = []string{
		"request.uri", "uri", "request_uri", "x_envoy_original_path", "x_envoy_origin_path", "path", "request_path", "url", "request_url", "httprequest.requesturl",
		"requestpath", "clientrequesturi", "clientrequestpath", "cs_uri_stem",
	}
	methods = []string{"request.method", "method", "request_method", "http_method", "httprequest.requestmethod", "requestmethod", "clientrequestmethod", "cs_method"}
	status  = []string{"status", "response_code", "status_code", "httprequest.status", "downstreamstatus", "edgeresponsestatus", "sc_status", "elb_status_code"}
	// times begins with those that say when a request began, where `time` says when it ended.
	times = []string{
		"startutc", "startlocal", "request_creation_time", "edgestarttimestamp", "timestamp(ms)",
		"ts", "time", "start_time", "timestamp", "time_iso8601", "msec", "time_local", "datetime", "date_time", "date/time", "time_stamp", "_time",
		"time_(utc)", "timestamp_(utc)", "event_time", "edgeendtimestamp", "date",
	}
	// forwarded are the fields in which a proxy names its client.
	forwarded = []string{"http_x_forwarded_for", "x_forwarded_for", "request.headers.x_forwarded_for", "request_x_forwarded_for", "http_cf_connecting_ip", "http_x_real_ip"}
)

// headerFields returns the names under which logs have some headers of a request.
func headerFields(headers ...string) (names []string) {
	for _, header := range headers {
		for _, before := range []string{"", "http_", "request_", "request.headers.", "requestheaders."} {
			names = append(names, before+header)
		}
	}
	return names
}

// ErrField means that a field was named in a way that no log can have.
var ErrField = errors.New("no field")

// FieldFor returns the field for a key of a descriptor. from is its name in the log, or a constant in
// double quotes. The names remote_address, path, method, host and user work for every log. If from is
// empty, the key is the name.
func FieldFor(key, from string) (Field, error) {
	f := Field{Key: key}
	if text, ok := strings.CutPrefix(from, `"`); ok {
		if f.constant, ok = strings.CutSuffix(text, `"`); !ok || f.constant == "" {
			return f, fmt.Errorf(`%w: %s: write a constant as "VALUE"`, ErrField, from)
		}
		return f, nil
	}
	name := plain(key)
	i := slices.IndexFunc(kinds, func(k kind) bool { return slices.Contains(k.keys, name) })
	if i >= 0 {
		f.Form = kinds[i].form
	}
	switch {
	case from != "":
		f.names = []string{plain(from)}
		if j := slices.IndexFunc(kinds, func(k kind) bool { return k.keys[0] == f.names[0] }); j >= 0 {
			f.names = append(f.names, kinds[j].names...)
			f.Form = kinds[j].form
		}
		f.isOneField = len(f.names) == 1
		return f, nil
	case i >= 0:
		f.names = slices.Clone(kinds[i].names)
	}
	for _, before := range []string{"", "x_", "http_", "http_x_", "request.headers.", "request.headers.x_", "request_x_", "requestheaders.", "requestheaders.x_"} {
		if !slices.Contains(f.names, before+name) {
			f.names = append(f.names, before+name)
		}
	}
	return f, nil
}

// plain returns the name of a field in lower case, with `_` for `-` and a space, and without the signs that some
// logs put before names.
func plain(name string) string { return string(appendPlain(nil, name)) }

func appendPlain(dst []byte, name string) []byte {
	name = strings.TrimLeft(name, ":@$")
	for i := range len(name) {
		switch c := name[i]; {
		case c == '-' || c == ' ':
			dst = append(dst, '_')
		case c >= 'A' && c <= 'Z':
			dst = append(dst, c+'a'-'A')
		default:
			dst = append(dst, c)
		}
	}
	return dst
}

// address returns the address without port. Of a list it returns the last one, which the gateway
// itself has seen.
func address(text string) string {
	text = strings.TrimSpace(text[strings.LastIndexByte(text, ',')+1:])
	colon := strings.LastIndexByte(text, ':')
	if colon < 0 {
		return text
	}
	if _, err := netip.ParseAddr(text); err == nil {
		return text // IPv6 without port
	}
	return strings.Trim(text[:colon], "[]")
}
