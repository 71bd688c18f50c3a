import { makeUpdateConfig } from "../generated/types.ts";
import { durationOf } from "../time.ts";

/** Source: swarmkit api/defaults/service.go. */
export const DEFAULT_MONITOR_MS = 5000;
export const DEFAULT_UPDATE = makeUpdateConfig({
  parallelism: 1,
  monitor: durationOf(DEFAULT_MONITOR_MS),
});
