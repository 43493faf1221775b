package webapi

import (
	"net/url"
	"strings"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"

	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// queries maps each route in proto/http.yaml that takes query parameters to its request type.
var queries = map[string]proto.Message{
	"/v1/customers":     (*quoratev1.ListCustomersRequest)(nil),
	"/v1/customers/get": (*quoratev1.GetCustomerRequest)(nil),
	"/v1/usage":         (*quoratev1.ExportUsageRequest)(nil),
	"/v1/events":        (*quoratev1.ListEventsRequest)(nil),
	"/v1/blocks":        (*quoratev1.ListBlocksRequest)(nil),
}

// checkQuery rejects unknown parameters. grpc-gateway ignores them, so misspelling "period" would silently export the
// current period. Its query parser can only be replaced process-wide.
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
			known[i] = fields.Get(i).TextName()
			if fields.Get(i).IsMap() {
				known[i] += "[NAME]"
			}
		}
		return status.Errorf(codes.InvalidArgument, "unknown parameter %.100q; valid parameters: %s", name,
			strings.Join(known, ", "))
	}
	return nil
}
