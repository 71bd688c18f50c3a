// Decides whether the services of the files continue the data of Compose's containers.

import { err, ok, type Result } from "../../../../base/result.ts";
import type { ContainerDetails } from "../../../../cli/engine-api/container.ts";
import type { TaskSpec } from "../../../../model/generated/types.ts";
import { COMPOSE_LABELS } from "../../../../model/labels/compose-labels.ts";
import type { Labels } from "../../../../model/labels/schema/label.ts";
import { wantsPool } from "../../../../model/task/history.ts";
import { isAnonymousVolume } from "../../../../model/task/named-volumes.ts";
import { withoutExtraSlashes } from "../../../../model/task/shared-storage.ts";
import { SLOT } from "../project/volumes.ts";
import { isJob } from "./lifecycle.ts";
import { stopOrder, type Services } from "./order.ts";
import { isGlobal, runsAnywhere, serviceLabelsOf } from "./service-labels.ts";
import { sourcesOf, sourceText, type DataSource } from "./source-changes.ts";

export interface AdoptionInput {
  readonly stack: string;
  readonly containers: readonly ContainerDetails[];
  readonly services: Services;
  /** By service, with each directory's data still at its path. */
  readonly specs: ReadonlyMap<string, TaskSpec>;
  /** The names of the cluster's volumes. */
  readonly existing: ReadonlySet<string>;
}

/** An anonymous volume, and the named one that gets its files. */
export interface CarriedVolume {
  readonly name: string;
  readonly target: string;
  readonly labels: Labels;
  /** Such as "/data of shop-db-1". */
  readonly place: string;
}

export interface AdoptedData {
  readonly carried: readonly CarriedVolume[];
  /** The named volumes that enter a pool. */
  readonly pooled: readonly string[];
}

export function keyOf({ Config: config }: ContainerDetails): string {
  return config.Labels[COMPOSE_LABELS.service] ?? "";
}

export function containerNameOf({ Name: name }: ContainerDetails): string {
  return name.replace(/^\//, "");
}

export function isRunning({ State: state }: ContainerDetails): boolean {
  return state.Running;
}

export function anonymousMountsOf({
  Mounts: mounts,
}: ContainerDetails): ContainerDetails["Mounts"] {
  return mounts.filter(({ Name: name = "" }) => isAnonymousVolume(name));
}

/** Returns the hosts' ports, such as "80/tcp". */
export function publishedBy({ HostConfig: config }: ContainerDetails): readonly string[] {
  return Object.entries(config.PortBindings ?? {}).flatMap(([target, bindings]) =>
    (bindings ?? []).map(({ HostPort: port }) => target.replace(/^\d+/, port)),
  );
}

/** Groups the containers so that each stops before its dependencies. Those outside the files go first. */
export function inStopOrder(
  containers: readonly ContainerDetails[],
  services: Services,
): readonly (readonly ContainerDetails[])[] {
  return [
    containers.filter((each) => !services.has(keyOf(each))),
    ...stopOrder(services).map((keys) => containers.filter((each) => keys.includes(keyOf(each)))),
  ];
}

export function planAdoptedData(input: AdoptionInput): Result<AdoptedData, string> {
  const { stack, containers, services, specs, existing } = input;
  const carried: CarriedVolume[] = [];
  const pooled = new Set<string>();
  for (const container of containers) {
    const key = keyOf(container);
    const service = services.get(key);
    const spec = specs.get(key);
    if (!service || !spec) continue;
    const slot = isGlobal(service) ? SLOT : (container.Config.Labels[COMPOSE_LABELS.number] ?? "1");
    for (const mount of container.Mounts.filter(({ RW: isWritable }) => isWritable)) {
      const { Name: name = "", Destination: path } = mount;
      const found = sourcesOf(stack, key, spec).get(withoutExtraSlashes(path));
      const wanted = found && { ...found, name: found.name.replace(SLOT, slot) };
      const place = `${path} of ${containerNameOf(container)}`;
      if (!isAnonymousVolume(name)) {
        if (wanted && !isSameSource(mount, wanted))
          return err(
            `services.${key}.volumes: ${place} is in ${name === "" ? mount.Source : `volume ${name}`}, but the files name ${sourceText(wanted)}: adopt the project with its present mounts, and change them afterwards`,
          );
        if (wanted && isPlainVolume(wanted) && wantsPool(serviceLabelsOf(service)))
          pooled.add(name);
      } else if (wanted && isPlainVolume(wanted)) {
        const { name: target, mount: wantedMount } = wanted;
        if (existing.has(target) || carried.some((each) => each.target === target))
          return err(
            `services.${key}.volumes: ${place} is in an anonymous volume, but volume ${target} has other data. If that is outdated, run "skein volume rm ${target}". If it is newer, remove the container`,
          );
        carried.push({ name, target, labels: wantedMount.volumeOptions?.labels ?? {}, place });
      } else if (!runsAnywhere(service) && !isJob(service))
        return err(
          `services.${key}.volumes: ${place} is in an anonymous volume, which cannot carry over: mount a new named volume there. If the data is disposable, set x-skein: { volumes: any }`,
        );
    }
  }
  return ok({ carried, pooled: [...pooled] });
}

function isPlainVolume({ kind, name }: DataSource): boolean {
  return (kind === "named" || kind === "anonymous") && !name.includes("{{");
}

/** A volume may bind a path, whose name the container does not show. */
function isSameSource(
  { Name: name, Source: source }: ContainerDetails["Mounts"][number],
  wanted: DataSource,
): boolean {
  if (name === undefined) return withoutExtraSlashes(source) === wanted.path;
  return name === wanted.name || (wanted.path !== "" && wanted.mount.volumeOptions !== undefined);
}
