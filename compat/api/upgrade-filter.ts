import type { IncomingMessage, ServerOptions } from "node:http";

export function upgradeFilter(accepts: (request: IncomingMessage) => boolean): ServerOptions {
  return { shouldUpgradeCallback: accepts };
}
