import { omitUndefined } from "../../../../base/object/omit-undefined.ts";
import { LABELS, usesContainerOptions } from "../../../../model/labels/table.ts";
import { HOOK_KINDS, isHookVariable } from "../../../../model/task/hooks.ts";
import type { VolumeUse } from "../fields/read-volume.ts";
import { LIST_KEYS, MAP_KEYS, REPLACING_KEYS, type PreStartStep } from "../project/pre-start.ts";
import type { ProjectService } from "../project/project-service.ts";
import { serviceLabelsOf } from "./service-labels.ts";
import { dropsCommand } from "./shell-entrypoint.ts";

/** Container labels that complete the description of the mounts. */
const MOUNT_LABELS = [LABELS.archives, LABELS.directories, LABELS.sentFiles, LABELS.relabel].map(
  ({ key }) => key,
);
/** A finished step still counts as a writer, so without the method it would override `live` and `off`. */
const DATA_LABELS = [LABELS.volumes, LABELS.backupMethod].map(({ key }) => key);
/** A step gets no traffic, and is not a replica. */
const NOT_INHERITED: readonly (keyof ProjectService)[] = [
  ...(["ports", "expose", "container_name", "hostname", "links", "labels", "healthcheck"] as const),
  ...(["build", "pre_start", "restart", "scale", "tty", "stdin_open"] as const),
  ...HOOK_KINDS,
];
/** These name the users and programs of the service's image. */
const OF_THE_IMAGE: readonly (keyof ProjectService)[] = ["user", "entrypoint", "command"];

/** Returns the job of a step: the service's container, with the step's settings merged over it. */
export function stepService(owner: ProjectService, step: PreStartStep): ProjectService {
  const service = inheritedBy(step, owner);
  const { at } = step;
  const omitted: readonly string[] = [
    ...NOT_INHERITED,
    ...(step.image === undefined ? [] : OF_THE_IMAGE),
    ...(dropsCommand(owner.entrypoint ?? [], step.command ?? []) ? ["entrypoint"] : []),
  ];
  const labels = [...(service.labels ?? [])].filter(([key]) => MOUNT_LABELS.includes(key));
  const { placement, resources: { limits } = {} } = service.deploy ?? {};
  const ownTargets = [...(step.volumes ?? []), ...(step.tmpfs ?? [])].map(({ target }) => target);
  const isInherited = ({ target }: VolumeUse): boolean => !ownTargets.includes(target);
  return {
    ...Object.fromEntries(Object.entries(service).filter(([key]) => !omitted.includes(key))),
    ...Object.fromEntries(mergedSettings(service, step)),
    // The engine treats one empty word as no entrypoint.
    ...(step.entrypoint?.length === 0 && { entrypoint: [""] }),
    at,
    networks: new Map(
      [...(service.networks ?? [])].map(([key, use]) => [key, { ...use, aliases: [] }]),
    ),
    volumes: [
      ...(service.volumes ?? []).filter(isInherited).map(withFirstSlot),
      ...(step.volumes ?? []),
    ],
    tmpfs: [...(service.tmpfs ?? []).filter(isInherited), ...(step.tmpfs ?? [])],
    ...(labels.length > 0 && { labels: new Map(labels) }),
    "x-skein": settingsOf(service, step),
    // The old tasks still hold their reservations.
    deploy: {
      at,
      mode: "replicated-job",
      ...omitUndefined({ placement }),
      ...(limits && { resources: { at, limits } }),
    },
  };
}

/** Removes the items of the service's lists that must not be merged into the step's. */
function inheritedBy(step: PreStartStep, owner: ProjectService): ProjectService {
  const variables = [...(owner.environment ?? [])].filter(([name]) => !isHookVariable(`${name}=`));
  // A step asks for root to do what its service may not, such as `chown`. Compose 5.5 allows it no `cap_add`.
  const asksForRoot = /^(root|0)(:|$)/.test(step.user ?? "");
  return {
    ...owner,
    ...(owner.environment && { environment: new Map(variables) }),
    ...(owner.cap_drop && asksForRoot && { cap_drop: [] }),
  };
}

function* mergedSettings(service: ProjectService, step: PreStartStep): Iterable<[string, unknown]> {
  for (const key of REPLACING_KEYS) if (step[key] !== undefined) yield [key, step[key]];
  for (const key of LIST_KEYS)
    if (step[key]) yield [key, [...new Set([...(service[key] ?? []), ...step[key]])]];
  for (const key of MAP_KEYS)
    if (step[key]) yield [key, new Map<string, unknown>([...(service[key] ?? []), ...step[key]])];
}

function settingsOf(service: ProjectService, { privileged }: PreStartStep): Record<string, string> {
  const inherited = Object.entries(serviceLabelsOf(service)).filter(([key, value]) =>
    key === LABELS.privileged.key
      ? privileged === undefined
      : DATA_LABELS.includes(key) || usesContainerOptions({ [key]: value }),
  );
  return {
    ...Object.fromEntries(inherited),
    ...(privileged === true && { [LABELS.privileged.key]: "true" }),
  };
}

/** A job has its own slots, but must prepare the volume of the service's first replica. */
function withFirstSlot(use: VolumeUse): VolumeUse {
  return use.source === undefined
    ? use
    : { ...use, source: use.source.replace("{{.Task.Slot}}", "1") };
}
