//go:build gateways

package gateways

import (
	"fmt"
	"io"
	"net/http"
	"path"
	"strings"
	"sync"
	"time"

	"golang.org/x/net/websocket"
)

// What the stand-in reports for a finished answer, and how many words it sends of a stream that does not end.
const answerTokens, streamedWords = 640, 30

const (
	chatAnswer = `{"id": "chat-1", "object": "chat.completion", "created": 1, "model": "gpt-4o-mini",
		"choices": [{"index": 0, "finish_reason": "stop", "message": {"role": "assistant", "content": "yes"}}],
		"usage": ` + chatUsage + `}`
	chatUsage     = `{"prompt_tokens": 600, "completion_tokens": 40, "total_tokens": 640}`
	responseUsage = `{"input_tokens": 600, "output_tokens": 40, "total_tokens": 640}`
)

// standIn answers like OpenAI's API. A word in the request makes it misbehave: REFUSE, or for streams
// SILENT, ENDLESS, BABBLE and BREAK. A stream of chat ends only with FINISH.
// Jobs are finished from their second read on.
func standIn() http.HandlerFunc {
	var read sync.Map
	return func(w http.ResponseWriter, r *http.Request) {
		text, _ := io.ReadAll(r.Body)
		body, id := strings.ReplaceAll(string(text), " ", ""), path.Base(r.URL.Path)
		_, finished := read.LoadOrStore(r.URL.Path, true)
		w.Header().Set("Content-Type", "application/json")
		switch route := r.Method + " " + strings.TrimPrefix(r.URL.Path, "/v1"); {
		case r.Header.Get("Upgrade") != "":
			websocket.Server{Handler: answerTurns}.ServeHTTP(w, r)
		case strings.Contains(body, "REFUSE"):
			http.Error(w, `{"error": {"message": "no"}}`, http.StatusBadRequest)
		case strings.Contains(body, `"stream":true`):
			streamWords(w, r, body)
		case strings.HasSuffix(route, "/completions"):
			fmt.Fprint(w, strings.Replace(chatAnswer, `"index": 0,`, `"index": 0, "text": "yes",`, 1))
		case route == "POST /embeddings":
			fmt.Fprint(w, `{"object": "list", "model": "text-embedding-3-small", "data": [{"object": "embedding", "index": 0, "embedding": [0.5]}],
				"usage": {"prompt_tokens": 640, "total_tokens": 640}}`)
		case route == "POST /responses" && strings.Contains(body, `"background":true`):
			_, name, _ := strings.Cut(body, "JOB")
			fmt.Fprint(w, responseObject("resp_job"+name[:1], "queued", true, "null"))
		case route == "POST /responses", id == "resp_plain":
			fmt.Fprint(w, responseObject("resp_plain", "completed", false, responseUsage))
		case strings.HasPrefix(id, "resp_job") && finished:
			fmt.Fprint(w, responseObject(id, "completed", true, responseUsage))
		case strings.HasPrefix(id, "resp_job"):
			fmt.Fprint(w, responseObject(id, "in_progress", true, "null"))
		case id == "batch_1" && finished:
			fmt.Fprint(w, batchObject(`"completed", "output_file_id": "file-out"`))
		case route == "POST /batches", id == "batch_1":
			fmt.Fprint(w, batchObject(`"in_progress"`))
		case route == "GET /files/file-out/content":
			line := `{"id": "1", "custom_id": "1", "response": {"status_code": 200, "body": ` + strings.ReplaceAll(chatAnswer, "\n", "") + "}}\n"
			fmt.Fprint(w, line, line)
		case route == "GET /files", route == "GET /batches":
			fmt.Fprint(w, `{"object": "list", "data": [], "has_more": false}`)
		default:
			http.NotFound(w, r)
		}
	}
}

func responseObject(id, status string, background bool, usage string) string {
	return fmt.Sprintf(`{"id": %q, "object": "response", "created_at": 1, "model": "gpt-4o-mini", "status": %q, "background": %t, "output": [], "usage": %s}`,
		id, status, background, usage)
}

func batchObject(status string) string {
	return `{"id": "batch_1", "object": "batch", "endpoint": "/v1/chat/completions", "input_file_id": "file-in", "completion_window": "24h",
		"created_at": 1, "status": ` + status + "}"
}

// streamWords sends the beginning of an answer, in the format of chat or of responses.
func streamWords(w http.ResponseWriter, r *http.Request, body string) {
	w.Header().Set("Content-Type", "text/event-stream")
	word := `{"id": "chat-1", "object": "chat.completion.chunk", "created": 1, "model": "gpt-4o-mini", "choices": [{"index": 0, "delta": {"content": " word"}}]}`
	if strings.HasSuffix(r.URL.Path, "/responses") {
		fmt.Fprintf(w, "data: {\"type\": \"response.created\", \"response\": %s}\n\n", responseObject("resp_plain", "in_progress", false, "null"))
		word = `{"type": "response.output_text.delta", "item_id": "m", "output_index": 0, "content_index": 0, "delta": " word"}`
	}
	if strings.Contains(body, "SILENT") {
		_ = http.NewResponseController(w).Flush()
		asked <- struct{}{}
		<-goOn
	}
	fmt.Fprint(w, strings.Repeat("data: "+word+"\n\n", streamedWords))
	_ = http.NewResponseController(w).Flush()
	if strings.Contains(body, "FINISH") {
		last := `"delta": {}, "finish_reason": "stop"}], "usage": ` + chatUsage
		fmt.Fprintf(w, "data: %s\n\ndata: [DONE]\n\n", strings.Replace(word, `"delta": {"content": " word"}}]`, last, 1))
		return
	}
	for strings.Contains(body, "BABBLE") && r.Context().Err() == nil {
		fmt.Fprint(w, "data: "+word+"\n\n")
		_ = http.NewResponseController(w).Flush()
		time.Sleep(50 * time.Millisecond)
	}
	if strings.Contains(body, "BREAK") {
		select {
		case <-goOn:
			panic(http.ErrAbortHandler)
		case <-r.Context().Done():
		}
	}
	<-r.Context().Done()
}

// answerTurns is the stand-in's end of a Responses or Realtime socket. It does not finish a turn that says BABBLE.
func answerTurns(ws *websocket.Conn) {
	send := func(kind, response string) {
		_ = websocket.Message.Send(ws, fmt.Sprintf(`{"type": %q, "event_id": "e", "response": %s}`, kind, response))
	}
	end := "response.completed"
	if strings.HasSuffix(ws.Request().URL.Path, "/realtime") {
		end = "response.done"
	}
	for n := 0; ; n++ {
		var frame string
		if websocket.Message.Receive(ws, &frame) != nil {
			return
		}
		id := fmt.Sprint("resp_turn", n)
		switch {
		case !strings.Contains(frame, "response.create"):
		case strings.Contains(frame, "REFUSE"):
			_ = websocket.Message.Send(ws, `{"type": "error", "status": 400, "error": {"message": "no"}}`)
		case strings.Contains(frame, "BABBLE"):
			send("response.created", responseObject(id, "in_progress", false, "null"))
		default:
			send("response.created", responseObject(id, "in_progress", false, "null"))
			send(end, responseObject(id, "completed", false, responseUsage))
		}
	}
}

// The stand-in tells the client when a SILENT stream was asked for. The client tells it to go on when it has
// left that, or when it has all words of a stream that is to BREAK.
var asked, goOn = make(chan struct{}, 1), make(chan struct{}, 1)
