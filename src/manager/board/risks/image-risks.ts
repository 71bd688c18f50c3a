import type { Node, Service } from "../../../model/generated/types.ts";
import {
  MAX_KEPT,
  keepingObstacle,
  keptIdOf,
  liveHolders,
  sourceOf,
  suitableNodes,
} from "../../../model/images/kept.ts";
import { isStoredImage } from "../../../model/images/reference.ts";
import { FEATURES, hasFeature } from "../../../model/node/features.ts";
import { displayName } from "../../../model/node/node-name.ts";
import { isReady } from "../../../scheduler/filters.ts";
import { keptServices } from "../../volumes/core/image-users.ts";
import { serviceName } from "../rows.ts";
import type { FoundRisk, RiskView } from "./risk-view.ts";
import { timestampMs } from "../../../model/time.ts";

/** Time for a second manager to fetch a new copy. */
const SPREAD_MS = 60_000;

/** Reports the services whose image should be kept, but whose start would depend on a registry. */
export function imageRisks(view: RiskView): readonly FoundRisk[] {
  const nodes = view.tx.nodes.all().filter(isReady);
  return keptServices(view.volumes).flatMap((service) => {
    const obstacle = suitableNodes(service, nodes)
      .map((node) => obstacleOn(view, service, node))
      .find(Boolean);
    if (obstacle === undefined) return [];
    const name = serviceName(service);
    return {
      key: `image:${name}`,
      title: `${name} may not get its image after a failure`,
      detail: `A new task may not start, because ${obstacle}.`,
      advice: "Skein tries again once that is repaired. To see the kept images:",
      command: "skein image ls --kept",
      serviceId: service.id,
    };
  });
}

function obstacleOn(view: RiskView, service: Service, node: Node): string | undefined {
  const { kept, managers, nowMs } = view;
  const record = kept.recordOf(keptIdOf(service, node));
  const shouldHaveSpread =
    managers.length > 1 && nowMs - timestampMs(record?.copy?.pushedAt) > SPREAD_MS;
  const failedId = shouldHaveSpread ? liveHolders(kept, record)[0]?.id : undefined;
  const obstacle = keepingObstacle(kept, service, node, failedId);
  if (obstacle !== undefined || record || kept.limitBytes === 0 || isStoredImage(sourceOf(service)))
    return obstacle;
  if (kept.isFull()) return `the cluster keeps at most ${MAX_KEPT} images`;
  const leader = kept.nodeOf(managers.find(({ isLeader }) => isLeader)?.nodeId ?? "");
  if (!leader || hasFeature(leader, FEATURES.keptImages)) return undefined;
  return `the leader ${displayName(leader)} needs ${FEATURES.keptImages.requirement} to keep images`;
}
