/**
 * Asks a running quorate agent (docs/clients.md).
 *
 * If no agent answers, nothing throws: `onFailure` decides, and the result has the cause in `failure`.
 * A mistake of the caller throws an InvalidError, and never admits a request.
 */
export { Client, type Config, type Options } from "./client.js";
export type { Describe, Hits, Limiting } from "./gate.js";
export { limitExpress, limitFetch, limitHono, limitUpgrade } from "./middleware.js";
export { normalAddress, normalPath } from "./normal.js";
export { InvalidError } from "./wire.js";
export type { Costs, Decision, Descriptors, Override, Problem, Settlement } from "./wire.js";
