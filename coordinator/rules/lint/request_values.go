package lint

import (
	"fmt"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"

	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/coordinator/rules/strictyaml"
)

var (
	methodKey = regexp.MustCompile(`(?i)^(?::|(?:request|http)[._-]?)?(?:method|verb)$`)
	methods   = []string{
		http.MethodGet, http.MethodHead, http.MethodPost, http.MethodPut, http.MethodPatch, http.MethodDelete,
		http.MethodConnect, http.MethodOptions, http.MethodTrace,
	}
)

// requestValueWarning returns a warning with the right value if no request has a descriptor's method, path or host, or
// else "". A key like `path` can also hold an application's own names, so this is no error.
func requestValueWarning(d rules.Descriptor) string {
	if d.Hashed {
		return ""
	}
	warning := func(why, right string) string {
		return fmt.Sprintf("%s %s; use %s", strictyaml.Quote(d.Value), why, suggestDescriptors("value", []string{right}))
	}
	method := strings.ToUpper(d.Value)
	u, err := url.Parse(d.Value)
	isURL := err == nil && u.Scheme != "" && u.Host != ""
	isPathKey := pathKey.MatchString(d.Key)
	switch {
	case methodKey.MatchString(d.Key) && method != d.Value && slices.Contains(methods, method) && !d.IgnoresCase:
		return warning("matches no request, because methods are sent in capitals", method)
	case hostKey.MatchString(d.Key) && isURL:
		return warning("is a URL, so it matches no request's host", u.Host)
	case isPathKey && isURL:
		return warning("is a URL, so it matches no request's path", "/"+strings.TrimPrefix(u.Path, "/"))
	case isPathKey && !strings.HasPrefix(d.Value, "/") && !strings.HasPrefix(d.Value, "*"):
		return warning("does not begin with a slash, so it matches no request's path", "/"+d.Value)
	}
	return ""
}
