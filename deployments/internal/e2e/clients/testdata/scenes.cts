// What only the Node client has to get right. This file is CommonJS, so it also shows that require() works.

import assert = require("node:assert/strict");
import events = require("node:events");
import http = require("node:http");
import net = require("node:net");
import quorate = require("quorate-client");

const settings = { url: process.env.AGENT ?? "", domain: "tests", onFailure: "allow", timeoutMs: 60_000 } as const;

async function burst(client: quorate.Client, checks: number): Promise<Record<string, number>> {
  const counts: Record<string, number> = {};
  for (const d of await Promise.all(Array.from({ length: checks }, () => client.check({ closed: "node" })))) {
    const outcome = `${d.reason} ${d.allowed}`;
    counts[outcome] = (counts[outcome] ?? 0) + 1;
  }
  return counts;
}

async function flood(): Promise<void> {
  const client = new quorate.Client(settings);
  assert.deepEqual(await burst(client, 600), { "zero_limit false": 512, "overloaded false": 88 });
  assert.deepEqual(await burst(client, 1), { "zero_limit false": 1 });
}

async function stalledLoop(): Promise<void> {
  const checked = burst(new quorate.Client({ ...settings, timeoutMs: 4000 }), 1);
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 4100);
  assert.deepEqual(await checked, { "zero_limit false": 1 });
}

async function hangingAgent(): Promise<void> {
  const mute = net.createServer().listen(0, "127.0.0.1");
  await events.once(mute, "listening");
  const url = `http://127.0.0.1:${(mute.address() as net.AddressInfo).port}`;
  const client = new quorate.Client({ ...settings, url, timeoutMs: 50, maxInFlight: 2 });
  assert.deepEqual(await burst(client, 5), { "no_agent true": 2, "overloaded false": 3 });
  assert.deepEqual(await burst(client, 5), { "no_agent true": 5 });
}

/** The answer to a call that was given up must not reach the next one, whether it is late or cut in two. */
async function lateAnswers(): Promise<void> {
  for (const begins of [false, true]) {
    let finish: (() => void) | undefined;
    const server = http.createServer((_, response) => {
      if (finish) {
        finish();
        response.writeHead(429).end('{"reason": "mine", "retry_after_s": 1}');
        return;
      }
      if (begins) response.write('{"allowed":');
      finish = () => response.end(begins ? "true}" : '{"allowed":true}');
      giveUp.abort();
    });
    await events.once(server.listen(0, "127.0.0.1"), "listening");
    let giveUp = new AbortController();
    const client = new quorate.Client({
      ...settings,
      url: `http://127.0.0.1:${(server.address() as net.AddressInfo).port}`,
      fetch: (url, init) => fetch(url, { ...init, signal: giveUp.signal }),
    });
    assert.deepEqual(await burst(client, 1), { "no_agent true": 1 });
    giveUp = new AbortController();
    assert.deepEqual(await burst(client, 3), { "mine false": 3 });
  }
}

/** Like the fetch of some frameworks, this one repeats answers unless it is told not to. */
async function cachingFetch(): Promise<void> {
  const kept = new Map<unknown, Response>();
  const caching = async (url: string, init: RequestInit) => {
    if (init.cache === "no-store" || !kept.has(init.body)) kept.set(init.body, await fetch(url, init));
    return (kept.get(init.body) as Response).clone();
  };
  const client = new quorate.Client({ ...settings, fetch: caching });
  const allowed: boolean[] = [];
  for (let i = 0; i < 4; i++) allowed.push((await client.check({ few: "behind a cache" })).allowed);
  assert.deepEqual(allowed, [true, true, true, false]);
}

async function handlersThatReturnNothing(): Promise<void> {
  const client = new quorate.Client(settings);
  const describe = () => ({ few: "without a response" });
  const request = new Request("http://localhost/");
  assert.equal(await quorate.limitFetch(client, describe, () => undefined)(request), undefined);
  assert.equal(await quorate.limitFetch(client, describe, async () => {})(request), undefined);
  assert.equal(await quorate.limitFetch(client, describe, () => null)(request), null);
  assert.equal((await quorate.limitFetch(client, describe, () => undefined)(request))?.status, 429);
}

async function closingDrainsTheBacklog(): Promise<void> {
  let down = true;
  let settled = 0;
  const agent = async () => {
    if (down) throw new Error("refused");
    settled++;
    return Response.json({ outcome: "settled" });
  };
  const client = new quorate.Client({ ...settings, fetch: agent, log: () => {} });
  const settleMany = () => Promise.all(Array.from({ length: 20 }, () => client.settle("id", 1)));
  await settleMany();
  assert.equal(await client.close(50), 20);
  await settleMany();
  down = false;
  assert.equal(await client.close(60_000), 0);
  assert.equal(settled, 20);
}

assert.match(require.resolve("quorate-client"), /cjs/); // newer versions of Node could also require the other build
assert.throws(() => new quorate.Client({ ...settings, url: "http://ann:hush@127.0.0.1" }), /not contain a user or password$/);
void stalledLoop()
  .then(flood)
  .then(hangingAgent)
  .then(lateAnswers)
  .then(cachingFetch)
  .then(closingDrainsTheBacklog)
  .then(handlersThatReturnNothing)
  .then(() => process.exit(0));
