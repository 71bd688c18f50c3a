import { Peers as CurrentPeers, type PeersOptions } from "../../src/raft/peers/peers.ts";
import { adaptReports, type WithReleasedReports } from "./peer.ts";

/** Does not require `reports.formerManagers`. */
export class Peers extends CurrentPeers {
  constructor(options: WithReleasedReports<PeersOptions>) {
    super({ ...options, reports: adaptReports(options.reports) });
  }
}
