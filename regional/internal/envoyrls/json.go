package envoyrls

import (
	"context"
	"errors"
	"fmt"
	"sync"

	rls "github.com/envoyproxy/go-control-plane/envoy/service/ratelimit/v3"
	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protodesc"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/reflect/protoregistry"
	"google.golang.org/protobuf/types/descriptorpb"
	"google.golang.org/protobuf/types/dynamicpb"

	"github.com/quorate/quorate/coordinator/rules/normal"
)

// ErrBadMessage means that the text is not a RateLimitRequest.
var ErrBadMessage = errors.New("message is not a JSON RateLimitRequest")

// JSON answers a request in protobuf's JSON mapping. The error is ErrBadMessage, ErrQuotaMode, rules.ErrOverride,
// enforce.ErrTooManyDescriptors or one of Decide.
func (s *Server) JSON(ctx context.Context, body []byte) (text []byte, over bool, err error) {
	if err := partsOfJSON(body).check(); err != nil {
		return nil, false, err
	}
	m, err := parseJSON(normal.JSON(body))
	if err != nil {
		return nil, false, fmt.Errorf("%w: %w", ErrBadMessage, err)
	}
	c := s.calls.Get().(*call)
	defer s.done(c)
	wire, err := proto.Marshal(m)
	if err == nil {
		err = c.read(wire)
	}
	if err != nil {
		return nil, false, fmt.Errorf("read RateLimitRequest: %w", err)
	}
	r, err := s.answer(ctx, c)
	if err != nil {
		return nil, false, err
	}
	var out proto.Message = new(rls.RateLimitResponse)
	if c.mode != modeDefault {
		out = withQuotaMode(out)
	}
	err = proto.Unmarshal(r, out)
	if err == nil {
		text, err = protojson.Marshal(out)
	}
	if err != nil {
		return nil, false, fmt.Errorf("encode RateLimitResponse: %w", err)
	}
	return text, c.decision.Over, nil
}

// parseJSON returns the RateLimitRequest in some text. It tries the generated message first, which is faster.
func parseJSON(text []byte) (proto.Message, error) {
	var m proto.Message = new(rls.RateLimitRequest)
	if protojson.Unmarshal(text, m) == nil {
		return m, nil
	}
	m = withQuotaMode(m)
	return m, protojson.Unmarshal(text, m)
}

// withQuotaMode returns an empty message like a generated one, but with the field quota_mode.
func withQuotaMode(generated proto.Message) proto.Message {
	return dynamicpb.NewMessage(protocol().Messages().ByName(generated.ProtoReflect().Descriptor().Name()))
}

// protocol returns Envoy's rls.proto with its quota modes.
var protocol = sync.OnceValue(func() protoreflect.FileDescriptor {
	published := rls.File_envoy_service_ratelimit_v3_rls_proto
	if published.Enums().ByName("QuotaMode") != nil { // a program that embeds an agent can have newer messages
		return published
	}
	file := protodesc.ToFileDescriptorProto(published)
	enum := &descriptorpb.EnumDescriptorProto{Name: new("QuotaMode")}
	for number, name := range modeNames {
		enum.Value = append(enum.Value, &descriptorpb.EnumValueDescriptorProto{Name: &name, Number: new(int32(number))})
	}
	file.EnumType = append(file.EnumType, enum)
	tags := map[string]tag{"RateLimitRequest": requestQuotaMode, "RateLimitResponse": responseQuotaMode}
	for _, message := range file.GetMessageType() {
		if t, ok := tags[message.GetName()]; ok {
			message.Field = append(message.Field, &descriptorpb.FieldDescriptorProto{
				Name: new("quota_mode"), Number: new(int32(t.number())),
				Type: descriptorpb.FieldDescriptorProto_TYPE_ENUM.Enum(), TypeName: enum.Name,
			})
		}
	}
	extended, err := protodesc.NewFile(file, protoregistry.GlobalFiles)
	if err != nil { // the generated messages have given these numbers to other fields
		return published
	}
	return extended
})
