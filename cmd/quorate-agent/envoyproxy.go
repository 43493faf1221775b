package main

import (
	"fmt"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/quorate/quorate/cmd/internal/settings"
)

// envoyproxy translates the environment variables of envoyproxy/ratelimit. If the setting redis has a
// value of its own, it ignores those about the store.
func envoyproxy(env map[string]string, own func(key string) string) (f settings.Foreign) {
	r := envReader{env: env, own: own, handled: map[string]bool{}, f: &f}
	switch origin := own("redis"); {
	case origin != "":
		r.ignoreConnection("redis comes from " + origin)
	case env["REDIS_URL"] == "":
		r.ignoreConnection("REDIS_URL is not set")
	default:
		r.connection()
	}
	r.commonNames()
	r.refuseOtherStores()
	r.service()
	r.metrics()
	r.warnOfTheRest()
	slices.Sort(f.Warnings)
	return f
}

// envReader reads the variables and collects the result in f.
type envReader struct {
	env map[string]string
	own func(key string) (origin string) // see settings.Translator
	// handled has the variables that take effect, or have got a warning or an error. See warnOfTheRest for all others.
	handled map[string]bool
	f       *settings.Foreign
}

// use returns the value of a variable that takes effect.
func (r *envReader) use(name string) string {
	r.handled[name] = true
	return r.env[name]
}

// warn says why a variable is not used, if it is set.
func (r *envReader) warn(name, why string) {
	if r.use(name) != "" {
		r.f.Warnings = append(r.f.Warnings, "environment variable "+name+" is not used: "+why)
	}
}

func (r *envReader) bad(name, what string) {
	r.f.Problems = append(r.f.Problems, settings.Problem{Where: "environment variable " + name, Message: what})
}

func (r *envReader) give(key, text, from string) {
	r.f.Values = append(r.f.Values, settings.Value{Key: key, Text: text, From: from})
}

// pass gives a setting the value of a variable, if that is set.
func (r *envReader) pass(name, key string) {
	if text := r.use(name); text != "" {
		r.give(key, text, name)
	}
}

// flag reads a variable that is true or false.
func (r *envReader) flag(name string) bool {
	if r.use(name) == "" {
		return false
	}
	b, err := strconv.ParseBool(r.env[name])
	if err != nil {
		r.bad(name, fmt.Sprintf("expected true or false, got %q", r.env[name]))
	}
	return b
}

// ignoreConnection warns of all variables that connection would read.
func (r *envReader) ignoreConnection(why string) {
	for _, group := range variables {
		if group.kind != ofConnection {
			continue
		}
		for _, name := range group.names {
			r.warn(name, why)
		}
	}
}

// connection reads the address, the credentials and the TLS files of the store.
func (r *envReader) connection() {
	withTLS := r.flag("REDIS_TLS")
	if text := r.url(withTLS); text != "" {
		r.give("redis", text, "REDIS_URL")
	}
	r.credentials()
	if strings.EqualFold(r.env["REDIS_TYPE"], "sentinel") || strings.Contains(r.env["REDIS_URL"], "+sentinel://") {
		r.auth("REDIS_SENTINEL_AUTH", "redis_sentinel_username", "redis_sentinel_password")
	}
	if withTLS {
		r.pass("REDIS_TLS_CACERT", "redis_tls_ca")
		r.pass("REDIS_TLS_CLIENT_CERT", "redis_tls_cert")
		r.pass("REDIS_TLS_CLIENT_KEY", "redis_tls_key")
		r.pass("REDIS_TLS_SKIP_HOSTNAME_VERIFICATION", "redis_tls_skip_hostname")
	}
	r.pass("REDIS_POOL_SIZE", "redis_pool_size")
	r.pass("REDIS_TIMEOUT", "redis_timeout")
	r.pass("CACHE_KEY_PREFIX", "redis_prefix")
	if d, err := time.ParseDuration(r.env["REDIS_TIMEOUT"]); err == nil && d > time.Second {
		r.f.Warnings = append(r.f.Warnings, fmt.Sprintf(
			"environment variable REDIS_TIMEOUT lets a request wait %s for an unresponsive Redis; without it, "+
				"redis_timeout is 25ms", d))
	}
}

// credentials reads REDIS_AUTH or REDIS_AUTH_FILE.
func (r *envReader) credentials() {
	switch file := r.use("REDIS_AUTH_FILE"); {
	case r.own("redis_auth") != "":
		why := "redis_auth comes from " + r.own("redis_auth")
		r.warn("REDIS_AUTH", why)
		r.warn("REDIS_AUTH_FILE", why)
	case file == "":
		r.auth("REDIS_AUTH", "redis_username", "redis_password")
	case r.use("REDIS_AUTH") != "":
		r.bad("REDIS_AUTH_FILE", "REDIS_AUTH and REDIS_AUTH_FILE cannot both be set; remove one")
	case r.own("redis_password") != "":
		r.warn("REDIS_AUTH_FILE", "redis_password comes from "+r.own("redis_password"))
	default:
		r.f.Values = append(r.f.Values, settings.Value{Key: "redis_auth", Text: file, From: "REDIS_AUTH_FILE", IsFile: true})
	}
}

// auth reads a variable with PASSWORD or USER:PASSWORD.
func (r *envReader) auth(name, userKey, passwordKey string) {
	if r.use(name) == "" {
		return
	}
	user, password := splitAuth(r.env[name])
	if user != "" {
		r.give(userKey, user, name)
	}
	r.give(passwordKey, password, name)
}

// url turns REDIS_URL into a URL for the setting redis.
func (r *envReader) url(withTLS bool) string {
	text, scheme := strings.TrimSpace(r.use("REDIS_URL")), "redis"
	if withTLS {
		scheme = "rediss"
	}
	socket := strings.ToLower(r.use("REDIS_SOCKET_TYPE"))
	if given, _, ok := strings.Cut(text, "://"); ok {
		r.compareScheme(strings.ToLower(given), withTLS)
		return text // a URL already
	}
	hosts := strings.Split(text, ",")
	for i := range hosts {
		hosts[i] = strings.TrimSpace(hosts[i])
	}
	switch kind := strings.ToUpper(r.use("REDIS_TYPE")); kind {
	case "", "SINGLE":
	case "CLUSTER":
		return scheme + "+cluster://" + strings.Join(hosts, ",")
	case "SENTINEL":
		if len(hosts) < 2 {
			r.bad("REDIS_URL", "for Sentinel, list the primary's name and then the Sentinels: NAME,HOST:26379,HOST:26379")
			return ""
		}
		primary := strings.ReplaceAll(url.PathEscape(hosts[0]), "@", "%40")
		return scheme + "+sentinel://" + strings.Join(hosts[1:], ",") + "/" + primary
	default:
		r.bad("REDIS_TYPE", fmt.Sprintf("%q is not one of SINGLE, SENTINEL, CLUSTER", kind))
		return ""
	}
	// The default of REDIS_SOCKET_TYPE is unix in envoyproxy/ratelimit. Here only a path is a
	// unix socket by default, because most users want TCP.
	switch {
	case len(hosts) > 1:
		r.bad("REDIS_URL", "has several addresses: set REDIS_TYPE to SENTINEL or CLUSTER")
	case socket != "" && socket != "tcp" && socket != "unix":
		r.bad("REDIS_SOCKET_TYPE", fmt.Sprintf("%q is neither tcp nor unix", socket))
	case socket == "unix" || socket == "" && strings.HasPrefix(text, "/"):
		if withTLS {
			r.bad("REDIS_TLS", "TLS is not supported on a Unix socket")
			return ""
		}
		return "unix://" + (&url.URL{Path: text}).EscapedPath()
	default:
		return scheme + "://" + text
	}
	return ""
}

// compareScheme warns of the variables that the scheme of REDIS_URL contradicts.
func (r *envReader) compareScheme(scheme string, withTLS bool) {
	if withTLS && !strings.HasPrefix(scheme, "rediss") {
		r.warn("REDIS_TLS", "the scheme of REDIS_URL takes precedence; use rediss://")
	}
	kind := strings.ToLower(r.use("REDIS_TYPE"))
	if kind != "" && kind != "single" && !strings.HasSuffix(scheme, "+"+kind) {
		r.warn("REDIS_TYPE", "the scheme of REDIS_URL takes precedence; use redis+cluster:// or redis+sentinel://")
	}
}

// refuseOtherStores refuses the stores of envoyproxy/ratelimit that an agent cannot use.
func (r *envReader) refuseOtherStores() {
	if b := r.use("BACKEND_TYPE"); b != "" && !strings.EqualFold(b, "redis") {
		r.bad("BACKEND_TYPE", fmt.Sprintf("%q: buckets can only be stored in Redis; set redis and unset this variable", b))
	}
	if r.flag("REDIS_PERSECOND") {
		r.bad("REDIS_PERSECOND", "a second Redis for per-second limits is not supported: "+
			"a region stores all its limits in one Redis; unset this and all other REDIS_PERSECOND_ variables")
	}
	for _, name := range []string{"REDIS_AWS_IAM_AUTH", "REDIS_GCP_IAM_AUTH"} {
		if r.flag(name) {
			r.bad(name, noIAM+", and unset this variable")
		}
	}
}
