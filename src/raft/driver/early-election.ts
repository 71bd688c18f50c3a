import { errorCodeOf } from "../../base/errors.ts";
import { withDeadline } from "../../system/async/deadline.ts";
import { Wake } from "../../system/async/wake.ts";
import { RaftTransportService } from "../../wire/generated/services.ts";
import { compareIds, votersOf } from "../core/membership.ts";
import type { RaftId, Term } from "../core/messages.ts";
import type { RaftNodeOptions, RaftTiming } from "../options.ts";
import type { Driver } from "./driver.ts";
import type { MemberRegistry } from "./member-registry.ts";

export interface EarlyElectionOptions extends Pick<RaftNodeOptions, "clock" | "dialer"> {
  readonly driver: Pick<Driver, "raft" | "wake">;
  readonly registry: MemberRegistry;
  readonly timing: RaftTiming;
}

/**
 * Starts an election before the timeout when the leader's process has died: its stream has ended
 * and its address refuses calls. A false alarm costs only a pre-vote, which the members that still
 * follow the leader ignore.
 */
export class EarlyElection {
  readonly #options: EarlyElectionOptions;
  readonly #wake = new Wake();

  constructor(options: EarlyElectionOptions) {
    this.#options = options;
  }

  readonly onStreamEnd = (sender: RaftId): void => {
    const { driver, timing } = this.#options;
    if (timing.preVote && driver.raft.view().leader === sender) this.#wake.set();
  };

  async run(signal: AbortSignal): Promise<void> {
    const { driver } = this.#options;
    while (!signal.aborted) {
      await this.#wake.wait(signal);
      const { role, leader, term, configuration } = driver.raft.view();
      if (signal.aborted || role !== "follower" || leader === undefined) continue;
      if (!(await this.#isDown(leader, signal))) continue;
      if (driver.raft.view().term !== term || !driver.raft.forgetLeader()) continue;
      driver.wake();
      // All followers detect the failure together. One campaigns, to avoid a split vote.
      const [first] = [...votersOf(configuration)].filter((id) => id !== leader).sort(compareIds);
      if (first === driver.raft.id) await this.#campaign(term, signal);
    }
  }

  /** A slow leader counts as up: the election timeout handles it. */
  async #isDown(leader: RaftId, signal: AbortSignal): Promise<boolean> {
    const { clock, dialer, driver, registry, timing } = this.#options;
    const member = registry.members.get(leader);
    if (!member) return false;
    const channel = dialer.certified(member.address);
    try {
      await withDeadline(clock, timing.tickMs * timing.electionTicks, signal, (deadline) =>
        channel.unary(RaftTransportService.Probe, { from: driver.raft.id }, { signal: deadline }),
      );
      return false;
    } catch (error) {
      return !signal.aborted && errorCodeOf(error) === "unavailable";
    } finally {
      channel.close();
    }
  }

  /** Repeats the pre-vote, because voters ignore it until they have detected the failure too. */
  async #campaign(lostTerm: Term, signal: AbortSignal): Promise<void> {
    const { clock, driver, timing } = this.#options;
    for (let attempt = 0; attempt < timing.electionTicks / 2 && !signal.aborted; attempt++) {
      const { leader, term } = driver.raft.view();
      if (leader !== undefined || term !== lostTerm) return;
      driver.raft.campaign();
      driver.wake();
      await clock.sleep(timing.tickMs, signal);
    }
  }
}
