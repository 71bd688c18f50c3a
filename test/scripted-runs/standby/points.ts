import type { Point } from "../../../src/model/generated/types.ts";
import { VolumesService } from "../../../src/wire/generated/services.ts";
import type { Scene } from "./scene.ts";

export async function pointsOf(
  { volumes }: Pick<Scene, "volumes">,
  name = "data",
): Promise<readonly Point[]> {
  const { sim, operator } = volumes.cluster;
  return (await sim.finish(operator.call(VolumesService.ListPoints, { name }))).points;
}
