// Keeps Node's fetch on HTTP/1.1, where a timeout ends its connection. Over HTTP/2 it resets only the stream, so a
// connection that has died without notice would fail every check until the kernel gives up, after 15 minutes.

/** Of undici, which implements Node's fetch. */
interface Dispatcher {
  dispatch(options: object, handler: object): boolean;
  isMockActive?: boolean;
}

const GLOBAL_DISPATCHER = Symbol.for("undici.globalDispatcher.2");

interface Host {
  process?: { versions?: { undici?: string } };
  [GLOBAL_DISPATCHER]?: Dispatcher;
}

const host = globalThis as Host;

/** Returns the dispatcher of a fetch that negotiates HTTP/2, as that of Node 26 does. An application may replace it. */
function negotiatingDispatcher(): Dispatcher | undefined {
  if (!host.process?.versions?.undici?.startsWith("8.")) return undefined;
  new Headers(); // Node loads undici on first use
  return host[GLOBAL_DISPATCHER];
}

/** The global fetch, with the application's proxy and certificates, but never over HTTP/2. */
export function fetchOverHttp1(url: string, init: RequestInit): Promise<Response> {
  const inner = url.startsWith("https:") ? negotiatingDispatcher() : undefined;
  if (!inner) return globalThis.fetch(url, init);
  const dispatcher: Dispatcher = {
    dispatch: (options, handler) => inner.dispatch({ ...options, allowH2: false }, handler),
    isMockActive: inner.isMockActive,
  };
  return globalThis.fetch(url, { ...init, dispatcher } as RequestInit);
}
