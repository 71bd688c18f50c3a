import type { Clock } from "../system/clock.ts";
import type { Entropy } from "../system/entropy.ts";
import type { Log } from "../system/log.ts";
import type { NodeControl } from "./node-control.ts";

export interface ApiDeps {
  readonly node: NodeControl;
  readonly clock: Clock;
  readonly entropy: Entropy;
  readonly log: Log;
  /** Host names, besides loopback, that clients may use over plain TCP. */
  readonly allowedHosts?: readonly string[] | undefined;
  /** Name or id of the group that may use the Unix socket. Defaults to `docker` if that exists. */
  readonly socketGroup?: string | undefined;
  /** Resolves once the node has loaded its swarm state. Requests wait for it. */
  readonly started?: Promise<void>;
}
