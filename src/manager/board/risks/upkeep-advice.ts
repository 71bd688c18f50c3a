// Settings that make planned work harmless. They never count as open: an upgrade must not fail a
// pipeline, and the managers cannot see an image's health check or how fast a database stops.

import { listNames } from "../../../base/text.ts";
import { compareNames } from "../../../model/board/text.ts";
import type { Node, Service } from "../../../model/generated/types.ts";
import { isDatabaseImage } from "../../../model/images/databases.ts";
import { LABELS } from "../../../model/labels/table.ts";
import { isUp } from "../../../model/node/condition.ts";
import { displayName } from "../../../model/node/node-name.ts";
import { isProxy } from "../../../model/proxy/proxy-service.ts";
import { durationMs } from "../../../model/time.ts";
import type { ReadTx } from "../../store/store.ts";
import { publishedPorts } from "../published-ports.ts";
import { serviceName } from "../rows.ts";
import { changeOf, type FoundRisk } from "./risk-view.ts";

type Tables = { readonly [Name in "nodes" | "services"]: Pick<ReadTx[Name], "all"> };

const DEFAULT_GRACE_MS = 10_000;
/** Enough for a host to stop its tasks, boot and start them. */
const REBOOT_GAP_MINUTES = 15;
const DAY_MINUTES = 24 * 60;

export function upkeepAdvice(tx: Tables): readonly FoundRisk[] {
  const nodes = tx.nodes
    .all()
    .filter(isUp)
    .sort((a, b) => compareNames(displayName(a), displayName(b)));
  const services = tx.services
    .all()
    .filter(({ spec }) => (spec.global ?? spec.replicated?.replicas) && !isProxy(spec.annotations))
    .sort((a, b) => compareNames(serviceName(a), serviceName(b)));
  return [
    ...services.flatMap(graceAdvice),
    ...rebootAdvice(nodes),
    ...liveRestoreAdvice(nodes),
    ...restartAdvice(nodes),
    ...services.flatMap(healthAdvice),
  ];
}

function liveRestoreAdvice(all: readonly Node[]): readonly FoundRisk[] {
  const nodes = all.filter((node) => LABELS.liveRestore.isSet(node.description?.engine?.labels));
  if (nodes.length === 0) return [];
  return [
    {
      key: "live-restore",
      title: `An upgrade of Docker stops all containers on ${listNames(nodes.map(displayName))}`,
      detail: "The engine runs without live-restore.",
      advice:
        'Repeat "skein node add" for each host. Or set "live-restore": true in /etc/docker/daemon.json there, and run:',
      command: "systemctl reload docker",
    },
  ];
}

function restartAdvice(all: readonly Node[]): readonly FoundRisk[] {
  const libraryOf = (node: Node): string | undefined =>
    LABELS.restartDue.read(node.description?.engine?.labels);
  const nodes = all.filter((node) => libraryOf(node) !== undefined);
  if (nodes.length === 0) return [];
  const libraries = [...new Set(nodes.flatMap((node) => libraryOf(node) ?? []))];
  return [
    {
      key: "libraries",
      title: `A restart of skeind is due on ${listNames(nodes.map(displayName))}`,
      detail: `An update has replaced ${listNames(libraries)}, and skeind still runs the old code.`,
      advice:
        "Containers keep running. With autolock, unlock each manager before you continue. On one host at a time, run:",
      command: "systemctl restart skeind",
    },
  ];
}

function rebootAdvice(all: readonly Node[]): readonly FoundRisk[] {
  const byTime = Map.groupBy(
    all,
    (node) => LABELS.rebootTime.read(node.description?.engine?.labels) ?? "",
  );
  const times = [...byTime.keys()].filter((time) => /^(now|[0-2]\d:[0-5]\d)$/.test(time));
  const nodes = times.flatMap((time) => {
    const own = byTime.get(time) ?? [];
    return own.length > 1 || times.some((other) => other !== time && mayRebootTogether(time, other))
      ? own
      : [];
  });
  if (nodes.length === 0) return [];
  return [
    {
      key: "reboots",
      title: `${listNames(nodes.map(displayName))} may reboot at the same time`,
      detail: "Unattended upgrades reboot them, which can stop all replicas and the quorum.",
      advice: `Give each its own Unattended-Upgrade::Automatic-Reboot-Time in /etc/apt/apt.conf.d, at least ${REBOOT_GAP_MINUTES} minutes apart.`,
    },
  ];
}

/** Takes two times such as "02:00". False if one is "now". */
function mayRebootTogether(left: string, right: string): boolean {
  const minutesOf = (time: string): number => Number(time.slice(0, 2)) * 60 + Number(time.slice(3));
  const gap = Math.abs(minutesOf(left) - minutesOf(right));
  return Math.min(gap, DAY_MINUTES - gap) < REBOOT_GAP_MINUTES;
}

function graceAdvice(service: Service): readonly FoundRisk[] {
  const { container } = service.spec.task;
  if (!container?.mounts.some(({ readonly, source }) => !readonly && source !== "")) return [];
  const graceMs = durationMs(container.stopGracePeriod, DEFAULT_GRACE_MS);
  if (graceMs !== DEFAULT_GRACE_MS || !isDatabaseImage(container.image)) return [];
  return [
    {
      key: `grace:${serviceName(service)}`,
      title: `${serviceName(service)} has only 10 s to shut down`,
      detail: "A database that is killed must recover at its next start.",
      ...changeOf(service, {
        purpose: "To give it time",
        compose: (key) => `add "stop_grace_period: 2m" to ${key}`,
        flags: "--stop-grace-period 2m",
      }),
    },
  ];
}

function healthAdvice(service: Service): readonly FoundRisk[] {
  const { task, annotations } = service.spec;
  const takesRequests =
    LABELS.route.isSet(annotations.labels) || publishedPorts(service).length > 0;
  if (!takesRequests || task.container?.healthcheck) return [];
  return [
    {
      key: `health:${serviceName(service)}`,
      title: `${serviceName(service)} sets no health check`,
      detail:
        "Unless its image has one, an update can send requests to a container that is not ready.",
      ...changeOf(service, {
        purpose: "To check it",
        compose: (key) => `add a healthcheck to ${key}`,
        flags: "--health-cmd COMMAND",
      }),
    },
  ];
}
