//go:build gateways

package gateways

import (
	"bytes"
	"fmt"
	"io"
	"net"
	"net/http"
	"regexp"
	"strings"
	"testing"
	"time"

	"golang.org/x/net/websocket"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"

	"github.com/quorate/quorate/deployments/internal/e2e/harness"
	"github.com/quorate/quorate/deployments/quoratetest"
	v1 "github.com/quorate/quorate/proto/quorate/v1"
)

// socketKind is a WebSocket whose turns the hook checks. estimate is what a turn reserves beside its prompt.
type socketKind struct {
	name, path, lastEvent string
	estimate              int
}

var socketKinds = []socketKind{
	{"responses", "/v1/responses?model=standin", "response.completed", 1000},
	{"responses over HTTP", "/v1/responses?model=socketless", "response.completed", 1000},
	{"realtime", "/v1/realtime?model=voice", "response.done", 0},
}

// reserved is what so many turns with a short prompt reserve.
func (k socketKind) reserved(turns int) span {
	if k.estimate == 0 {
		return exactly(0)
	}
	return about(turns * k.estimate)
}

// testSockets gives each case an organisation with a budget.
func testSockets(t *testing.T, c *quoratetest.Cluster, books *hookBooks, proxy string, budget int) {
	const long = 2000 // tokens of longPrompt
	longPrompt := strings.Repeat(" tree", long)
	wanted := map[string][2]span{}
	run := func(name string, k socketKind, reserved, charged span, talk func(*socket)) {
		t.Run(name+" on "+k.name, func(t *testing.T) {
			organisation := strings.ReplaceAll(name+" on "+k.name, " ", "-")
			s := customer{t, proxy, organisation}.open(k.path)
			talk(s)
			s.close()
			books.await(t, organisation, reserved, charged)
			wanted[organisation] = [2]span{reserved, charged}
		})
	}
	for _, k := range socketKinds {
		answer := func(s *socket, turns int) {
			for range turns {
				s.ask("FINISH", k.lastEvent)
			}
			books.await(s.t, s.name, k.reserved(turns), exactly(turns*answerTokens)) // while the socket is open
		}
		run("a used-up budget", k, k.reserved(2), exactly(2*answerTokens), func(s *socket) {
			answer(s, 2)
			spend(s.t, c, "organisation="+s.name, budget-2*answerTokens)
			s.ask("FINISH", "rate_limit_exceeded")
			s.ask("FINISH", "rate_limit_exceeded")
		})
		run("a block", k, k.reserved(1), exactly(answerTokens), func(s *socket) {
			answer(s, 1)
			blockOrganisation(s.t, c, s.name)
			s.ask("FINISH", "rate_limit_exceeded")
		})
		if k.estimate == 0 {
			continue
		}
		run("a refusal by the model", k, about(long+k.estimate), exactly(0), func(s *socket) {
			s.ask("REFUSE"+longPrompt, `"error"`)
			books.await(s.t, s.name, about(long+k.estimate), exactly(0))
		})
		run("leaving a turn", k, about(long+k.estimate), about(long), func(s *socket) {
			s.ask("BABBLE"+longPrompt, "response.created")
		})
	}
	run("turns at once", socketKinds[0], about(budget-1000), span{1, 40}, func(s *socket) {
		turn := fmt.Sprintf(`{"type": "response.create", "input": "BABBLE", "max_output_tokens": %d}`, budget-1000)
		s.send(turn)
		s.await("response.created")
		s.send(turn)
		s.await("rate_limit_exceeded")
	})
	for name, path := range map[string]string{
		"translations": "/v1/realtime/translations?model=voice", "live sessions": "/v1/live/sessions",
		"a pass-through route": "/openai_passthrough/v1/responses",
	} {
		run("a refusal", socketKind{name: name, path: path}, exactly(0), exactly(0), func(s *socket) {
			_ = websocket.Message.Send(s.conn, `{"type": "session.start", "session": {"model": "voice"}}`) // it may be closed
			s.await("quorate: the turns of this WebSocket cannot be limited")
		})
	}

	// LiteLLM books a session when it closes. It logs in order, so it has done that once a later call is booked.
	customer{t, proxy, "later"}.call("POST /v1/responses", `{"model": "standin", "input": "hello"}`, http.StatusOK)
	books.await(t, "later", about(1000), exactly(answerTokens))
	for organisation, want := range wanted {
		books.await(t, organisation, want[0], want[1])
	}
}

// blockOrganisation returns once the first region enforces the block.
func blockOrganisation(t *testing.T, c *quoratetest.Cluster, name string) {
	t.Helper()
	conn, err := grpc.NewClient(c.CoordinatorAddr, grpc.WithTransportCredentials(insecure.NewCredentials()))
	harness.Must(t, err)
	defer conn.Close()
	keys := []*v1.BlockKey{{Entries: []*v1.Entry{{Key: "organisation", Value: name}}}}
	_, err = v1.NewBlocksClient(conn).AddBlocks(t.Context(), &v1.AddBlocksRequest{Domain: "budgets", Keys: keys})
	harness.Must(t, err)
	client := from(t, "127.0.0.1")
	harness.Await(t, name+" is blocked", func() error {
		status, _ := client.get(c.Regions[0].URL + "/v1/check?domain=budgets&hits=0&descriptor=organisation=" + name)
		if status == http.StatusOK {
			return fmt.Errorf("a check has status %d", status)
		}
		return nil
	})
}

// socket is a customer's WebSocket to a proxy.
type socket struct {
	customer
	conn     *websocket.Conn
	received bytes.Buffer // the raw bytes, because conn hides the reason in a close frame
}

func (c customer) open(path string) *socket {
	c.t.Helper()
	address := strings.TrimPrefix(c.proxy, "http://")
	config, err := websocket.NewConfig("ws://"+address+path, c.proxy)
	harness.Must(c.t, err)
	config.Header.Set("Authorization", "Bearer "+c.name+"//")
	tcp, err := net.Dial("tcp", address)
	harness.Must(c.t, err)
	c.t.Cleanup(func() { tcp.Close() })
	tcp.SetDeadline(time.Now().Add(2 * time.Minute))
	s := &socket{customer: c}
	s.conn, err = websocket.NewClient(config, struct {
		io.Reader
		io.WriteCloser
	}{io.TeeReader(tcp, &s.received), tcp})
	harness.Must(c.t, err)
	return s
}

func (s *socket) close() { _ = s.conn.Close() } // the proxy may have closed it

func (s *socket) send(frame string) {
	s.t.Helper()
	harness.Must(s.t, websocket.Message.Send(s.conn, frame))
}

// ask begins a turn, and waits for an event.
func (s *socket) ask(input, event string) {
	s.t.Helper()
	s.send(fmt.Sprintf(`{"type": "response.create", "input": %q}`, input))
	s.await(event)
}

// await reads until a frame has a text. The socket and the turn must not end before.
func (s *socket) await(text string) {
	s.t.Helper()
	for {
		var frame string
		err := websocket.Message.Receive(s.conn, &frame)
		if err != nil {
			_, _ = io.Copy(io.Discard, s.conn) // the rest of a close frame
			frame = s.received.String()
		}
		if strings.Contains(frame, text) {
			return
		}
		if err != nil || endOfTurn.MatchString(frame) {
			s.t.Fatalf("have %v and %q, want %s", err, frame, text)
		}
	}
}

var endOfTurn = regexp.MustCompile(`"type": ?"(error|response\.completed|response\.done)"`)
