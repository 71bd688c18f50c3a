import { OperationalError } from "../base/errors.ts";
import {
  isUnspecified,
  joinHostPort,
  parseHostPort,
  type HostPort,
} from "../base/notation/host-port.ts";

/** Parses `host:port` or `[host]:port`. Throws `invalidArgument` for anything else. */
export function splitAddress(address: string): HostPort {
  const parsed = parseHostPort(address);
  if (!parsed || parsed.port === 0) {
    throw new OperationalError("invalidArgument", `Invalid address "${address}": use host:port`);
  }
  return { host: parsed.host, port: parsed.port };
}

/**
 * Replaces a wildcard host in `advertised` with the connection's source address. A manager that
 * listens on all interfaces does not know its own address.
 */
export function reachableAddress(advertised: string, remoteAddress: string): string {
  const { host, port } = splitAddress(advertised);
  if (host !== "" && !isUnspecified(host)) return advertised;
  return joinHostPort(splitAddress(remoteAddress).host, port);
}
