import { join } from "node:path";
import type { HostSwitch } from "../../features/takeover/api/switch-routes.ts";
import { exists } from "../../system/real/files.ts";
import type { Daemon } from "../daemon.ts";
import type { DaemonDeps } from "../membership/start-member.ts";
import { PILOT_FOLDER } from "./record.ts";
import type { Switch } from "./switch.ts";

export interface LazyTakeover extends HostSwitch {
  /** Starts the pilot, if this host has one. Logs failures. */
  resume(): Promise<void>;
  stop(): Promise<void>;
}

/** Loads the code of a takeover only on a host that has a pilot or is asked to switch. */
export function lazyTakeover(deps: DaemonDeps, daemon: Daemon): LazyTakeover {
  let loaded: Promise<Switch> | undefined;
  const load = (): Promise<Switch> =>
    (loaded ??= import("./switch.ts").then(({ Switch }) => new Switch(deps, daemon)));
  return {
    plan: async (request) => (await load()).plan(request),
    step: async (request) => (await load()).step(request),
    resume: async () => {
      if (!(await exists(join(deps.options.stateDirectory, PILOT_FOLDER)))) return;
      const { pilot } = await load();
      await pilot.resume().catch((error: unknown) => deps.log.error("the pilot failed", { error }));
    },
    stop: async () => (await loaded)?.stop(),
  };
}
