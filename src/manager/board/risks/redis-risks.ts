import type { DataLoss } from "../../../model/board/risks.ts";
import type { Service } from "../../../model/generated/types.ts";
import { volumesByName } from "../../../model/task/named-volumes.ts";
import {
  isCache,
  logAdvice,
  redisWithoutLog,
  unsavedWritesText,
} from "../../../model/task/redis-log.ts";
import { serviceName } from "../rows.ts";
import type { Fate } from "./forecast.ts";
import type { FoundRisk } from "./risk-view.ts";

export function redisRisks(service: Service): readonly FoundRisk[] {
  const server = redisWithoutLog(service.spec);
  if (!server || isCache(service.spec, server)) return [];
  const name = serviceName(service);
  return [
    {
      key: `unsaved:${name}`,
      title: `${name} ${server.log === "unknown" ? "may keep" : "keeps"} its latest writes only in memory`,
      detail: `A crash, a failover or a restore loses ${unsavedWritesText(server)}.`,
      advice: `${logAdvice(server, name)}. Accept this risk for a cache.`,
      serviceId: service.id,
    },
  ];
}

/** Adds the writes that are not on the volume yet, and so in none of its copies. */
export function withUnsavedWrites(loss: DataLoss, fates: readonly Fate[]): DataLoss {
  if (loss.copy === "none") return loss;
  for (const { service, task } of fates) {
    const server = volumesByName(task).has(loss.name) && redisWithoutLog(service.spec);
    if (!server) continue;
    return {
      ...loss,
      text: `${loss.text}. From its memory, ${serviceName(service)} also loses ${unsavedWritesText(server)}`,
    };
  }
  return loss;
}
