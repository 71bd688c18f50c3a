// Decides whether the services of the files continue the data of Compose's containers.

import { err, ok, type Result } from "../../../../base/result.ts";
import type { ContainerDetails } from "../../../../cli/engine-api/container.ts";
import type { TaskSpec } from "../../../../model/generated/types.ts";
import { COMPOSE_LABELS, STAND_IN_HASH } from "../../../../model/labels/compose-labels.ts";
import type { Labels } from "../../../../model/labels/schema/label.ts";
import { wantsPool } from "../../../../model/task/history.ts";
import { isAnonymousVolume } from "../../../../model/task/named-volumes.ts";
import { withoutExtraSlashes } from "../../../../model/task/shared-storage.ts";
import { chunkTarget } from "../../../../model/task/task-file.ts";
import { SLOT } from "../project/volumes.ts";
import { withAdoptionAdvice } from "../adoption/compose-flags.ts";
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
  /** The `device` of each volume of the host that has one. */
  readonly devices: ReadonlyMap<string, string>;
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

/** False for a container of `docker compose run`, and for a placeholder of `down --to-compose`. Their settings are not the files'. */
export function isReplica({ Config: { Labels: labels } }: ContainerDetails): boolean {
  return (
    labels[COMPOSE_LABELS.oneOff] !== "True" && labels[COMPOSE_LABELS.configHash] !== STAND_IN_HASH
  );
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
  const { stack, containers, services, specs, existing, devices } = input;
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
        if (wanted && !isSameSource(mount, wanted, devices))
          return err(otherMountText(container, mount, `name ${sourceText(wanted)}`));
        if (
          wanted &&
          isPlainVolume(wanted) &&
          !devices.has(name) &&
          wantsPool(serviceLabelsOf(service))
        )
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
  const [lost] = containers.filter(isReplica).flatMap((each) => lostMounts(each, input));
  return lost === undefined ? ok({ carried, pooled: [...pooled] }) : err(lost);
}

/** Returns an error for each writable mount that the files lack, as after a forgotten `-f`. Its writes would stay in the container. */
function lostMounts(container: ContainerDetails, { services }: AdoptionInput): readonly string[] {
  const service = services.get(keyOf(container));
  if (!service) return [];
  const { volumes = [], configs = [], secrets = [] } = service;
  const stored = volumes.filter((each) => each.type !== "tmpfs" && each.read_only !== true);
  return container.Mounts.flatMap((mount) => {
    const { Type: type, Name: name = "", RW: isWritable, Destination: path } = mount;
    if (!isWritable || type === "tmpfs" || isAnonymousVolume(name)) return [];
    // `up` may have turned a bound path into a config or a secret, or into several chunks of one.
    const uses = type === "bind" ? [...stored, ...configs, ...secrets] : stored;
    const targets = [path, chunkTarget(path, 0)].map(withoutExtraSlashes);
    const isKept = uses.some(({ target = "" }) => targets.includes(withoutExtraSlashes(target)));
    return isKept ? [] : otherMountText(container, mount, "keep nothing writable there");
  });
}

function otherMountText(
  container: ContainerDetails,
  { Name: name = "", Source: source, Destination: path }: ContainerDetails["Mounts"][number],
  difference: string,
): string {
  return withAdoptionAdvice(
    `services.${keyOf(container)}.volumes: ${path} of ${containerNameOf(container)} is in ${name === "" ? source : `volume ${name}`}, but the files ${difference}: adopt the project with its present mounts, and change them afterwards`,
    container.Config.Labels,
  );
}

function isPlainVolume({ kind, name }: DataSource): boolean {
  return (kind === "named" || kind === "anonymous") && !name.includes("{{");
}

function isSameSource(
  { Name: name, Source: source }: ContainerDetails["Mounts"][number],
  wanted: DataSource,
  devices: AdoptionInput["devices"],
): boolean {
  if (wanted.path === "") return name === wanted.name;
  return (
    withoutExtraSlashes(name === undefined ? source : (devices.get(name) ?? "")) === wanted.path
  );
}
