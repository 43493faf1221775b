//go:build clients

package clients

import (
	"fmt"
	"io"
	"net/http"
	"strconv"
	"strings"
	"testing"

	"github.com/quorate/quorate/deployments/internal/e2e/harness"
)

// Applications that stream. Node's has the handler of docs/clients.md, and Python's does the same. Their model yields
// 7 tokens. It ends the first answer, fails in the second, and then goes on slowly for as long as the customer stays.
const (
	pythonChat = `import asyncio, itertools
calls = itertools.count(1)
async def generate(max_tokens):
    call = next(calls)
    for _ in range(7):
        yield "word "
    if call == 2:
        raise OSError("the model fails")
    while call == 3:
        await asyncio.sleep(0.2)
        yield "word "
import os
from contextlib import asynccontextmanager
from fastapi import FastAPI, Header
from fastapi.responses import JSONResponse, StreamingResponse
from quorate import AsyncClient
quorate = AsyncClient("http://127.0.0.1:8080", domain="shop", on_failure="allow", timeout=1,
                      token=os.environ["QUORATE_CLIENT_TOKEN"])

@asynccontextmanager
async def lifespan(app):
    yield
    await quorate.aclose()  # delivers the pending settlements

app = FastAPI(lifespan=lifespan)

@app.get("/chat")
async def chat(x_api_key: str = Header(), x_customer: str = Header()):
    decision = await quorate.reserve([{"api_key": x_api_key}, {"tokens": x_customer}], [1, 2000])
    if not decision:
        return JSONResponse(decision.problem, decision.problem["status"], decision.headers)

    async def stream():
        used = 0
        try:
            async for token in generate(max_tokens=2000):
                used += 1
                yield token
        finally:  # also if the model fails, or the customer leaves
            await quorate.settle(decision.reservation, [1, used])

    return StreamingResponse(stream(), headers=decision.headers)
`
	nodeChat = `import express from "express";
import { setTimeout } from "node:timers/promises";
const app = express();
let calls = 0;
async function* generate() {
  const call = ++calls;
  for (let i = 0; i < 7; i++) yield "word ";
  await setTimeout(10);
  if (call === 2) throw new Error("the model fails");
  while (call === 3) yield await setTimeout(200, "word ");
}
MANUAL`
)

// testStreamOfTheManual wants each stream to cost its tokens, and not its estimate of 2,000.
func testStreamOfTheManual(t *testing.T, p *project, agent, language, file, application string) {
	handler := firstBlock(t, "docs/clients.md", "## Costs that are known afterwards", "js")
	application = strings.Replace(application, "MANUAL", handler, 1)
	harness.Write(t, p.dir, file, patient(agent).Replace(application))
	chat := p.start(t, "chat", "QUORATE_CLIENT_TOKEN="+token) + "/chat"
	for _, c := range []struct {
		customer    string
		least, most int
	}{{"ends", 7, 7}, {"fails", 7, 7}, {"leaves", 7, 1000}} {
		customer := language + "-" + c.customer
		req, err := http.NewRequestWithContext(t.Context(), http.MethodGet, chat, nil)
		must(t, err)
		req.Header = http.Header{"X-Api-Key": {customer}, "X-Customer": {customer}}
		resp, err := http.DefaultClient.Do(req)
		must(t, err)
		_, err = io.ReadFull(resp.Body, make([]byte, 7*len("word ")))
		must(t, err)
		resp.Body.Close()
		must(t, harness.Retry(func() error {
			r := harness.Get(t, agent+"/v1/check?domain=shop&hits=0&tokens="+customer, "Authorization", "Bearer "+token)
			left, _ := strconv.Atoi(r.Header.Get("X-RateLimit-Remaining"))
			if used := 2_000_000 - left; used < c.least || used > c.most {
				return fmt.Errorf("%s has used %d tokens: %+v", customer, used, r)
			}
			return nil
		}))
	}
}
