package rpc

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

// An empty row takes two bytes on the wire and two hundred in memory. So the server counts the parts of a billing
// system's request before it decodes them.

// mostParts has the bounds, by the file that declares the request.
var mostParts = map[protoreflect.FileDescriptor]int{
	quoratev1.File_quorate_v1_customers_proto: webapi.MostParts,
	quoratev1.File_quorate_v1_usage_proto:     webapi.MostParts,
	quoratev1.File_quorate_v1_blocks_proto:    webapi.MostPartsOfBlocks,
}

// oversized is the only content of a request that has too many parts. A codec cannot choose the status of its error.
var oversized = protowire.AppendVarint(protowire.AppendTag(nil, protowire.MaxValidNumber, protowire.VarintType), 1)

// countingCodec is the usual codec, except that it does not decode a request with too many parts.
type countingCodec struct{ encoding.CodecV2 }

func newCountingCodec() countingCodec { return countingCodec{encoding.GetCodecV2(protocodec.Name)} }

func (c countingCodec) Unmarshal(data mem.BufferSlice, v any) error {
	if m, ok := v.(proto.Message); ok {
		kind := m.ProtoReflect().Descriptor()
		most, bounded := mostParts[kind.ParentFile()]
		if bounded && data.Len() > most && countParts(data.Materialize(), kind) > most {
			m.ProtoReflect().SetUnknown(oversized)
			return nil
		}
	}
	return c.CodecV2.Unmarshal(data, v)
}

// countParts returns the number of fields in an encoded message, and in the messages that it has. It stops at the first
// one that is broken, as decoding does.
func countParts(wire []byte, kind protoreflect.MessageDescriptor) (parts int) {
	for len(wire) > 0 {
		number, wireType, length := protowire.ConsumeField(wire)
		if length < 0 {
			break
		}
		parts++
		field := kind.Fields().ByNumber(number)
		if field != nil && field.Message() != nil && !field.IsMap() && wireType == protowire.BytesType {
			_, _, tag := protowire.ConsumeTag(wire)
			inner, _ := protowire.ConsumeBytes(wire[tag:])
			parts += countParts(inner, field.Message())
		}
		wire = wire[length:]
	}
	return parts
}

// refuseOversized answers the requests that countingCodec has not decoded.
func refuseOversized(ctx context.Context, req any, _ *grpc.UnaryServerInfo, handle grpc.UnaryHandler) (any, error) {
	if m, ok := req.(proto.Message); ok && bytes.Equal(m.ProtoReflect().GetUnknown(), oversized) {
		return nil, status.Error(codes.InvalidArgument, webapi.ErrParts.Error())
	}
	return handle(ctx, req)
}
