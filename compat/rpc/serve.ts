import { serviceOf as current, type ServerState } from "../../src/rpc/server/serve.ts";
import type { Route } from "../../src/system/rpc.ts";

export function serviceOf(
  routes: readonly Route[],
  state: Omit<ServerState, "rechecks">,
): ReturnType<typeof current> {
  return current(routes, { rechecks: new Set(), ...state });
}
