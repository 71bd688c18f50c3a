import type {
  BoardPlan,
  BoardSites,
  BoardVolumes,
  NodeDetails,
  ServiceDetails,
} from "../../model/board/details.ts";
import type { BoardAction, Overview } from "../../model/board/messages.ts";
import type { RiskReport } from "../../model/board/risks.ts";
import type { TimelineEntry } from "../../model/board/timeline.ts";
import type { BoardTraffic, Period } from "../../model/board/traffic.ts";
import type { ControlCall } from "../control-client.ts";
import type { Context } from "../../system/context.ts";
import type { Channel } from "../../system/rpc.ts";
import type { ClusterHistory } from "../history/cluster-history.ts";
import type { HostGauges } from "../../model/board/hosts.ts";

/** The board's view of this node's manager. Reads work without a leader. */
export interface BoardSource {
  readonly keptLogs?: ClusterHistory["logs"] | undefined;
  control(): Channel;
  /** A week of a service's samples. `service` has only those in memory. */
  usage?(id: string): Promise<ServiceDetails["usage"]>;
  /** `stacks` are those of a deployer. They also limit `volumes` and `timeline`. */
  overview(signal: AbortSignal, stacks?: readonly string[]): Promise<Overview>;
  /** Yields encoded server-sent events. */
  events(signal: AbortSignal): AsyncIterable<Uint8Array>;
  service(id: string): Omit<ServiceDetails, "routes">;
  routes(serviceId: string): Promise<ServiceDetails["routes"]>;
  node(id: string, signal: AbortSignal): Promise<NodeDetails>;
  hosts(): Promise<readonly HostGauges[]>;
  volumes(signal: AbortSignal, stacks?: readonly string[]): Promise<BoardVolumes>;
  sites(): Promise<BoardSites>;
  traffic(site: string, period: Period): Promise<BoardTraffic>;
  timeline(stacks?: readonly string[]): readonly TimelineEntry[];
  risks(signal: AbortSignal): Promise<RiskReport>;
  plan(action: BoardAction, signal: AbortSignal): Promise<BoardPlan>;
  /** Returns the equivalent command, for the audit log. */
  run(action: BoardAction, signal: AbortSignal, control: ControlCall): Promise<string>;
  /** Secret shared by all managers. It changes with the manager join token and the root. */
  linkKey(): Uint8Array;
}

export interface BoardApiDeps extends Pick<Context, "clock" | "entropy" | "log"> {
  /** Throws `unavailable` unless this node is a running manager. */
  readonly source: () => BoardSource;
  readonly isWritable: boolean;
  readonly nodeAddress: () => string;
}
