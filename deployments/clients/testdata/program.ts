// Passes the calls of the tests on to the Node client, and serves routes behind its middleware.

import express from "express";
import { Hono } from "hono";
import { Client, InvalidError, limitExpress, limitFetch, limitHono, type Config, type Descriptors } from "quorate-client";

interface Call {
  url: string;
  on_failure: Config["onFailure"];
  token: string;
  timeout_ms: number;
  word: string;
  descriptors: Descriptors;
  hits: number;
  override?: string;
  most_ms: number;
  reservation: string;
}

async function ask(call: Call): Promise<object> {
  const { url, token, descriptors, hits, override } = call;
  const client = new Client({ url, domain: "tests", onFailure: call.on_failure, token, timeoutMs: call.timeout_ms });
  switch (call.word) {
    case "check":
      return client.check(descriptors, { hits, override });
    case "wait":
      return client.wait(descriptors, call.most_ms, { hits, override });
    case "reserve":
      return client.reserve(descriptors, hits, { override });
  }
  return client.settle(call.reservation, hits);
}

const app = express();
app.post("/call", express.json(), async (request, response) => {
  const invalid = (error: unknown) => {
    if (error instanceof InvalidError) return { invalid: error.message };
    throw error;
  };
  response.json(await ask(request.body as Call).catch(invalid));
});

/** Serves a fetch handler through Express. */
function bridge(handler: (request: Request) => Response | Promise<Response>): express.RequestHandler {
  return async (request, response) => {
    const answer = await handler(new Request("http://program/", { headers: request.headers as Record<string, string> }));
    response.status(answer.status).setHeaders(answer.headers).end(await answer.text());
  };
}

type Field = string | null | undefined;
const describe = (key: Field, value: Field) => (key ? { [key]: value } : undefined);
const hits = (field: Field) => Number(field ?? 1);

const { AGENT = "", NOBODY = "", TOKEN, PORT } = process.env;
const clients = {
  agent: new Client({ url: AGENT, domain: "tests", onFailure: "deny", timeoutMs: 60_000, token: TOKEN }),
  tokenless: new Client({ url: AGENT, domain: "tests", onFailure: "allow", timeoutMs: 60_000 }),
  allow: new Client({ url: NOBODY, domain: "tests", onFailure: "allow" }),
  deny: new Client({ url: NOBODY, domain: "tests", onFailure: "deny" }),
};
for (const [name, client] of Object.entries(clients)) {
  app.use(`/express/${name}`, limitExpress(client, (r) => describe(r.get("X-Key"), r.get("X-Value")), (r) => hits(r.get("X-Hits"))));
  app.get(`/express/${name}`, (_, response) => void response.send("served"));

  const hono = new Hono();
  hono.use(limitHono(client, (c) => describe(c.req.header("X-Key"), c.req.header("X-Value")), (c) => hits(c.req.header("X-Hits"))));
  hono.get("/", () => new Response("served"));
  app.get(`/hono/${name}`, bridge(hono.fetch));

  const immutable = () => fetch("data:,served");
  const handler = limitFetch(client, (r) => describe(r.headers.get("X-Key"), r.headers.get("X-Value")), immutable, (r) => hits(r.headers.get("X-Hits")));
  app.get(`/fetch/${name}`, bridge(handler));
}
app.listen(Number(PORT), "127.0.0.1");
