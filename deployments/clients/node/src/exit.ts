// Gives pending settlements a short deadline when Node exits. Other runtimes have no such events.

const EXIT_TIMEOUT_MS = 5000;

interface Drainable {
  drain(timeoutMs: number): Promise<number>;
  giveUp(why: string): void;
}

interface Process {
  versions?: { node?: string };
  on(event: "beforeExit" | "exit", listener: () => void): unknown;
}

const backlogs = new Set<Drainable>(); // those with pending settlements
let listening = false;

export function register(backlog: Drainable): void {
  backlogs.add(backlog);
  const host = (globalThis as { process?: Process }).process;
  if (listening || !host?.versions?.node) return;
  listening = true;
  host.on("beforeExit", () => {
    for (const each of backlogs) void each.drain(EXIT_TIMEOUT_MS);
  });
  // Nothing can be sent after process.exit() or an uncaught exception.
  host.on("exit", () => {
    for (const each of backlogs) each.giveUp("the process exited before an agent answered; await close() first");
  });
}

export function unregister(backlog: Drainable): void {
  backlogs.delete(backlog);
}
