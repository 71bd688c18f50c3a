import type { CommandContext } from "../../../cli/command.ts";
import type { ProxyStatusJson } from "../json/proxy-json.ts";

/** Keeps the URL well below the daemon's limit for headers. */
const MAX_NAMED_SERVICES = 100;

/** With `names`, only the ports of those services are checked. An older daemon checks all. */
export function readProxyStatus(
  { client }: CommandContext,
  names: readonly string[] = [],
): Promise<ProxyStatusJson> {
  const isNamed = names.length > 0 && names.length <= MAX_NAMED_SERVICES;
  return client.get<ProxyStatusJson>("/skein/proxy", isNamed ? { services: names.join() } : {});
}
