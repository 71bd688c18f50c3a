import { statedCaller, type Caller } from "../../model/access/caller.ts";
import { NodeRole } from "../../model/generated/types.ts";
import type { Certificates, ExternalSigner } from "../../system/certificates.ts";
import type { Context } from "../../system/context.ts";
import type { CallContext } from "../../system/rpc.ts";
import type { Store, UpdateOptions, WriteTx } from "../store/store.ts";

/** A manager's Raft membership and status. */
export interface ManagerMember {
  readonly raftId: bigint;
  readonly nodeId: string;
  readonly address: string;
  readonly leader: boolean;
  readonly reachable: boolean;
  /** True for a non-voting member. */
  readonly learner: boolean;
}

type CallerOptions = UpdateOptions & { readonly caller: Caller };

/** A store whose transactions must name their caller. */
interface ControlStore extends Store {
  update<T>(change: (tx: WriteTx) => T, options: CallerOptions): Promise<T>;
}

export interface ControlDeps extends Pick<Context, "clock" | "entropy"> {
  readonly store: ControlStore;
  /** Used for root rotation. */
  readonly certificates: Pick<Certificates, "createRoot" | "crossSign" | "inspectRoot">;
  readonly externalSigner?: ExternalSigner | undefined;
  /** Returns the current Raft members. */
  readonly members: () => readonly ManagerMember[];
}

/**
 * Returns the options for a call's transaction. Only a manager may state a caller other than itself.
 * Older managers state none, so their clients' writes are attributed to the node.
 */
export function onBehalfOf({ caller: node, metadata, remoteAddress }: CallContext): CallerOptions {
  if (!node) return { caller: { kind: "anonymous", name: remoteAddress } };
  const stated = node.role === NodeRole.MANAGER ? statedCaller(metadata) : undefined;
  if (stated === undefined) return { caller: { kind: "node", name: node.nodeId } };
  return { caller: { ...stated, via: node.nodeId } };
}
