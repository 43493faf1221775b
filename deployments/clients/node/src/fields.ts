// The rate limit fields of a response that passes several limiters.

/** Names are in lower case. */
export type Fields = Record<string, string>;

/** The header fields of a response. Headers is one. */
export interface Target {
  forEach(visit: (value: string, name: string) => void): void;
  set(name: string, value: string): void;
  delete(name: string): void;
}

/** Gives a response the fields of a decision, unless it has those of a tighter limit. */
export function addFields(target: Target, fields: Fields): void {
  const old: Fields = {};
  target.forEach((value, name) => (old[name] = value));
  if (room(fields) >= room(old)) return;
  for (const name of Object.keys(old).filter(isLimitField)) target.delete(name);
  for (const [name, value] of Object.entries(fields)) target.set(name, value);
}

function isLimitField(name: string): boolean {
  return name === "ratelimit" || name === "ratelimit-policy" || name.startsWith("x-ratelimit-");
}

// What room returns in place of a number of requests.
const DENIED = -1;
const UNKNOWN = 2 ** 50;
const NO_LIMIT = UNKNOWN + 1;

/** Returns how many requests some fields say are left. */
function room(fields: Partial<Fields>): number {
  if (!Object.keys(fields).some(isLimitField)) return Infinity;
  if (fields["retry-after"]) return DENIED;
  if (!fields["x-ratelimit-limit"] && !fields["ratelimit-policy"]) return NO_LIMIT;
  const items = [...(fields.ratelimit ?? "").matchAll(/;r=(\d+)/g)].map((item) => item[1]);
  const numbers = [fields["x-ratelimit-remaining"], ...items].map(Number).filter(Number.isFinite);
  return Math.min(UNKNOWN, ...numbers);
}
