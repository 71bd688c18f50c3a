import type { CommandContext } from "../../../cli/command.ts";
import type { ProxyStatusJson } from "../json/proxy-json.ts";

/** Keeps the URL well below the daemon's limit for headers. */
const MAX_NAMED_SERVICES = 100;
/** After this, a command continues although a proxy is outdated. */
const UPDATE_LIMIT_MS = 30_000;
const POLL_MS = 250;

/** With `names`, only the ports of those services are checked. An older daemon checks all. */
export function readProxyStatus(
  { client }: CommandContext,
  names: readonly string[] = [],
): Promise<ProxyStatusJson> {
  const isNamed = names.length > 0 && names.length <= MAX_NAMED_SERVICES;
  return client.get<ProxyStatusJson>("/skein/proxy", isNamed ? { services: names.join() } : {});
}

/** Waits until the proxies have loaded the routes as they are now. */
export async function untilProxyUpdated(context: CommandContext): Promise<void> {
  const { clock, interrupt } = context;
  const endMs = clock.monotonicMs() + UPDATE_LIMIT_MS;
  while ((await readProxyStatus(context)).State === "updating" && clock.monotonicMs() < endMs) {
    await clock.sleep(POLL_MS, interrupt);
    interrupt.throwIfAborted();
  }
}
