// The spellings that the agent gives addresses and paths, so that one client or route cannot count as several.

const WITH_PORT = /^\[(.*:.*)\](?::\d+)?$|^([^:]*):\d+$/;

/**
 * Returns what client:ip counts: an IPv4 address without its port, or the /64 of an IPv6 address.
 * What is no address stays as it is.
 */
export function normalAddress(address: string | undefined): string | undefined {
  if (!address) return address;
  const wrapped = WITH_PORT.exec(address);
  const bare = wrapped?.[1] ?? wrapped?.[2] ?? address;
  if (/^\d+(\.\d+){3}$/.test(bare)) return bare;
  const groups = groupsOf(bare.replace(/%.*/, ""));
  if (!groups) return address;
  const head = groups.slice(0, 6).join(":");
  if (head === "0:0:0:0:0:ffff" || head === "64:ff9b:0:0:0:0") {
    // Mapped, or from NAT64: the last 32 bits are the client's IPv4 address.
    const [high, low] = groups.slice(6).map((group) => parseInt(group, 16));
    return [high >> 8, high & 255, low >> 8, low & 255].join(".");
  }
  // A local NAT64 has the IPv4 address in a place that only its operator knows.
  if (head.startsWith("64:ff9b:1:")) return shortest(groups.join(":"));
  return `${shortest(`${groups.slice(0, 4).join(":")}::`)}/64`;
}

/** Returns the eight groups of an IPv6 address, without leading zeros. */
function groupsOf(address: string): string[] | undefined {
  if (!/^[\da-f:.]+$/i.test(address) || !URL.canParse(`http://[${address}]`)) return undefined;
  const [before, after = []] = shortest(address).split("::").map((part) => (part ? part.split(":") : []));
  return [...before, ...Array<string>(8 - before.length - after.length).fill("0"), ...after];
}

function shortest(address: string): string {
  return new URL(`http://[${address}]`).hostname.slice(1, -1);
}

/**
 * Returns what request:path counts: /a//b/, /a/c/../b and /a/%62?x are /a/b.
 * It takes the target or the URL as it was sent, like originalUrl in Express, and req.url in Hono.
 */
export function normalPath(target: string): string {
  const kept: string[] = [];
  for (const segment of decodedPath(target).split("/")) {
    if (segment === "..") kept.pop();
    else if (segment !== "" && segment !== ".") kept.push(segment);
  }
  return `/${kept.join("/")}`;
}

/** Returns the path of a target or a URL, without escapes. */
export function decodedPath(target: string): string {
  const path = target.replace(/^[a-z][a-z\d+.-]*:\/\/[^/?#]*|[?#].*/gis, "");
  return path.replace(/(%[\da-f]{2})+/gi, (escapes) => {
    const bytes = Uint8Array.from(escapes.slice(1).split("%"), (digits) => parseInt(digits, 16));
    return new TextDecoder("utf-8", { ignoreBOM: true }).decode(bytes);
  });
}
