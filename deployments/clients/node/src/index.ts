/**
 * Asks a running quorate agent (docs/clients.md).
 *
 * If no agent answers, nothing throws: `onFailure` decides, and the result has the cause in `failure`.
 * A mistake of the caller throws an InvalidError, and never admits a request.
 */
export { Client, type Config, type Options } from "./client.js";
export { limitExpress, limitFetch, limitHono, type Describe, type Hits } from "./middleware.js";
export { InvalidError, type Decision, type Descriptors, type Problem, type Settlement } from "./wire.js";
