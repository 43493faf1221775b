// What is sent to an agent, and what its answers mean.

type Descriptor = Readonly<Record<string, string | number | null | undefined>>;

/**
 * The keys of one rule with their values, or a list of those: all are charged, or none.
 * A value is never interpreted, so it can be a customer's text. null and undefined are refused.
 */
export type Descriptors = Descriptor | Descriptor[];

/** One cost for all descriptors, or a list with one for each. */
export type Costs = number | readonly number[];

/** A limit in place of the rule's, like "10/minute": one for all descriptors, or a list with one or null for each. */
export type Override = string | readonly (string | null | undefined)[];

const FOR_THE_CALLER = ["x-ratelimit-delay-ms", "x-ratelimit-unmatched"]; // and not for its customer

/** A setting or a call is wrong, so that trying again does not help. */
export class InvalidError extends Error {
  override name = "InvalidError";
}

/** The body of a response that refuses a customer (RFC 9457). */
export interface Problem {
  title: string;
  status: number;
  detail?: string;
}

export interface Decision {
  allowed: boolean;
  /** The agent's, like "no_rule" if nothing matched, or else "no_agent" or "overloaded". */
  reason: string;
  rule?: string;
  remaining?: number;
  /** How long a shaped limit wants admitted work held back. wait() and middleware do that. */
  delayMs: number;
  /** When a denied request may pass, unless it never can. */
  retryAfterMs: number;
  never: boolean;
  /** The rate limit fields for the response to the customer, with names in lower case. */
  headers: Record<string, string>;
  /** The body for that response; only denials have one. */
  problem?: Problem;
  /** What settle() takes. It contains the request's values: keep it from logs and customers. */
  reservation?: string;
  /** Why no agent answered, if onFailure has decided, or why none was asked. */
  failure?: string;
  /** The positions of the descriptors that no rule matches, from 0. Absent if there are none. */
  unmatched?: number[];
}

/** What settle() has changed, in hits. Of a list of costs it has the largest charge and the largest refund. */
export interface Settlement {
  /** The agent settles a "deferred" one when its Redis is back. A "skipped" one had no reservation. */
  outcome: "settled" | "repeated" | "deferred" | "skipped" | "no_agent";
  charged: number;
  refunded: number;
  /** What did not fit into the rule's max_debt. */
  uncharged: number;
  failure?: string;
}

/** An answer with a status below 500, or one that wasShed. */
export interface Reply {
  status: number;
  headers: Headers;
  text: string;
}

type Body = Partial<Problem & Settlement & Decision & { delay_ms: number; retry_after_s: number }>;

export function listed(descriptors: Descriptors): Descriptor[] {
  return Array.isArray(descriptors) ? descriptors : [descriptors];
}

export function question(domain: string, descriptors: Descriptors, hits: Costs = 1, override?: Override): object {
  return {
    domain,
    descriptors: listed(descriptors).map((each) => Object.fromEntries(Object.entries(each).map(entry))),
    hits: hits === 1 ? undefined : amounts("hits", hits), // the field needs the token
    override,
  };
}

function entry([key, value]: [string, unknown]): [string, string] {
  if (typeof value !== "string" && !Number.isSafeInteger(value)) {
    throw new InvalidError(`quorate: the value of ${key} must be a string or an integer, not ${typeof value}`);
  }
  return [key, String(value)];
}

export function amounts(name: string, costs: Costs): Costs {
  return Array.isArray(costs) ? costs.map((cost: number) => amount(name, cost)) : amount(name, costs as number);
}

/** JSON would drop undefined, and turn NaN into null. */
function amount(name: string, value: number): number {
  if (!Number.isSafeInteger(value) || value < 0) {
    throw new InvalidError(`quorate: ${name} must be a non-negative integer, not ${value}`);
  }
  return value;
}

/** The failure of a check that the agent was too busy to decide. */
export const SHED = "the agent is overloaded";

export function wasShed(reply: Reply): boolean {
  return reply.status === 504 && fields(reply).reason === "overloaded";
}

export const SETTLE = "/v1/settle";

/** Says whether an agent has dealt with a call. Only a proxy gives a settlement a 408 or a 429. */
export function isAnswer(path: string, reply: Reply): boolean {
  if (reply.status === 408 || reply.status === 429) return path !== SETTLE;
  return reply.status < 500 || wasShed(reply);
}

export function decision(reply: Reply): Decision {
  if (wasShed(reply)) return undecided(false, "overloaded", SHED); // a flood must not switch the limit off
  const body = fields(reply);
  const allowed = reply.status === 200 && body.allowed === true;
  if (!allowed && !(reply.status === 429 && body.retry_after_s)) throw invalid(reply);
  const headers: Record<string, string> = {};
  reply.headers.forEach((value, name) => {
    if (FOR_THE_CALLER.includes(name)) return;
    if (name === "retry-after" || name.includes("ratelimit")) headers[name] = value;
  });
  return {
    allowed,
    reason: body.reason ?? "",
    rule: body.rule,
    remaining: body.remaining,
    delayMs: body.delay_ms ?? 0,
    retryAfterMs: (body.retry_after_s ?? 0) * 1000,
    never: body.never ?? false,
    headers,
    problem: allowed ? undefined : (body as Problem),
    reservation: body.reservation,
    unmatched: body.unmatched,
  };
}

export function undecided(allowed: boolean, reason: string, failure: string): Decision {
  const open = { allowed, reason, delayMs: 0, retryAfterMs: 0, never: false, headers: {}, failure };
  const problem = { title: "Service Unavailable", status: 503, detail: "the rate limit cannot be checked now" };
  return allowed ? open : { ...open, retryAfterMs: 1000, headers: { "retry-after": "1" }, problem };
}

export function settlement(reply: Reply): Settlement {
  const { outcome, charged = 0, refunded = 0, uncharged = 0 } = fields(reply);
  if (reply.status >= 300 || !outcome) throw invalid(reply);
  return { outcome, charged, refunded, uncharged };
}

function fields(reply: Reply): Body {
  try {
    return (JSON.parse(reply.text) as Body | null) ?? {};
  } catch {
    return {};
  }
}

function invalid(reply: Reply): InvalidError {
  const detail = fields(reply).detail ?? "the response is not from an agent; check the URL";
  return new InvalidError(`quorate: status ${reply.status}: ${detail}`);
}
