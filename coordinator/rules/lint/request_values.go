package lint

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/coordinator/rules/strictyaml"
)

var (
	methodKey = regexp.MustCompile(`(?i)^(?::|(?:request|http)[._-]?)?(?:method|verb)$`)
	methods   = []string{"GET", "HEAD", "POST", "PUT", "PATCH", "DELETE", "CONNECT", "OPTIONS", "TRACE"}
	// wholeURL captures the host and the path.
	wholeURL = regexp.MustCompile(`^\w+://([^/?#]+)/?([^?#]*)`)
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
	url := wholeURL.FindStringSubmatch(d.Value)
	isPathKey := pathKey.MatchString(d.Key)
	switch {
	case methodKey.MatchString(d.Key) && method != d.Value && slices.Contains(methods, method) && !d.IgnoresCase:
		return warning("matches no request, because methods are sent in capitals", method)
	case hostKey.MatchString(d.Key) && url != nil:
		return warning("is a URL, so it matches no request's host", url[1])
	case isPathKey && url != nil:
		return warning("is a URL, so it matches no request's path", "/"+url[2])
	case isPathKey && !strings.HasPrefix(d.Value, "/") && !strings.HasPrefix(d.Value, "*"):
		return warning("does not begin with a slash, so it matches no request's path", "/"+d.Value)
	}
	return ""
}
