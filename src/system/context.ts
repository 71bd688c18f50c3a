import type { Certificates } from "./certificates.ts";
import type { Clock } from "./clock.ts";
import type { Entropy } from "./entropy.ts";
import type { Log } from "./log.ts";
import type { Metrics } from "./metrics.ts";

/** The seams shared by the daemon, the manager and the leader. Created once per process. */
export interface Context {
  readonly clock: Clock;
  readonly entropy: Entropy;
  readonly log: Log;
  readonly certificates: Certificates;
  readonly metrics?: Metrics | undefined;
}
