import * as exit from "./exit.js";
import type { Silence } from "./flight.js";
import * as wire from "./wire.js";

const RETRY_FOR_MS = 60_000;
const REPEATABLE_FOR_MS = 540_000; // agents recognize a repeated settlement for ten minutes
const RETRY_PAUSE_MS = 500;
const MAX_BACKLOG = 10_000;
const MAX_SENDERS = 8; // so that a backlog does not flood an agent that has just started
const DRAIN_POLL_MS = 10;

type Send = () => Promise<wire.Reply | Silence>;

/** One pending settlement. Its times are by Date.now(), which also advances while a serverless function is frozen. */
interface Delivery {
  send: Send;
  began: number;
  /** The end of RETRY_FOR_MS, or Infinity while the caller is trying. */
  deadline: number;
}

/** Tracks each settlement from its first try, and retries the unanswered ones in the background. */
export class Backlog {
  readonly #log: (line: string) => void;
  readonly #pending = new Set<Delivery>();
  readonly #queue = new Set<Delivery>(); // those that wait for their next retry, in order
  #running = false;
  #lost = 0;

  constructor(log: (line: string) => void) {
    this.#log = log;
  }

  /** Notes a settlement, which the caller must pass to finish() or retry(). */
  begin(send: Send): Delivery {
    const delivery = { send, began: Date.now(), deadline: Infinity };
    this.#pending.add(delivery);
    exit.register(this);
    return delivery;
  }

  /** Ends a settlement, and logs it as lost if it has a failure. Only the first call counts. */
  finish(delivery: Delivery, failure?: string): void {
    const wasPending = this.#pending.delete(delivery);
    this.#queue.delete(delivery);
    if (this.#pending.size === 0) exit.unregister(this);
    if (wasPending && failure) {
      this.#lost++;
      this.#log(`quorate: a reservation was not settled: ${failure}`);
    }
  }

  retry(delivery: Delivery): void {
    if (this.#pending.size > MAX_BACKLOG) this.finish(delivery, "too many are waiting for an agent");
    if (!this.#pending.has(delivery)) return;
    delivery.deadline = Date.now() + RETRY_FOR_MS;
    this.#queue.add(delivery);
    if (!this.#running) void this.#run();
  }

  /** Waits for the pending settlements, gives up the rest after timeoutMs, and returns how many are lost. */
  async drain(timeoutMs: number): Promise<number> {
    const before = this.#lost;
    const deadline = performance.now() + timeoutMs;
    while (this.#pending.size > 0 && performance.now() < deadline) {
      await new Promise((resolve) => setTimeout(resolve, DRAIN_POLL_MS));
    }
    this.giveUp("the client was closed before an agent answered");
    return this.#lost - before;
  }

  giveUp(why: string): void {
    for (const delivery of this.#pending) this.finish(delivery, why);
  }

  /**
   * Retries in rounds. Nothing is in flight during a pause, so Node notices if the program has ended.
   *
   * A settlement is lost when two rounds in a row have begun after its deadline, and got no answer. So a process that
   * was frozen still delivers, even if its first try meets a connection that the agent has closed meanwhile.
   */
  async #run(): Promise<void> {
    this.#running = true;
    let lastFailure = -Infinity; // when the previous round began, if it got no answer
    while (this.#queue.size > 0) {
      const began = Date.now();
      const round = [...this.#queue].slice(0, MAX_SENDERS);
      const ended = await Promise.all(round.map((delivery) => this.#try(delivery)));
      if (ended.includes(true)) {
        lastFailure = -Infinity;
        continue;
      }
      for (const delivery of this.#queue) {
        if (delivery.deadline <= lastFailure) this.finish(delivery, "no agent has answered for a minute");
      }
      lastFailure = began;
      await pauseInBackground();
    }
    this.#running = false;
  }

  /** Returns whether the settlement has ended. If not, it goes to the back of the queue. */
  async #try(delivery: Delivery): Promise<boolean> {
    if (Date.now() - delivery.began >= REPEATABLE_FOR_MS) {
      this.finish(delivery, "it is too old to be repeated safely");
      return true;
    }
    try {
      const reply = await delivery.send();
      if ("cause" in reply) {
        if (this.#queue.delete(delivery)) this.#queue.add(delivery);
        return false;
      }
      wire.settlement(reply);
      this.finish(delivery);
    } catch (refusal) {
      this.finish(delivery, String(refusal));
    }
    return true;
  }
}

function pauseInBackground(): Promise<void> {
  return new Promise((resolve) => {
    const timer = setTimeout(resolve, RETRY_PAUSE_MS) as unknown as { unref?: () => void }; // a number outside Node
    timer.unref?.();
  });
}
