import type { Context } from "../../system/context.ts";
import type { RaftId } from "../core/messages.ts";
import { isReplicating, type RaftStatus } from "../status.ts";
import type { Driver } from "./driver.ts";

/** Longer than a sync on a busy disk, and short enough for the next leader to renew the leases in time. */
const HUNG_MS = 4_000;

/** Hands the leadership over if the disk hangs: heartbeats need no disk, so no follower would campaign. */
export class HungDisk {
  readonly #driver: Driver;
  readonly #status: () => RaftStatus;
  readonly #context: Pick<Context, "clock" | "log">;
  #triedAtMs = -Infinity;

  constructor(driver: Driver, status: () => RaftStatus, context: Pick<Context, "clock" | "log">) {
    this.#driver = driver;
    this.#status = status;
    this.#context = context;
  }

  /** Called after every turn. A leader has one for each heartbeat. */
  check(): void {
    const { disk, raft } = this.#driver;
    if (disk.blockedMs < HUNG_MS) return;
    const { clock, log } = this.#context;
    if (clock.monotonicMs() < this.#triedAtMs + HUNG_MS || raft.transferee !== undefined) return;
    const successor = successorIn(this.#status(), raft.log.lastIndex);
    if (successor === undefined) return;
    this.#triedAtMs = clock.monotonicMs();
    log.warn("disk does not answer, handing over the leadership", {
      durationMs: Math.round(disk.blockedMs),
      peer: String(successor),
    });
    raft.transferLeadership(successor);
    this.#driver.wake();
  }
}

/** This member cannot store a vote. So the others must form a quorum, on disks that have kept up. */
function successorIn({ role, raftId, members }: RaftStatus, lastIndex: number): RaftId | undefined {
  const voters = members.filter(({ learner }) => !learner);
  const able = voters.filter(
    (member) =>
      member.raftId !== raftId && isReplicating(member) && member.matchIndex === lastIndex,
  );
  return role === "leader" && able.length > voters.length / 2 ? able[0]?.raftId : undefined;
}
