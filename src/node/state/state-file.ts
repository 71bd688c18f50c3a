import { isIP } from "node:net";
import { OperationalError } from "../../base/errors.ts";
import { isMachineIdentity, type MachineIdentity } from "./machine-identity.ts";

/**
 * The same layout as version 1, on a manager whose cluster uses a gated feature. Releases without
 * the gate refuse to open it.
 */
export const GATED_VERSION = 1.1;
export type StateVersion = 1 | typeof GATED_VERSION;

/**
 * Contents of `state.json`, the commit point of `init` and `join`. A directory with membership
 * files but no `state.json` is incomplete.
 */
export interface NodeState {
  /** The layout of the state directory. */
  readonly version: StateVersion;
  /** The next start discards a `joining` membership, which was never acknowledged, and finishes a `leaving` one. */
  readonly phase: "joining" | "member" | "leaving";
  /** Set while a leaving manager may still count towards the quorum of other managers. */
  readonly mustLeaveRaft?: boolean;
  readonly nodeId: string;
  readonly clusterId: string;
  /** Listen address of the cluster port, as `host:port`. */
  readonly listenAddress: string;
  /** Address for other nodes to dial, as `host:port`. */
  readonly advertiseAddress: string;
  /** Absent if this machine never had the advertised address, as behind a NAT. */
  readonly advertisedInterface?: AdvertisedInterface;
  /** Absent if the node joined with the first release. */
  readonly dataPath?: DataPath;
  /** This manager's raft id in decimal, once it has one. */
  readonly raftId?: string;
  /** Managers to contact after a restart, as `host:port`. */
  readonly managers: readonly string[];
  /** The newest epoch that this node has seen; absent in a swarm that was never forced into a new cluster. */
  readonly seenEpoch?: number;
  /** Managers abandoned when this node forced a new cluster, as `host:port`. */
  readonly formerManagers?: readonly string[];
  /** Forces a new cluster from this manager's log at the next start. */
  readonly forcesNewCluster?: boolean;
  /** Only in an archive: the log is that of a removed member, not of a replaced cluster. */
  readonly wasRemoved?: boolean;
  /** Set once another machine has been found to be this node. The member never starts again. */
  readonly isCopy?: boolean;
  /** Set on a copy until a leader has recorded it for the board. */
  readonly mustReportCopy?: boolean;
  /** The machine on which this node last ran as a manager. Absent in the files of earlier releases. */
  readonly machine?: MachineIdentity;
  /** Set from a change of `machine` until a quorum has accepted it, or the store has a pause. */
  readonly hasMoved?: boolean;
  /** Folder of the newest archived log. */
  readonly replacedLog?: string;
}

/** The network interface on which the advertised address was last seen. */
export interface AdvertisedInterface {
  readonly name: string;
  /** The record is stale unless this is the advertised IP address. */
  readonly address: string;
  /** The IP address from `init` or `join`. Present once the node has changed its address. */
  readonly originalAddress?: string;
}

/** The IP address of this node's tunnels. */
export interface DataPath {
  readonly address: string;
  /** True if it was set with `--data-path-addr`. */
  readonly isExplicit: boolean;
}

const TEXT_FIELDS = ["nodeId", "clusterId", "listenAddress", "advertiseAddress"] as const;

/**
 * Throws `dataLoss` if the text is damaged or has an unknown version. `path` is used in the error.
 */
export function parseNodeState(text: string, path: string): NodeState {
  const refuse = (problem: string): never => {
    throw new OperationalError(
      "dataLoss",
      `The state file ${path} ${problem}. Restore it from a backup, or, to give up this node's ` +
        `membership, remove the state directory and join again`,
    );
  };
  let value: unknown;
  try {
    value = JSON.parse(text);
  } catch (error) {
    return refuse(`is not valid JSON (${error instanceof Error ? error.message : "unreadable"})`);
  }
  if (typeof value !== "object" || value === null) return refuse("is not a JSON object");
  const fields = value as Readonly<Record<string, unknown>>;
  if (fields["version"] !== 1 && fields["version"] !== GATED_VERSION) {
    return refuse(
      `has version ${String(fields["version"])}, but this skeind supports only version 1`,
    );
  }
  for (const name of TEXT_FIELDS) {
    if (typeof fields[name] !== "string") return refuse(`is missing the string field "${name}"`);
  }
  const phase = fields["phase"];
  if (phase !== "joining" && phase !== "member" && phase !== "leaving")
    return refuse(`has an unknown phase`);
  const { managers, raftId } = fields;
  if (!Array.isArray(managers) || !managers.every((one) => typeof one === "string")) {
    return refuse(`is missing the list "managers"`);
  }
  if (raftId !== undefined && (typeof raftId !== "string" || !/^[1-9][0-9]*$/.test(raftId))) {
    return refuse(`has a "raftId" that is not a decimal number`);
  }
  const { seenEpoch, formerManagers = [] } = fields;
  if (seenEpoch !== undefined && !Number.isSafeInteger(seenEpoch)) {
    return refuse(`has a "seenEpoch" that is not a whole number`);
  }
  if (!Array.isArray(formerManagers) || !formerManagers.every((one) => typeof one === "string")) {
    return refuse(`has a "formerManagers" that is not a list of strings`);
  }
  if (!isDataPath(fields["dataPath"])) return refuse(`has a "dataPath" without an IP address`);
  if (!isAdvertisedInterface(fields["advertisedInterface"]))
    return refuse(`has an "advertisedInterface" without a name and an address`);
  if (fields["machine"] !== undefined && !isMachineIdentity(fields["machine"]))
    return refuse(`has an incomplete "machine"`);
  return value as NodeState; // Every field was checked above.
}

function isDataPath(value: unknown): boolean {
  if (typeof value !== "object" || value === null) return value === undefined;
  return "address" in value && typeof value.address === "string" && isIP(value.address) !== 0;
}

function isAdvertisedInterface(value: unknown): boolean {
  if (typeof value !== "object" || value === null) return value === undefined;
  const { name, address, originalAddress = "" } = value as Readonly<Record<string, unknown>>;
  return [name, address, originalAddress].every((field) => typeof field === "string");
}

export function formatNodeState(state: NodeState): string {
  return `${JSON.stringify(state, undefined, 2)}\n`;
}
