import type { ReadinessCheck } from "../../api/swarm/monitoring.ts";
import { withDeadline } from "../../system/async/deadline.ts";
import type { Clock } from "../../system/clock.ts";
import type { Daemon } from "../daemon.ts";
import type { Manager } from "../manager/manager.ts";
import { knowsLeader } from "./raft-metrics.ts";

const BARRIER_MS = 2000;

/** The texts contain no error details, because the metrics port serves them to any client. */
export async function checkReadiness(
  daemon: Daemon,
  clock: Clock,
  signal: AbortSignal,
): Promise<readonly ReadinessCheck[]> {
  const { member } = daemon;
  const { localState } = daemon.status();
  const swarm = check("swarm", localState === "active", `the node's state is ${localState}`);
  if (!member) return [swarm];
  return [
    swarm,
    ...(member.hasManagerRole ? await checkManager(member.manager, clock, signal) : []),
    check("session", member.hasSession, "the agent has no session with a manager"),
    check("engine", !member.isEngineMissing, "the engine does not answer"),
  ];
}

/** Uses a read barrier, because a follower that lags does not know the cluster's commit index. */
async function checkManager(
  manager: Manager | undefined,
  clock: Clock,
  signal: AbortSignal,
): Promise<readonly ReadinessCheck[]> {
  const hasLeader = manager !== undefined && knowsLeader(manager.status());
  const isApplied =
    hasLeader &&
    (await withDeadline(clock, BARRIER_MS, signal, (inner) => manager.untilApplied(inner)).then(
      () => true,
      () => false,
    ));
  return [
    check("leader", hasLeader, "no leader is known"),
    check("applied", isApplied, "cannot confirm that all committed entries are applied"),
  ];
}

function check(name: string, isMet: boolean, problem: string): ReadinessCheck {
  return isMet ? { name } : { name, problem };
}
