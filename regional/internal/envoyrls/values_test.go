package envoyrls

import (
	"bytes"
	"context"
	"strings"
	"testing"
	"time"

	common "github.com/envoyproxy/go-control-plane/envoy/extensions/common/ratelimit/v3"
	rls "github.com/envoyproxy/go-control-plane/envoy/service/ratelimit/v3"
	"google.golang.org/grpc"
	"google.golang.org/grpc/encoding"
	"google.golang.org/grpc/mem"
	"google.golang.org/grpc/metadata"

	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/enforce"
)

// An Envoy lets requests pass after an error, so no value that a client can send may cause one.
func TestEveryValueIsDecided(t *testing.T) {
	have := ""
	s, conn := start(t, Config{Metadata: true, Decide: func(_ context.Context, r enforce.Request, d *enforce.Decision) error {
		have = r.Descriptors[0].Entries[0].Value
		*d = enforce.Decision{Statuses: []enforce.Status{{Rule: &rules.Rule{}, Limit: limit(1, time.Second)}}}
		return nil
	}})
	long := strings.Repeat("x", 8<<20) // an Envoy takes no more from a client
	for sent, want := range map[string]string{
		"": "", "\x00\x01\t": "\x00\x01\t", "ann\xff": "ann%FF", "\xc3\xc3(": "%C3%C3(", "\xed\xa0\x80": "%ED%A0%80",
		long: long,
	} {
		// protobuf for Go writes no such text, but Envoy does: so a text of the same length is replaced.
		stands := strings.Repeat("V", len(sent))
		wire := marshalled(t, &rls.RateLimitRequest{Domain: "d", Descriptors: []*common.RateLimitDescriptor{descriptor("a", stands)}})
		wire = bytes.Replace(wire, []byte(stands), []byte(sent), 1)
		ctx := metadata.AppendToOutgoingContext(t.Context(), "tracestate", strings.Repeat("x", 100<<10)) // also from the client
		var answer rls.RateLimitResponse
		err := conn.Invoke(ctx, rls.RateLimitService_ShouldRateLimit_FullMethodName, raw(wire), &answer, grpc.ForceCodecV2(rawCodec{encoding.GetCodecV2("proto")}), grpc.MaxCallRecvMsgSize(16<<20))
		if err != nil || have != want || answer.OverallCode != rls.RateLimitResponse_OK {
			t.Errorf("%.20q: have %.20q, %v", sent, have, err)
		}
		if strings.ContainsAny(sent, "\x00") || sent == long {
			continue
		}
		have = ""
		if _, _, err := s.JSON(t.Context(), []byte(`{"domain":"d","descriptors":[{"entries":[{"key":"a","value":"`+sent+`"}]}]}`)); err != nil || have != want {
			t.Errorf("%q as JSON: have %q, %v", sent, have, err)
		}
	}
}

// raw is a message that is on the wire as it is.
type raw []byte

type rawCodec struct{ encoding.CodecV2 }

func (rawCodec) Marshal(m any) (mem.BufferSlice, error) {
	return mem.BufferSlice{mem.SliceBuffer(m.(raw))}, nil
}
