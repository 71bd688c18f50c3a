import type { RaftId } from "../../src/raft/core/messages.ts";
import { Peer as CurrentPeer, type PeerDeps, type PeerReports } from "../../src/raft/peers/peer.ts";

type ReleasedReports = Omit<PeerReports, "formerManagers">;
export type WithReleasedReports<T> = Omit<T, "reports"> & { readonly reports: ReleasedReports };

export function adaptReports(reports: ReleasedReports): PeerReports {
  return {
    unreachable: (member) => reports.unreachable(member),
    snapshot: (member, outcome) => reports.snapshot(member, outcome),
    removed: (address) => reports.removed(address),
    formerManagers: () => undefined,
  };
}

/** Does not require `reports.formerManagers`. */
export class Peer extends CurrentPeer {
  constructor(raftId: RaftId, address: string, deps: WithReleasedReports<PeerDeps>) {
    super(raftId, address, { ...deps, reports: adaptReports(deps.reports) });
  }
}
