package webapi

import (
	"net/url"
	"strings"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"

	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// queries has the requests of the routes of proto/http.yaml that take a query.
var queries = map[string]proto.Message{
	"/v1/customers":     (*quoratev1.ListCustomersRequest)(nil),
	"/v1/customers/get": (*quoratev1.GetCustomerRequest)(nil),
	"/v1/usage":         (*quoratev1.ExportUsageRequest)(nil),
	"/v1/events":        (*quoratev1.ListEventsRequest)(nil),
	"/v1/blocks":        (*quoratev1.ListBlocksRequest)(nil),
}

// checkQuery refuses unknown parameters. The library ignores them, so a misspelt period would export the present one. It can be given
// another parser only for the whole process.
func checkQuery(u *url.URL) error {
	request, ok := queries[u.Path]
	if !ok {
		return nil
	}
	fields := request.ProtoReflect().Descriptor().Fields()
	for name := range u.Query() {
		field, _, _ := strings.Cut(name, "[")
		if fields.ByTextName(field) != nil || fields.ByJSONName(field) != nil {
			continue
		}
		known := make([]string, fields.Len())
		for i := range known {
			if known[i] = fields.Get(i).TextName(); fields.Get(i).IsMap() {
				known[i] += "[NAME]"
			}
		}
		return status.Errorf(codes.InvalidArgument, "unknown parameter %.100q; valid parameters: %s", name,
			strings.Join(known, ", "))
	}
	return nil
}
