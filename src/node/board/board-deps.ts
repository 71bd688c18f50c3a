import type { ReplicatedStore } from "../../manager/replicated-store/replicated-store.ts";
import type { UsageHistory } from "../../manager/dispatcher/usage/usage-history.ts";
import type { KeptSamples } from "../../manager/history/kept-samples.ts";
import type { Facts } from "../../manager/board/situation.ts";
import type { RaftStatus } from "../../raft/status.ts";
import type { Context } from "../../system/context.ts";
import type { Channel } from "../../system/rpc.ts";
import type { KeptLogs } from "../../manager/history/logs/kept-logs.ts";

/** The part of `Manager` that the board uses. */
export interface BoardHost {
  readonly store: ReplicatedStore;
  readonly usage: UsageHistory;
  /** Absent if the manager keeps no history. */
  readonly history?: { readonly samples: KeptSamples; readonly logs?: KeptLogs } | undefined;
  status(): Pick<RaftStatus, "leading" | "members"> & Partial<Pick<RaftStatus, "raftId">>;
  control(): Channel;
}

export interface BoardDeps extends Pick<Context, "clock" | "entropy" | "log"> {
  readonly manager: BoardHost;
  readonly ownSymptoms?: Facts["ownSymptoms"];
  readonly isWritable: boolean;
  /** Turns false when this manager stops. */
  readonly isCurrent: () => boolean;
}
