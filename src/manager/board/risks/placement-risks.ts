import { listNames } from "../../../base/text.ts";
import { capitalized, counted } from "../../../model/board/text.ts";
import { durationText } from "../../../model/duration-text.ts";
import type { Service } from "../../../model/generated/types.ts";
import { LABELS } from "../../../model/labels/table.ts";
import { routesOf } from "../../../model/proxy/routes.ts";
import { crowdedPeers, type PlacedService } from "../../../model/task/crowded-peers.ts";
import { namedVolumesOf } from "../../../model/task/named-volumes.ts";
import { peerKeysOf } from "../../../model/task/peers.ts";
import { needsLease } from "../../../model/node/leases.ts";
import { writesStorage } from "../../../model/task/shared-storage.ts";
import { nodeName } from "../../orchestrator/explain/cluster-view.ts";
import { serviceName } from "../rows.ts";
import { reactivationFor } from "./constraint-risks.ts";
import type { Fate } from "./forecast.ts";
import { isReplaced, roundedDelayMs } from "./node-failure.ts";
import { changeOf, type FoundRisk, type RiskView } from "./risk-view.ts";

/** Reports what keeps the service from surviving each node. `fates` are those of all its tasks. */
export function serviceRisks(
  view: RiskView,
  service: Service,
  fates: readonly Fate[],
): readonly FoundRisk[] {
  const name = serviceName(service);
  const risks = replicaRisks(view, service, fates);
  if (!fates.some(({ obstacles }) => obstacles.includes("restart"))) return risks;
  return [
    ...risks,
    {
      key: `restart:${name}`,
      title: `${name} is not replaced when its node fails`,
      detail: 'Its restart condition is "none".',
      ...changeOf(service, {
        purpose: "To have it replaced",
        compose: (key) => `set "restart: on-failure" for ${key}`,
        flags: "--restart-condition on-failure",
      }),
    },
  ];
}

/** Covers services that take requests from outside, and that could run twice. */
function replicaRisks(
  { tx }: RiskView,
  service: Service,
  fates: readonly Fate[],
): readonly FoundRisk[] {
  const { spec, endpoint } = service;
  const [first] = fates;
  const isServer = routesOf(spec).length > 0 || (endpoint?.ports.length ?? 0) > 0;
  if (!first || !isServer || writesStorage(spec.task) || needsLease(first.task)) return [];
  if (!fates.every((fate) => isReplaced(fate) && fate.task.nodeId === first.task.nodeId)) return [];
  const name = serviceName(service);
  const host = nodeName(tx, first.task.nodeId);
  const risk = {
    key: `replicas:${name}` as const,
    title: `${name} runs only on ${host}`,
    detail: `If ${host} fails, its requests fail for about ${durationText(roundedDelayMs(fates))}, plus its start.`,
  };
  if (fates.length > 1)
    return [
      {
        ...risk,
        advice: "To spread its replicas:",
        command: "skein node rebalance",
        serviceId: service.id,
      },
    ];
  return [{ ...risk, ...secondReplica(service) }];
}

function secondReplica(service: Service): ReturnType<typeof changeOf> {
  const { labels } = service.spec.annotations;
  const purpose = "To run a second replica";
  const scale = LABELS.scale.read(labels);
  if (scale) {
    const range = `2..${Math.max(2, scale.max)}`;
    const compose = (key: string): string => `set the autoscaling range of ${key} to ${range}`;
    return changeOf(service, { purpose, compose, flags: `--autoscale ${range}` });
  }
  const compose = (key: string): string => `set "deploy: { replicas: 2 }" for ${key}`;
  return changeOf(service, { purpose, compose, flags: "--replicas 2" });
}

export function roomRisks(view: RiskView, fates: readonly Fate[]): readonly FoundRisk[] {
  const unplaced = fates.filter(({ obstacles }) => obstacles.includes("room"));
  const byNode = [...Map.groupBy(unplaced, ({ task }) => nodeName(view.tx, task.nodeId))];
  const [[host, worst] = []] = byNode.toSorted(([, left], [, right]) => right.length - left.length);
  if (host === undefined || !worst?.[0]) return [];
  const names = listNames([...new Set(worst.map(({ service }) => serviceName(service)))].sort());
  return [
    {
      key: "room",
      title: `The other nodes lack room if ${byNode.length === 1 ? host : `one of ${counted(byNode.length, "node")}`} fails`,
      detail: `Without ${host}, ${counted(worst.length, "task")} of ${names} would wait. ${capitalized(worst[0].error)}.`,
      advice: "To add a node:",
      command: "skein node add root@HOST",
      ...reactivationFor(view, worst[0]),
    },
  ];
}

/** Reports members of what may be one replicated database on one node. */
export function peerRisks(
  { tx }: RiskView,
  byService: ReadonlyMap<Service, readonly Fate[]>,
): readonly FoundRisk[] {
  const placed = [...byService].flatMap(([{ spec }, fates]): PlacedService | [] => {
    const keys = spec.replicated && peerKeysOf(spec.annotations, spec.task);
    if (!keys) return [];
    const storage = fates
      .flatMap(({ task }) => namedVolumesOf(task))
      .flatMap(({ name, mount }) => (mount.readonly ? [] : name));
    return {
      name: spec.annotations.name,
      keys,
      storage,
      nodeIds: fates.map(({ task }) => task.nodeId),
    };
  });
  return crowdedPeers(placed.sort((a, b) => (a.name < b.name ? -1 : 1))).map(
    ({ nodeId, services }) => {
      const last = services.at(-1);
      return {
        key: `peers:${last?.name ?? ""}`,
        title: `${listNames(services.map(({ name }) => name))} share ${nodeName(tx, nodeId)}`,
        detail: "They have the same image and data of their own, and would fail together.",
        advice: `If they replicate each other, move one to a node that has none of them:`,
        command: `skein volume move ${last?.storage[0] ?? ""}`,
      };
    },
  );
}
