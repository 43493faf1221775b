package accesslog

import "slices"

// preflightHeaders has the fields of each header without which an OPTIONS request is no CORS preflight.
var preflightHeaders = [][]string{headerFields("origin"), headerFields("access_control_request_method")}

// allHeaders is the object in which Caddy logs every header of a request.
const allHeaders = "request.headers"

// isPreflight reports whether the line is of a CORS preflight. Most logs do not have its headers, and then the method
// decides, because nearly all OPTIONS requests come from browsers.
func (r *record) isPreflight(method string) bool {
	return method == "OPTIONS" && !slices.ContainsFunc(preflightHeaders, r.lacksHeader)
}

// lacksHeader reports whether the log would show a header in one of some fields, and the line does not.
func (r *record) lacksHeader(names []string) bool {
	_, value := r.first(names)
	return value == "" && (r.isLogged(allHeaders) || slices.ContainsFunc(names, r.isLogged))
}
