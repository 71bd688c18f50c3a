import { OperationalError } from "../base/errors.ts";

/** Parses `host:port` or `[host]:port`. Throws `invalidArgument` for anything else. */
export function splitAddress(address: string): { readonly host: string; readonly port: number } {
  const match = /^(?:\[([^\]]*)\]|([^:]*)):(\d{1,5})$/.exec(address);
  const port = Number(match?.[3]);
  if (!match || port < 1 || port > 65_535) {
    throw new OperationalError("invalidArgument", `Invalid address "${address}": use host:port`);
  }
  return { host: match[1] ?? match[2] ?? "", port };
}

/**
 * Replaces a wildcard host in `advertised` with the connection's source address. A manager that
 * listens on all interfaces does not know its own address.
 */
export function reachableAddress(advertised: string, remoteAddress: string): string {
  const { host, port } = splitAddress(advertised);
  if (!isUnspecified(host)) return advertised;
  const source = splitAddress(remoteAddress).host;
  return source.includes(":") ? `[${source}]:${port}` : `${source}:${port}`;
}

function isUnspecified(host: string): boolean {
  return host === "" || host === "0.0.0.0" || /^[0:]*:[0:]*$/.test(host);
}
