// Package webgate has what the two kinds of net/http middleware do alike: that of package httplimit, and that of
// package client. It imports only the standard library, as the client does.
package webgate

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
)

// IsPreflight reports whether a browser asks if it may send a request. It sends no credentials with that question.
func IsPreflight(r *http.Request) bool {
	hasFields := r.Header.Get("Origin") != "" && r.Header.Get("Access-Control-Request-Method") != ""
	return r.Method == http.MethodOptions && hasFields
}

// Paths are paths like /healthz, and folders like /static/*.
type Paths []string

// Check returns an error for the first one that is neither.
func (all Paths) Check() error {
	if p, ok := all.FirstInvalid(); ok {
		return fmt.Errorf("cannot exclude %q: use a path like /healthz, or /static/*", p)
	}
	return nil
}

// FirstInvalid returns the path that Check reports, if there is one.
func (all Paths) FirstInvalid() (path string, ok bool) {
	for _, p := range all {
		if !strings.HasPrefix(p, "/") || strings.Contains(strings.TrimSuffix(p, "/*"), "*") {
			return p, true
		}
	}
	return "", false
}

// Has reports whether a request is for one of the paths, or below one of the folders.
func (all Paths) Has(r *http.Request) bool { return all.Matches(r.URL.Path) }

// Matches is Has for a path.
func (all Paths) Matches(path string) bool {
	matches := slices.ContainsFunc(all, func(p string) bool {
		folder, isFolder := strings.CutSuffix(p, "*")
		return p == path || isFolder && strings.HasPrefix(path, folder)
	})
	// /static/../orders may lead to another route.
	return matches && !slices.Contains(strings.Split(path, "/"), "..")
}
