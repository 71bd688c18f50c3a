import type { RiskReport } from "../../../../src/model/board/risks.ts";
import { NodeSpec_Availability } from "../../../../src/model/generated/types.ts";
import { boardOf } from "../../../board/cluster-board.ts";
import { SharedCluster } from "../../../manager/access/shared-cluster.ts";

export const LINE = { "x-skein": { standby: "auto" } };
/** Returns converted directories to their paths. */
export const RETURN = { "x-skein": { history: "off" } };

/** Three managers that run tasks. A project's absolute paths are those of m1. */
export async function openCluster(): Promise<SharedCluster> {
  const shop = await SharedCluster.up(3);
  for (const host of ["m1", "m2", "m3"])
    await shop.scene.setAvailability(host, NodeSpec_Availability.ACTIVE);
  return shop;
}

export async function reportOf({ cluster }: SharedCluster): Promise<RiskReport> {
  await cluster.sim.advance(40_000);
  return cluster.sim.finish(boardOf(cluster).risks(new AbortController().signal));
}

export function awayIn({ nodes }: RiskReport): readonly string[] {
  return nodes.flatMap(({ services }) =>
    services.flatMap(({ name, effect }) => (effect === "away" ? name : [])),
  );
}
