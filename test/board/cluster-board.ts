import type { BoardSource } from "../../src/api/board/board-source.ts";
import type { Problem } from "../../src/model/board/messages.ts";
import { boardSource } from "../../src/node/board/source.ts";
import type { SimCluster } from "../simulator/cluster.ts";
import { skein } from "../cli/run-in-process.ts";
import { never } from "./scene.ts";

/** Opens the board of a simulated manager. */
export function boardOf(cluster: SimCluster, machine = cluster.leader!): BoardSource {
  const { clock, entropy, log } = machine.process!;
  const manager = cluster.managerOf(machine)!;
  return boardSource({ clock, entropy, log, manager, isWritable: false, isCurrent: () => true });
}

export async function noticesOf(cluster: SimCluster): Promise<readonly Problem[]> {
  return (await cluster.sim.finish(boardOf(cluster).overview(never))).summary.notices ?? [];
}

export async function runStatus(cluster: SimCluster): ReturnType<typeof skein> {
  const json = await cluster.sim.finish(boardOf(cluster).overview(never));
  return skein(["status"], { routes: { "GET /board/api/overview": { json } } });
}

export async function problemsOf(cluster: SimCluster): Promise<readonly Problem[]> {
  return (await cluster.sim.finish(boardOf(cluster).overview(never))).summary.problems;
}
