// What only the Node client has to get right. This file is CommonJS, so it also shows that require() works.

import assert = require("node:assert/strict");
import events = require("node:events");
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

assert.match(require.resolve("quorate-client"), /cjs/); // newer versions of Node could also require the other build
assert.throws(() => new quorate.Client({ ...settings, url: "http://ann:hush@127.0.0.1" }), /no user or password$/);
void stalledLoop()
  .then(flood)
  .then(hangingAgent)
  .then(() => process.exit(0));
