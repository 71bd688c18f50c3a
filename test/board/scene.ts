import type { BoardSource } from "../../src/api/board/board-source.ts";
import { UsageHistory } from "../../src/manager/dispatcher/usage/usage-history.ts";
import type { BoardUpdate, Problem } from "../../src/model/board/messages.ts";
import { EMPTY_STATE, applyUpdate, type BoardState } from "../../src/model/board/state.ts";
import {
  NodeRole,
  makeContainerSpec,
  makeResourceRequirements,
  makeResources,
  makeTaskSpec,
  type TaskSpec,
} from "../../src/model/generated/types.ts";
import { boardSource } from "../../src/node/board/source.ts";
import { localChannel } from "../../src/node/manager/local-channel.ts";
import type { MemberStatus } from "../../src/raft/status.ts";
import type { Clock } from "../../src/system/clock.ts";
import type { Route } from "../../src/system/rpc.ts";
import { TestCluster } from "../manager/support/cluster.ts";

export const GIB = 2 ** 30;
export const never = new AbortController().signal;

export function reserving(memoryBytes: number, more: Partial<TaskSpec> = {}): { task: TaskSpec } {
  const resources = makeResourceRequirements({ reservations: makeResources({ memoryBytes }) });
  return {
    task: makeTaskSpec({ container: makeContainerSpec({ image: "app:1" }), resources, ...more }),
  };
}

export function member(nodeId: string, status: Partial<MemberStatus> = {}): MemberStatus {
  return {
    nodeId,
    raftId: 1n,
    address: "127.0.0.1:2377",
    leader: false,
    reachable: true,
    learner: false,
    matchIndex: 0,
    ...status,
  };
}

/** A simulated cluster with the board on its leader. */
export class BoardScene extends TestCluster {
  readonly usage = new UsageHistory();
  members = [member("n1", { leader: true })];
  readonly board = this.openBoard();

  /** With `leaderRoutes`, the board is on a follower. */
  openBoard(leaderRoutes?: readonly Route[], clock: Clock = this.process.clock): BoardSource {
    const { entropy, log } = this.process;
    const channel = localChannel(leaderRoutes ?? [], {
      nodeId: "n1",
      role: NodeRole.MANAGER,
      organization: "cluster",
    });
    const manager = {
      store: this.store,
      usage: this.usage,
      status: () => ({ leading: !leaderRoutes, members: this.members }),
      control: () => channel,
    };
    return boardSource({ clock, entropy, log, manager, isWritable: false, isCurrent: () => true });
  }

  /** Returns the problems after the loops and lookups have had time to finish. */
  async problems(): Promise<readonly Problem[]> {
    await this.sim.finish(this.board.overview(never));
    await this.sim.advance(4000);
    return (await this.sim.finish(this.board.overview(never))).summary.problems;
  }

  /** Follows the stream like a page. Pauses for `delayMs()` after each event. */
  view(board = this.board, delayMs = (): number => 0): { state: BoardState; resets: number } {
    const viewer = { state: EMPTY_STATE, resets: 0 };
    const follow = async (): Promise<void> => {
      for await (const event of board.events(never)) {
        const update = JSON.parse(
          Buffer.from(event).toString().slice("data: ".length),
        ) as BoardUpdate;
        viewer.state = applyUpdate(viewer.state, update);
        if (update.isReset === true) viewer.resets++;
        await this.process.clock.sleep(delayMs(), never);
      }
    };
    void follow();
    return viewer;
  }
}
