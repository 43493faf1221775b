import type { Silence } from "./flight.js";
import * as wire from "./wire.js";

const RETRY_FOR_MS = 60_000; // agents recognize a repeated settlement for ten minutes
const RETRY_PAUSE_MS = 500;
const MAX_BACKLOG = 10_000;
const MAX_SENDERS = 8; // so that a backlog does not flood an agent that has just started
const DRAIN_POLL_MS = 10;

type Send = () => Promise<wire.Reply | Silence>;

interface Retry {
  send: Send;
  /** By Date.now(), which also advances while a serverless function is frozen. */
  deadline: number;
}

/** Retries unanswered settlements in the background. Only drain() keeps the process alive between their tries. */
export class Backlog {
  readonly #log: (line: string) => void;
  readonly #pending = new Set<Retry>();
  #queue: Retry[] = []; // those that no sender has taken yet
  #senders = 0;
  #lost = 0;

  constructor(log: (line: string) => void) {
    this.#log = log;
  }

  add(send: Send): void {
    const retry = { send, deadline: Date.now() + RETRY_FOR_MS };
    this.#pending.add(retry);
    if (this.#pending.size > MAX_BACKLOG) {
      this.#finish(retry, "too many are waiting for an agent");
      return;
    }
    this.#queue.push(retry);
    if (this.#senders < MAX_SENDERS) void this.#run();
  }

  /** Waits for the pending settlements, gives up the rest after timeoutMs, and returns how many are lost. */
  async drain(timeoutMs: number): Promise<number> {
    const before = this.#lost;
    const deadline = performance.now() + timeoutMs;
    while (this.#pending.size > 0 && performance.now() < deadline) {
      await new Promise((resolve) => setTimeout(resolve, DRAIN_POLL_MS));
    }
    this.#queue = [];
    for (const retry of this.#pending) this.#finish(retry, "the client was closed before an agent answered");
    return this.#lost - before;
  }

  async #run(): Promise<void> {
    this.#senders++;
    for (let retry = this.#queue.shift(); retry; retry = this.#queue.shift()) {
      this.#finish(retry, await this.#deliver(retry).catch(String));
    }
    this.#senders--;
  }

  /** Returns why the settlement has failed, if it has. It throws if the agent refuses it. */
  async #deliver(retry: Retry): Promise<string | undefined> {
    while (this.#pending.has(retry) && Date.now() < retry.deadline) {
      const reply = await retry.send();
      if (!("cause" in reply)) {
        wire.settlement(reply);
        return undefined;
      }
      await pauseInBackground();
    }
    return "no agent has answered for a minute";
  }

  #finish(retry: Retry, failure: string | undefined): void {
    const wasPending = this.#pending.delete(retry);
    if (wasPending && failure) {
      this.#lost++;
      this.#log(`quorate: a reservation was not settled: ${failure}`);
    }
  }
}

function pauseInBackground(): Promise<void> {
  return new Promise((resolve) => {
    const timer = setTimeout(resolve, RETRY_PAUSE_MS) as unknown as { unref?: () => void }; // a number outside Node
    timer.unref?.();
  });
}
