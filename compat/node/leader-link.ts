import { OperationalError } from "../../src/base/errors.ts";
import { LeaderLink as CurrentLink } from "../../src/node/manager/leader-link.ts";
import type { RaftNode } from "../../src/raft/node.ts";
import { realClock } from "../../src/system/real/clock.ts";
import type { Dialer } from "../../src/system/rpc.ts";

/** The released constructor took no clock and did not observe raft. */
export class LeaderLink extends CurrentLink {
  constructor(
    raft: Pick<RaftNode, "raftId" | "leading" | "leader">,
    dialer: Pick<Dialer, "certified">,
  ) {
    const view = {
      raftId: raft.raftId,
      get leading() {
        return raft.leading;
      },
      get leader() {
        return raft.leader;
      },
      memberOf: () => raft.leader,
      observe: () => () => undefined,
      readIndex: () => Promise.reject(new OperationalError("unimplemented", "No read barrier")),
    };
    super(view, dialer, realClock);
  }
}
