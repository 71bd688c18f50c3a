import type { Clock } from "../../system/clock.ts";
import type { Entropy } from "../../system/entropy.ts";
import type { Log } from "../../system/log.ts";
import type { EngineNetworks } from "../engine/engine-networks.ts";
import type { ProxiedPort } from "../overlay/balancers.ts";
import type { NetworkPlan } from "../overlay/network-plan.ts";
import type { Kernel } from "./kernel/kernel.ts";
import type { Probe } from "./network-probe.ts";

export interface NodeNetworksDeps {
  readonly kernel: Kernel;
  readonly engine: EngineNetworks;
  readonly clock: Clock;
  readonly entropy: Entropy;
  readonly log: Log;
  readonly nodeId: string;
  /** This node's own address as its managers see it, once they have said so. */
  readonly nodeAddress: () => string | undefined;
  /** What else follows the networks that are up, such as names; gives those where it cannot, and why. */
  readonly onNetworks: (networks: readonly NetworkPlan[]) => Promise<ReadonlyMap<string, string>>;
  /** Whether packets reach other nodes through an overlay; not known where absent. */
  readonly probe?: Probe;
  /** The published ports that IPv6 has to be led to by hand, of TCP. */
  readonly onMeshPorts?: (ports: readonly number[]) => Promise<void>;
  /** Takes the connections that begin with a PROXY header. */
  readonly proxied?: ProxiedMesh;
}

/** Where published ports are served that rules alone do not lead on. */
export interface ProxiedMesh {
  /** New connections to these ports go as said from now on; gives what could not be done. */
  open(ports: readonly ProxiedPort[]): Promise<readonly string[]>;
  /** Takes connections to no other ports than these any more. */
  closeOthers(ports: readonly ProxiedPort[]): void;
}
