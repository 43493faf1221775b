package webapi

import (
	"fmt"
	"net/url"
	"strings"

	"github.com/grpc-ecosystem/grpc-gateway/v2/runtime"
	"github.com/grpc-ecosystem/grpc-gateway/v2/utilities"
	"google.golang.org/protobuf/proto"
)

// strictQuery refuses unknown parameters. The library ignores them, so a misspelt period would export the present one.
type strictQuery struct{}

// Parse implements runtime.QueryParameterParser.
func (strictQuery) Parse(msg proto.Message, values url.Values, filter *utilities.DoubleArray) error {
	fields := msg.ProtoReflect().Descriptor().Fields()
	for name := range values {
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
		return fmt.Errorf("unknown parameter %.100q; known here: %s", name, strings.Join(known, ", "))
	}
	return new(runtime.DefaultQueryParser).Parse(msg, values, filter)
}
