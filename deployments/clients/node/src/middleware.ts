// Middleware checks what describe returns for each request, and adds the rate limit fields to the response.
//
// A denied request gets 429. It gets 400 if a value is missing, so that leaving out a header escapes no limit,
// and 503 if no agent answers and onFailure is "deny". An InvalidError goes to the framework's error handler.

import type { Client } from "./client.js";
import { listed, type Decision, type Descriptors } from "./wire.js";

/** Returns the descriptors of a request. Without any, it passes uncounted. */
export type Describe<R> = (request: R) => Descriptors | undefined | Promise<Descriptors | undefined>;

/** The cost of a request, by default 1. */
export type Hits<R> = number | ((request: R) => number);

type Verdict = Pick<Decision, "headers" | "problem">;

const PROBLEM_HEADERS = { "content-type": "application/problem+json", "cache-control": "no-store" };

async function admit<R>(client: Client, describe: Describe<R>, hits: Hits<R>, request: R): Promise<Verdict> {
  const descriptors = listed((await describe(request)) ?? []);
  if (descriptors.length === 0) return { headers: {} };
  const missing = descriptors.flatMap((each) => Object.entries(each)).find(([, value]) => (value ?? "") === "");
  if (missing) {
    return { headers: {}, problem: { title: "Bad Request", status: 400, detail: `the request has no value for ${missing[0]}` } };
  }
  return client.wait(descriptors, 0, { hits: typeof hits === "function" ? hits(request) : hits });
}

// The parts of Express and Hono that are used here, so that neither is a dependency.

interface ExpressRequest {
  method: string;
  path: string;
  ip?: string;
  get(name: string): string | undefined;
}

interface ExpressResponse {
  statusCode: number;
  setHeader(name: string, value: string): unknown;
  end(body: string): unknown;
}

interface HonoContext {
  req: { method: string; path: string; header(name: string): string | undefined };
  header(name: string, value: string): void;
}

/** Middleware for Express 4 and 5. */
export function limitExpress<R = ExpressRequest>(client: Client, describe: Describe<R>, hits: Hits<R> = 1) {
  return (request: NoInfer<R>, response: ExpressResponse, next: (error?: unknown) => void): void => {
    admit(client, describe, hits, request)
      .then(({ headers, problem }) => {
        for (const field of Object.entries({ ...headers, ...(problem && PROBLEM_HEADERS) })) response.setHeader(...field);
        if (!problem) return next();
        response.statusCode = problem.status;
        response.end(JSON.stringify(problem));
      })
      .catch(next);
  };
}

/** Middleware for Hono. */
export function limitHono<C extends HonoContext>(client: Client, describe: Describe<C>, hits: Hits<C> = 1) {
  return async (context: C, next: () => Promise<void>): Promise<Response | undefined> => {
    const verdict = await admit(client, describe, hits, context);
    if (verdict.problem) return refusal(verdict);
    await next();
    for (const field of Object.entries(verdict.headers)) context.header(...field);
  };
}

/** Wraps a handler that turns a Request into a Response. */
export function limitFetch<R extends Request, Rest extends unknown[]>(
  client: Client,
  describe: Describe<R>,
  handler: (request: R, ...rest: Rest) => Response | Promise<Response>,
  hits: Hits<R> = 1,
) {
  return async (request: R, ...rest: Rest): Promise<Response> => {
    const verdict = await admit(client, describe, hits, request);
    if (verdict.problem) return refusal(verdict);
    const answer = await handler(request, ...rest);
    if (answer.status < 200) return answer; // an upgrade cannot be copied
    const copy = new Response(answer.body, answer); // the fields of a fetched response cannot be changed
    for (const field of Object.entries(verdict.headers)) copy.headers.set(...field);
    return copy;
  };
}

function refusal({ headers, problem }: Verdict): Response {
  return new Response(JSON.stringify(problem), { status: problem?.status, headers: { ...headers, ...PROBLEM_HEADERS } });
}
