import { Backlog } from "./backlog.js";
import { Flight, patiently, silence, type Silence } from "./flight.js";
import { fetchOverHttp1 } from "./http1.js";
import { pollSockets } from "./sockets.js";
import * as wire from "./wire.js";
import { InvalidError } from "./wire.js";
import type { Costs, Decision, Descriptors, Override, Reply, Settlement } from "./wire.js";

const MAX_HOLD_MS = 30_000; // the longest that an agent holds one request
const MAX_TIMER_MS = 2 ** 31 - 1 - MAX_HOLD_MS; // a longer timer fires at once
const SETTLE_PAUSES_MS = [0, 100, 500]; // before each try

export interface Config {
  /** The HTTP address of the region's agent, like http://127.0.0.1:8080. */
  url: string;
  /** The domain of the rules. */
  domain: string;
  /** What happens to a request if no agent answers. There is no default. */
  onFailure: "allow" | "deny";
  /** The agent's client_token. settle needs it, and so do hits and override. */
  token?: string;
  /** Bounds each exchange with the agent, not counting what wait() waits. Default 1000. */
  timeoutMs?: number;
  /**
   * While so many checks await their answers, further ones are denied as "overloaded", whatever onFailure says: a
   * flood must not switch the limit off. Settlements, and calls of wait() that may wait, do not count. Default 512.
   */
  maxInFlight?: number;
  /** For certificates or tracing. Behind a TLS proxy, keep it on HTTP/1.1, as with undici's `allowH2: false`. */
  fetch?: (url: string, init: RequestInit) => Promise<Response>;
  /**
   * Gets a line when the agent stops answering or answers again, for each lost settlement, and for each reservation
   * that fails open. Default console.warn.
   */
  log?: (line: string) => void;
}

export interface Options {
  /** The cost, by default 1. A cost of 0 only asks whether something is left. */
  hits?: Costs;
  /** A limit in place of the rules', like "10/minute". */
  override?: Override;
}

export class Client {
  readonly #config: Required<Config>;
  readonly #flight: Flight;
  readonly #backlog: Backlog;

  /** Checks the settings, and does not connect. */
  constructor(config: Config) {
    const { url, domain, onFailure, timeoutMs = 1000, fetch = fetchOverHttp1 } = config;
    const { maxInFlight = 512 } = config;
    const token = (config.token ?? "").trim(); // it often comes from a file
    const problems = Object.entries({
      "url must look like http://127.0.0.1:8080": /^https?:\/\/[^/]/.test(url) && URL.canParse(url),
      "url must not contain a user or password": !/^\w+:\/\/[^/]*@/.test(url), // fetch refuses it, and prints it
      "domain is empty": domain,
      'onFailure must be "allow" or "deny"': ["allow", "deny"].includes(onFailure),
      "timeoutMs must be a positive number": Number.isFinite(timeoutMs) && timeoutMs > 0 && timeoutMs <= MAX_TIMER_MS,
      "token must be printable ASCII": /^[ -~]*$/.test(token),
      "maxInFlight must be at least 1": maxInFlight >= 1,
    }).flatMap(([problem, kept]) => (kept ? [] : [problem]));
    if (problems.length > 0) throw new InvalidError(`quorate: ${problems.join("; ")}`);
    const log = config.log ?? console.warn;
    this.#config = { url: url.replace(/\/+$/, ""), domain, onFailure, token, timeoutMs, maxInFlight, fetch, log };
    this.#flight = new Flight(maxInFlight, log);
    this.#backlog = new Backlog(log);
  }

  /** Decides a request now. It is sent once, because a second try could count twice. */
  async check(descriptors: Descriptors, { hits, override }: Options = {}): Promise<Decision> {
    return this.#decide(wire.question(this.#config.domain, descriptors, hits, override));
  }

  /** Resolves when the request may go, or denies it as soon as that would take longer than mostMs. */
  async wait(descriptors: Descriptors, mostMs: number, { hits, override }: Options = {}): Promise<Decision> {
    if (!(mostMs >= 0)) throw new InvalidError(`quorate: mostMs must be a non-negative number, not ${mostMs}`);
    const question = wire.question(this.#config.domain, descriptors, hits, override);
    const deadline = performance.now() + mostMs;
    for (let again = false; ; again = true) {
      let d = await this.#decide(question, Math.floor(Math.min(Math.max(deadline - performance.now(), 0), MAX_HOLD_MS)));
      if (d.failure === wire.SHED || (d.failure && !again)) return d;
      // The agent may be restarting. If onFailure decided now, all who wait would go at once.
      if (d.failure) d = wire.undecided(false, d.reason, d.failure);
      if (!d.allowed && (d.never || performance.now() + d.retryAfterMs > deadline)) return d;
      await sleep(d.delayMs || d.retryAfterMs);
      if (d.allowed) return d;
    }
  }

  /** Checks an estimated cost, which settle() corrects later. */
  async reserve(descriptors: Descriptors, estimate: Costs, { override }: Omit<Options, "hits"> = {}): Promise<Decision> {
    const question = wire.question(this.#config.domain, descriptors, wire.amounts("estimate", estimate), override);
    const decision = await this.#decide({ ...question, reserve: true });
    if (decision.allowed && decision.failure) {
      this.#config.log("quorate: a reservation has failed open, so its cost is neither limited nor billed");
    }
    return decision;
  }

  /**
   * Replaces the estimate by the actual cost. Calls within 10 minutes count once. After three unanswered tries it
   * returns "no_agent", and the client retries in the background for a minute.
   */
  async settle(reservation: string | undefined, actual: Costs): Promise<Settlement> {
    const nothing = { charged: 0, refunded: 0, uncharged: 0 };
    if (!reservation) return { outcome: "skipped", ...nothing };
    const question = { reservation, actual: wire.amounts("actual", actual) };
    const send = () => this.#post(wire.SETTLE, question, 0);
    const delivery = this.#backlog.begin(send);
    let failure = "";
    for (const pause of SETTLE_PAUSES_MS) {
      await sleep(pause);
      const reply = await send();
      if (!("cause" in reply)) {
        this.#backlog.finish(delivery);
        return wire.settlement(reply);
      }
      failure = reply.cause;
    }
    this.#backlog.retry(delivery);
    return { outcome: "no_agent", ...nothing, failure };
  }

  /** Waits up to timeoutMs for the pending settlements, and returns how many are lost. */
  async close(timeoutMs = 5000): Promise<number> {
    if (!(timeoutMs >= 0)) throw new InvalidError(`quorate: timeoutMs must be a non-negative number, not ${timeoutMs}`);
    return this.#backlog.drain(timeoutMs);
  }

  async #decide(question: object, holdMs = 0): Promise<Decision> {
    const check = () => this.#post("/v1/check", { ...question, wait_ms: holdMs || undefined }, holdMs);
    const reply = await (holdMs > 0 ? check() : this.#flight.bounded(check)); // the agent bounds what it holds
    if (!("cause" in reply)) return wire.decision(reply);
    if (reply.ours) return wire.undecided(false, "overloaded", reply.cause);
    return wire.undecided(this.#config.onFailure === "allow", "no_agent", reply.cause);
  }

  /** Returns the answer, or why there is none. */
  async #post(path: string, question: object, holdMs: number): Promise<Reply | Silence> {
    const body = JSON.stringify(question);
    const timeoutMs = Math.ceil(this.#config.timeoutMs + holdMs);
    const began = performance.now();
    const reply = await patiently(timeoutMs, (signal) => this.#exchange(path, body, timeoutMs, signal)).catch(silence);
    return this.#flight.heard(reply, began);
  }

  async #exchange(path: string, body: string, timeoutMs: number, signal: AbortSignal): Promise<Reply | Silence> {
    const { url, token, fetch } = this.#config;
    await pollSockets();
    const response = await fetch(url + path, {
      method: "POST",
      headers: {
        "content-type": "application/json",
        "x-envoy-expected-rq-timeout-ms": String(timeoutMs),
        ...(token && { authorization: `Bearer ${token}` }),
      },
      body,
      redirect: "manual",
      cache: "no-store", // frameworks like Next.js replace fetch by one that would repeat an earlier answer
      signal,
    });
    const { status, headers } = response;
    const text = await response.text();
    const reply = { status, headers, text };
    return wire.isAnswer(path, reply) ? reply : { cause: `status ${status}: ${text.trim().slice(0, 200)}` };
  }
}

async function sleep(ms: number): Promise<void> {
  if (ms > 0) await new Promise((resolve) => setTimeout(resolve, Math.min(ms, MAX_TIMER_MS)));
}
