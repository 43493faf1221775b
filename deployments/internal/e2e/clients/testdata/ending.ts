// ending.js URL RESERVATION HOW TOKEN settles a reservation at 100, and ends without waiting for the answer.

import { Client } from "quorate-client";

const [url, reservation, how, token] = process.argv.slice(2);
const client = new Client({ url, token, domain: "tests", onFailure: "deny", timeoutMs: 60_000 });
const settling = client.settle(reservation, 100);

const endings: Record<string, () => Promise<unknown>> = {
  exits: () => settling,
  has_no_time: () => process.exit(0),
  closes_at_once: async () => process.exit(await client.close(60_000)),
  is_frozen: async () => {
    await settling;
    const now = Date.now;
    Date.now = () => now() + 65_000;
    await client.close(60_000);
  },
};
await endings[how]();
