import { isIP } from "node:net";
import { err, ok, type Result } from "../../base/result.ts";

/** Placeholder that each engine replaces with the host's address as seen from containers. */
const HOST_GATEWAY = "host-gateway";
const LINK_LOCAL = /^fe[89ab][0-9a-f]:/i;

/**
 * Converts `host:ip` to the hosts file format `ip host`. Also accepts IPv6, with or without
 * brackets, and `host-gateway`.
 */
export function parseExtraHost(text: string): Result<string, string> {
  const [, host = "", address = ""] = /^([^:=]+)[:=](.*)$/.exec(text) ?? [];
  const ip = address.replace(/^\[(.*)\]$/, "$1");
  if (host === "" || (isIP(ip) === 0 && ip !== HOST_GATEWAY)) {
    return err(
      `bad format for add-host: "${text}": use "host:ip", such as "db:10.0.0.5", or "host:host-gateway"`,
    );
  }
  if (LINK_LOCAL.test(ip))
    return err(
      `${ip} is link-local, so containers cannot reach it: use another address of ${host}`,
    );
  return ok(`${ip} ${host}`);
}

export function parseIp(text: string): Result<string, string> {
  const ip = text.trim();
  if (LINK_LOCAL.test(ip) && !ip.includes("%"))
    return err(`${ip} is link-local: add the interface, as in ${ip}%eth0`);
  return isIP(ip) === 0 ? err(`IP address is not correctly formatted: ${text}`) : ok(ip);
}
