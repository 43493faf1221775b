// Tells a process that is flooded from an agent that is away.

import type { Reply } from "./wire.js";

const QUIET_MS = 60_000; // between two lines about refused checks
const TICKS = 20; // into which a timeout is cut

/** Why there is no answer. */
export interface Silence {
  cause: string;
  /** This process has no room for the call, so the agent is not to blame. */
  ours?: boolean;
}

/** Bounds the checks in flight, and logs the beginning and the end of an outage. */
export class Flight {
  readonly #most: number;
  readonly #log: (line: string) => void;
  #checks = 0;
  #loggedOutage = false;
  #answeredAt = -Infinity;
  /** A call has failed, and no other was answered since it began. */
  #away = false;
  #quietUntil = -Infinity;

  constructor(most: number, log: (line: string) => void) {
    this.#most = most;
    this.#log = log;
  }

  /** Makes a check if there is a place for it. */
  async bounded(check: () => Promise<Reply | Silence>): Promise<Reply | Silence> {
    if (this.#checks >= this.#most) {
      // An agent that hangs fills all places, too. Then onFailure must decide.
      return this.#refuse({ cause: `${this.#most} checks are in flight`, ours: !this.#away });
    }
    this.#checks++;
    try {
      return await check();
    } finally {
      this.#checks--;
    }
  }

  /** Notes the end of a call that began at a time of performance.now(). */
  heard(reply: Reply | Silence, began: number): Reply | Silence {
    if (!("cause" in reply)) {
      if (this.#loggedOutage) this.#log("quorate: the agent has recovered");
      this.#loggedOutage = false;
      this.#away = false;
      this.#answeredAt = performance.now();
      return reply;
    }
    if (reply.ours) return this.#refuse(reply);
    if (!this.#loggedOutage) this.#log(`quorate: no agent is responding: ${reply.cause}`);
    this.#loggedOutage = true;
    this.#away = this.#answeredAt < began;
    return reply;
  }

  #refuse(why: Silence): Silence {
    if (why.ours && performance.now() >= this.#quietUntil) {
      this.#quietUntil = performance.now() + QUIET_MS;
      this.#log(`quorate: this process is overloaded and is rejecting requests: ${why.cause}`);
    }
    return why;
  }
}

/** fetch says only "fetch failed", and has the reason in its cause. */
export function silence(error: unknown): Silence {
  const cause = error instanceof Error && error.cause instanceof Error ? error.cause : error;
  const code = cause instanceof Error && "code" in cause ? cause.code : undefined;
  return { cause: String(cause), ours: code === "EMFILE" || code === "ENFILE" };
}

/**
 * Runs a call with a timeout, of which a stall of the event loop uses up only one tick.
 *
 * A flood keeps the loop busy for seconds. The agent has long answered then, and a plain timeout would call it away.
 */
export async function patiently<T>(timeoutMs: number, call: (signal: AbortSignal) => Promise<T>): Promise<T> {
  const controller = new AbortController();
  let left = TICKS;
  const timer = setInterval(() => {
    left--;
    if (left === 0) controller.abort(new Error(`no answer within ${timeoutMs} ms`));
  }, Math.ceil(timeoutMs / TICKS));
  try {
    return await call(controller.signal);
  } finally {
    clearInterval(timer);
  }
}
