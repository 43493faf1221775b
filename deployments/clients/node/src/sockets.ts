// Keeps a call off a connection that the agent has closed while Node's event loop was blocked.

interface Host {
  process?: { versions?: { node?: string } };
  setImmediate?: (callback: () => void) => unknown;
}

// It is read once, so that the fake timers of an application's tests stall no call. Other runtimes lack it.
const host = globalThis as Host;
const immediately = host.process?.versions?.node ? host.setImmediate : undefined;

/**
 * Resolves when the event loop has polled its sockets, so that fetch knows which connections have ended. That takes two
 * turns, because the poll of the current one may be over.
 */
export async function pollSockets(): Promise<void> {
  if (!immediately) return;
  await new Promise<void>((resolve) => immediately(() => immediately(resolve)));
}
