// connections.js URL reads lines with a number of seconds. It is idle for so long, makes four checks at once, and
// prints how many have failed. Reading blocks its event loop, which then has not seen a connection end.

import { readSync, writeSync } from "node:fs";
import { Client } from "quorate-client";

const client = new Client({ url: process.argv[2], domain: "tests", onFailure: "deny", timeoutMs: 5000 });
const line = Buffer.alloc(16);
while (readSync(0, line) > 0) {
  const seconds = parseInt(line.toString());
  if (seconds > 0) await new Promise((resolve) => setTimeout(resolve, 1000 * seconds));
  const decisions = await Promise.all([1, 2, 3, 4].map(() => client.check({ open: "connections" })));
  writeSync(1, `${decisions.filter((decision) => !decision.allowed).length}\n`);
}
