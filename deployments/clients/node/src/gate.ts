// What all middleware decides alike.

import type { Client } from "./client.js";
import { decodedPath } from "./normal.js";
import { InvalidError, listed, type Costs, type Decision, type Descriptors } from "./wire.js";

/** Returns the descriptors of a request. Without any, it passes uncounted. */
export type Describe<R> = (request: R) => Descriptors | undefined | Promise<Descriptors | undefined>;

/** The cost of a request, by default 1. */
export type Hits<R> = Costs | ((request: R) => Costs | Promise<Costs>);

export interface Limiting<R> {
  hits?: Hits<R>;
  /** Paths that pass uncounted, like "/healthz", or "/static/*" for everything below a folder. */
  exclude?: readonly string[];
}

/** The last argument of middleware. */
export type Settings<R> = Hits<R> | Limiting<R>;

/** What the gate itself reads of a request. */
export interface Line {
  method?: string;
  target: string;
  field(name: string): unknown;
}

export type Verdict = Pick<Decision, "headers" | "problem">;

const UNCOUNTED: Verdict = { headers: {} };

/** Returns the function that decides requests, and holds back those of shaped limits. */
export function gate<R>(client: Client, describe: Describe<R>, settings: Settings<R>) {
  const { hits = 1, exclude = [] } = isLimiting(settings) ? settings : { hits: settings };
  const excludes = matcher(exclude);
  return async (request: R, line: Line): Promise<Verdict> => {
    if (exclude.length > 0 && excludes(decodedPath(line.target))) return UNCOUNTED;
    const descriptors = listed((await describe(request)) ?? []);
    const missing = descriptors.flatMap((each) => Object.entries(each)).find(([, value]) => (value ?? "") === "");
    if (descriptors.length === 0 || (missing && isPreflight(line))) return UNCOUNTED;
    if (missing) {
      const detail = `the request has no value for ${missing[0]}`;
      return { headers: {}, problem: { title: "Bad Request", status: 400, detail } };
    }
    return client.wait(descriptors, 0, { hits: typeof hits === "function" ? await hits(request) : hits });
  };
}

function isLimiting<R>(settings: Settings<R>): settings is Limiting<R> {
  return typeof settings === "object" && !Array.isArray(settings);
}

function matcher(exclude: readonly string[]): (path: string) => boolean {
  const bad = exclude.find((path) => !path.startsWith("/") || path.replace(/\/\*$/, "").includes("*"));
  if (bad !== undefined) {
    throw new InvalidError(`quorate: exclude has "${bad}"; use a path like /healthz, or /static/*`);
  }
  const folders = exclude.filter((path) => path.endsWith("*")).map((path) => path.slice(0, -1));
  return (path) => {
    if (path.split(/[/\\]/).includes("..")) return false; // /static/../orders may lead to another route
    return exclude.includes(path) || folders.some((folder) => path.startsWith(folder));
  };
}

/** A browser sends no credentials with a preflight. */
function isPreflight(line: Line): boolean {
  return line.method === "OPTIONS" && Boolean(line.field("origin") && line.field("access-control-request-method"));
}
