import type { NameServer } from "../../src/worker/network/dns/name-server.ts";
import { mapArguments, withDefaults } from "../wrap.ts";

/** Every query then waits for the released caller's `asker` and `mayTell`. */
export function wrapNameServer(current: typeof NameServer): typeof NameServer {
  return mapArguments(current, (deps) => [
    withDefaults(deps, { knownClient: () => undefined, canAnswer: () => false }),
  ]);
}
