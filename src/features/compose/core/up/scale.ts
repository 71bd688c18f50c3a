import { err, ok, type Result } from "../../../../base/result.ts";
import { parseScale } from "../../../../cli/notation/key-value.ts";
import { parseCount } from "../../../../cli/notation/numbers.ts";
import { LABELS } from "../../../../model/labels/table.ts";
import type { Services } from "./order.ts";
import { serviceLabelsOf } from "./service-labels.ts";

type Scale = readonly [service: string, replicas: number];

export function parseReplicas(text: string): Result<Scale, string> {
  const scale = parseScale(text);
  if (!scale.ok) return scale;
  const count = parseCount(scale.value.replicas);
  return count.ok ? ok([scale.value.service, count.value]) : count;
}

/** Applies `up --scale`. */
export function withScales(
  services: Services,
  scales: readonly Scale[],
  subject = "--scale",
): Result<Services, string> {
  const scaled = new Map(services);
  for (const [key, replicas] of scales) {
    const service = services.get(key);
    if (!service)
      return err(
        `${subject}: no such service: ${key}: use one of ${[...services.keys()].join(", ")}`,
      );
    const { at, deploy, container_name: name } = service;
    const obstacle = [
      deploy?.mode?.startsWith("global") === true && "deploy.mode",
      replicas > 1 && name !== undefined && "container_name",
      replicas > 0 && LABELS.scale.isSet(serviceLabelsOf(service)) && "autoscaling",
    ].find((each) => each !== false);
    if (obstacle)
      return err(`${subject}: to give ${key} ${replicas} replicas, remove its ${obstacle}`);
    scaled.set(key, { ...service, deploy: { at, ...deploy, replicas } });
  }
  return ok(scaled);
}
