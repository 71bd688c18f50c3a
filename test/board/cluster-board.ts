import type { BoardSource } from "../../src/api/board/board-source.ts";
import type { Problem } from "../../src/model/board/messages.ts";
import { boardSource } from "../../src/node/board/source.ts";
import type { SimCluster } from "../simulator/cluster.ts";
import { never } from "./scene.ts";

/** Opens the board of a simulated cluster's leader. */
export function boardOf(cluster: SimCluster): BoardSource {
  const leader = cluster.leader!;
  const { clock, entropy, log } = leader.process!;
  const manager = cluster.managerOf(leader)!;
  return boardSource({ clock, entropy, log, manager, isWritable: false, isCurrent: () => true });
}

export async function problemsOf(cluster: SimCluster): Promise<readonly Problem[]> {
  return (await cluster.sim.finish(boardOf(cluster).overview(never))).summary.problems;
}
