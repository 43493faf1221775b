package envoyrls

import (
	"bytes"
	"context"
	"encoding/binary"
	"io"
	"net"
	"strings"
	"testing"
	"time"

	rls "github.com/envoyproxy/go-control-plane/envoy/service/ratelimit/v3"
	"golang.org/x/net/http2"
	"golang.org/x/net/http2/hpack"
	"google.golang.org/grpc/peer"
	"google.golang.org/grpc/tap"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/quorate/quorate/regional/enforce"
	"github.com/quorate/quorate/regional/internal/shed"
)

// cancelledCosts returns what a paused agent finds in its socket: n costs, each followed by its cancellation. Before
// them is a request that was cancelled without a message, whose handler must end too.
func cancelledCosts(n uint32) []byte {
	var headers bytes.Buffer
	for _, field := range [][2]string{
		{":method", "POST"}, {":scheme", "http"}, {":authority", "agent"},
		{":path", rls.RateLimitService_ShouldRateLimit_FullMethodName}, {"content-type", "application/grpc"},
	} {
		hpack.NewEncoder(&headers).WriteField(hpack.HeaderField{Name: field[0], Value: field[1]})
	}
	cost, _ := proto.Marshal(asking(5000, false))
	message := append(binary.BigEndian.AppendUint32([]byte{0}, uint32(len(cost))), cost...)

	sent := bytes.NewBufferString(http2.ClientPreface)
	frames := http2.NewFramer(sent, nil)
	frames.WriteSettings()
	for i := range n + 1 {
		id := 2*i + 1
		frames.WriteHeaders(http2.HeadersFrameParam{StreamID: id, BlockFragment: headers.Bytes(), EndHeaders: true})
		if i > 0 {
			frames.WriteData(id, true, message)
		}
		frames.WriteRSTStream(id, http2.ErrCodeCancel)
	}
	return sent.Bytes()
}

func TestACostThatArrivesWithItsCancellationIsDecided(t *testing.T) {
	const costs = 50
	decided := make(chan struct{}, costs)
	_, client := start(t, Config{Decide: func(ctx context.Context, _ enforce.Request, _ *enforce.Decision) error {
		<-ctx.Done()
		decided <- struct{}{}
		return nil
	}})
	conn, err := net.Dial("tcp", client.Target())
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	if _, err := conn.Write(cancelledCosts(costs)); err != nil {
		t.Fatal(err)
	}
	for i := range costs {
		select {
		case <-decided:
		case <-time.After(30 * time.Second):
			t.Fatalf("have %d of %d costs", i, costs)
		}
	}
}

// admittingAll is the admission queue of an agent that is not overloaded.
type admittingAll struct{ refusingChecks }

func (admittingAll) Shedding() bool { return false }

func TestOnlyARecognizedCheckDoesNotLinger(t *testing.T) {
	conn := &recorded{from: strings.NewReader(http2.ClientPreface)}
	s := newScreen(conn, admittingAll{})
	io.ReadAll(s)
	caller := peer.NewContext(t.Context(), &peer.Peer{LocalAddr: screenAddr{screen: s}})
	info := &tap.Info{FullMethodName: rls.RateLimitService_ShouldRateLimit_FullMethodName}
	for _, step := range []struct {
		reason string
		wire   []byte
		want   bool
	}{
		{"a check", checkWith(t, newField), false},
		{"no message yet", headersOf(3, newField, true), true},
		{"a cost", requestWith(t, newField, asking(7, false)), true},
		{"a refund", requestWith(t, newField, asking(1, true)), true},
	} {
		conn.from = bytes.NewReader(step.wire)
		io.ReadAll(s)
		ctx, err := bouncer{s.queue}.tap(caller, info)
		if _, have := ctx.(*lingering); have != step.want || err != nil {
			t.Errorf("%s: it lingers: %t, with the error %v", step.reason, have, err)
		}
		stopLingering(ctx)
	}
}

func TestTheScreenParsesNoPlainCheck(t *testing.T) {
	withOwnHits := asking(0, false)
	withOwnHits.Descriptors[0].HitsAddend = wrapperspb.UInt64(1)
	for _, tt := range []struct {
		reason     string
		request    *rls.RateLimitRequest
		want       shed.Kind
		wantParsed bool
	}{
		{"no hits", asking(0, false), shed.Check, false},
		{"one hit", asking(1, false), shed.Check, false},
		{"a cost", asking(2, false), shed.Cost, true},
		{"a cost of one descriptor", withOwnHits, shed.Cost, true},
		{"a refund", asking(1, true), shed.Settlement, true},
	} {
		var s screen
		have, ok := s.kindOf(marshalled(t, tt.request))
		if isParsed := s.peeked.size > 0; !ok || have != tt.want || isParsed != tt.wantParsed {
			t.Errorf("%s: have %v, %t; it was parsed: %t", tt.reason, have, ok, isParsed)
		}
	}
}

func TestACheckWhoseCallerIsGoneIsNotDecided(t *testing.T) {
	s, _ := start(t, Config{Decide: func(context.Context, enforce.Request, *enforce.Decision) error {
		t.Error("it was decided")
		return nil
	}})
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	readCheck := func(c any) error { return c.(*call).read(marshalled(t, asking(0, false))) }
	if _, err := handle(s, ctx, readCheck, nil); err == nil {
		t.Error("want an error")
	}
}
