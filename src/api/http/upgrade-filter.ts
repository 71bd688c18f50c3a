import { IncomingMessage, Server, type ServerOptions } from "node:http";

/**
 * Returns server options that emit "upgrade" only if `accepts` returns true. Other offers become
 * regular requests, whose bodies Node.js parses. `accepts` runs in the parser and must not throw.
 */
export function upgradeFilter(accepts: (request: IncomingMessage) => boolean): ServerOptions {
  // Added in Node.js 22.21 and 24.9.
  if ("shouldUpgradeCallback" in new Server())
    return { shouldUpgradeCallback: accepts } as ServerOptions;

  // Older versions set `upgrade` before the headers, and read it back once they are parsed.
  const offers = new WeakSet<IncomingMessage>();
  class FilteredRequest extends IncomingMessage {
    get upgrade(): boolean {
      return offers.has(this) && (this.method === "CONNECT" || accepts(this));
    }

    set upgrade(isOffered: boolean | null) {
      if (isOffered === true) offers.add(this);
      else offers.delete(this);
    }
  }
  return { IncomingMessage: FilteredRequest };
}
