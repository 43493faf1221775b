package webapi

import (
	"net/url"
	"strings"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
)

// expandPairs rewrites map parameters from the OpenAPI form, keys=NAME%3DVALUE, to the form that the generated routes
// parse, keys[NAME]=VALUE.
func expandPairs(u *url.URL) error {
	request, ok := queries[u.Path]
	if !ok {
		return nil
	}
	query, err := url.ParseQuery(u.RawQuery)
	if err != nil {
		return status.Errorf(codes.InvalidArgument, "invalid query string: %v", err)
	}
	fields := request.ProtoReflect().Descriptor().Fields()
	for i := range fields.Len() {
		if !fields.Get(i).IsMap() {
			continue
		}
		field := fields.Get(i).TextName()
		for _, pair := range query[field] {
			name, value, ok := strings.Cut(pair, "=")
			if !ok || name == "" {
				return status.Errorf(codes.InvalidArgument, "%s: invalid value %.100q; use NAME=VALUE", field, pair)
			}
			query.Add(field+"["+name+"]", value)
		}
		query.Del(field)
	}
	u.RawQuery = query.Encode()
	return nil
}
