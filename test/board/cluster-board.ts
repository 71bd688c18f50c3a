import type { BoardSource } from "../../src/api/board/board-source.ts";
import type { Problem } from "../../src/model/board/messages.ts";
import { boardSource } from "../../src/node/board/source.ts";
import type { SimCluster } from "../simulator/cluster.ts";
import { never } from "./scene.ts";

/** Opens the board of a simulated manager. */
export function boardOf(cluster: SimCluster, machine = cluster.leader!): BoardSource {
  const { clock, entropy, log } = machine.process!;
  const manager = cluster.managerOf(machine)!;
  return boardSource({ clock, entropy, log, manager, isWritable: false, isCurrent: () => true });
}

export async function problemsOf(cluster: SimCluster): Promise<readonly Problem[]> {
  return (await cluster.sim.finish(boardOf(cluster).overview(never))).summary.problems;
}
