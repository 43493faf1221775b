package envoyrls

import (
	"bytes"
	"context"

	rls "github.com/envoyproxy/go-control-plane/envoy/service/ratelimit/v3"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/encoding"
	"google.golang.org/grpc/encoding/proto"
	"google.golang.org/grpc/mem"
	"google.golang.org/grpc/status"

	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/enforce"
	"github.com/quorate/quorate/regional/internal/shed"
	"github.com/quorate/quorate/regional/internal/stack"
)

// call is one request and the decision on it. Its memory is used again for later requests.
type call struct {
	request  enforce.Request
	entries  []rules.Entry // of all descriptors
	parts    parts         // of the message, also those that were not kept
	bad      error         // the request is invalid: rules.ErrOverride, ErrQuotaMode or enforce.ErrTooManyDescriptors
	mode     quotaMode     // as it was sent
	unknown  []unknownField
	decision enforce.Decision
	reply    []byte
	size     int // of the request in bytes
}

// String keeps gRPC's traces from reading memory that another request uses by then.
func (c *call) String() string { return "RateLimitRequest" }

// maxKept is the largest request, in bytes, whose memory is used again.
const maxKept = 4 << 10

// done ends a call.
func (s *Server) done(c *call) {
	if c.size <= maxKept {
		s.calls.Put(c)
	}
}

// answer decides on the request in c and returns the reply. The reply shares no memory with c.
func (s *Server) answer(ctx context.Context, c *call) (reply, error) {
	if len(c.unknown) > 0 {
		s.unknown.report(c.unknown)
	}
	if c.bad != nil {
		return nil, c.bad
	}
	err := s.cfg.Decide(ctx, c.request, &c.decision)
	if err != nil {
		return nil, err
	}
	of := &c.request
	if !s.cfg.Metadata {
		of = nil
	}
	c.reply, err = write(c.reply[:0], &c.decision, s.cfg.Headers, of)
	c.reply = appendNumber(c.reply, responseQuotaMode, uint64(c.mode))
	return bytes.Clone(c.reply), err
}

// reply is a RateLimitResponse as it is sent.
type reply []byte

// service is Envoy's service. Its messages are calls and replies instead of generated types.
func service() *grpc.ServiceDesc {
	desc := rls.RateLimitService_ServiceDesc
	desc.HandlerType = (*any)(nil)
	desc.Methods = []grpc.MethodDesc{{MethodName: "ShouldRateLimit", Handler: handle}}
	return &desc
}

// errTimedOut leaves a request to the gateway's failure mode. A denial would tell its client they are over a limit.
var errTimedOut = status.Error(codes.DeadlineExceeded, "the region's Redis did not respond in time for this check")

// handle answers one request of an Envoy.
func handle(srv any, ctx context.Context, read func(any) error, _ grpc.UnaryServerInterceptor) (any, error) {
	stack.Reserve() // a request that finds all workers busy has a new goroutine
	s := srv.(*Server)
	c := s.calls.Get().(*call)
	defer s.done(c)
	if err := read(c); err != nil {
		return nil, err
	}
	ctx, isGone := stopLingering(ctx)
	if isGone && shed.KindOf(&c.request) == shed.Check {
		return nil, toStatus(ctx, ctx.Err())
	}
	r, err := s.answer(ctx, c)
	if err == nil && c.decision.TimedOut {
		return nil, errTimedOut
	}
	if err == nil && c.decision.Over && c.decision.Degraded {
		// After the deadline, this denial may only say that the time was over. A busy Envoy can still read it before its
		// own timer fires, and must then apply its failure mode.
		err = ctx.Err()
	}
	if err != nil {
		return nil, toStatus(ctx, err)
	}
	return r, nil
}

// codec reads calls and writes replies. For all other messages it is gRPC's.
type codec struct{ encoding.CodecV2 }

func newCodec() codec { return codec{encoding.GetCodecV2(proto.Name)} }

func (c codec) Unmarshal(data mem.BufferSlice, to any) error {
	call, ok := to.(*call)
	if !ok {
		return c.CodecV2.Unmarshal(data, to)
	}
	buf := data.MaterializeToBuffer(mem.DefaultBufferPool())
	defer buf.Free()
	return call.read(buf.ReadOnlyData())
}

func (c codec) Marshal(m any) (mem.BufferSlice, error) {
	if r, ok := m.(reply); ok {
		return mem.BufferSlice{mem.SliceBuffer(r)}, nil
	}
	return c.CodecV2.Marshal(m)
}
