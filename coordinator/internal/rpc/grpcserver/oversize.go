package grpcserver

import (
	"bytes"
	"context"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/encoding"
	protocodec "google.golang.org/grpc/encoding/proto"
	"google.golang.org/grpc/mem"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"

	"github.com/quorate/quorate/coordinator/internal/webapi"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// An empty row takes two bytes on the wire, but two hundred in memory. The server therefore counts the fields of a
// billing request before it decodes them.

// maxFields holds the limits, by the .proto file that declares the request.
var maxFields = map[protoreflect.FileDescriptor]int{
	quoratev1.File_quorate_v1_customers_proto: webapi.MaxParts,
	quoratev1.File_quorate_v1_usage_proto:     webapi.MaxParts,
	quoratev1.File_quorate_v1_blocks_proto:    webapi.MaxPartsOfBlocks,
}

// oversizedMarker replaces the content of a request with too many fields, because a codec cannot set the status code of
// its error.
var oversizedMarker = protowire.AppendVarint(
	protowire.AppendTag(nil, protowire.MaxValidNumber, protowire.VarintType), 1)

// countingCodec wraps the default codec, and skips decoding a request with too many fields.
type countingCodec struct{ encoding.CodecV2 }

func newCountingCodec() countingCodec { return countingCodec{encoding.GetCodecV2(protocodec.Name)} }

func (c countingCodec) Unmarshal(data mem.BufferSlice, v any) error {
	if m, ok := v.(proto.Message); ok {
		desc := m.ProtoReflect().Descriptor()
		limit, bounded := maxFields[desc.ParentFile()]
		if bounded && data.Len() > limit && countFields(data.Materialize(), desc) > limit {
			m.ProtoReflect().SetUnknown(oversizedMarker)
			return nil
		}
	}
	return c.CodecV2.Unmarshal(data, v)
}

// countFields counts the fields of an encoded message, recursively. Like the decoder, it stops at the first malformed
// one.
func countFields(wire []byte, desc protoreflect.MessageDescriptor) (fields int) {
	for len(wire) > 0 {
		number, wireType, length := protowire.ConsumeField(wire)
		if length < 0 {
			break
		}
		fields++
		field := desc.Fields().ByNumber(number)
		if field != nil && field.Message() != nil && !field.IsMap() && wireType == protowire.BytesType {
			_, _, tag := protowire.ConsumeTag(wire)
			inner, _ := protowire.ConsumeBytes(wire[tag:])
			fields += countFields(inner, field.Message())
		}
		wire = wire[length:]
	}
	return fields
}

// refuseOversized is an interceptor that rejects the requests marked by countingCodec.
func refuseOversized(ctx context.Context, req any, _ *grpc.UnaryServerInfo, handle grpc.UnaryHandler) (any, error) {
	if m, ok := req.(proto.Message); ok && bytes.Equal(m.ProtoReflect().GetUnknown(), oversizedMarker) {
		return nil, status.Error(codes.InvalidArgument, webapi.ErrParts.Error())
	}
	return handle(ctx, req)
}
