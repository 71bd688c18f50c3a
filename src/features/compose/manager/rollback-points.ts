import { crc32c } from "../../../base/bytes/crc32c.ts";
import { deepEqual } from "../../../base/object/deep-equal.ts";
import { ownValue } from "../../../base/object/own-value.ts";
import { IMAGES } from "../../../manager/images/image-records.ts";
import { imageKeyOf } from "../../../model/images/reference.ts";
import {
  RELEASE_SPECS,
  ROLLBACK_POINTS,
  specKeysOf,
} from "../../../manager/replicated-store/records/project-records.ts";
import { isHalted, replacesTasks } from "../../../manager/orchestrator/update/canary-specs.ts";
import { isUpdating } from "../../../manager/orchestrator/update/update-slots.ts";
import { labelledPath } from "../../../manager/specs/change-spec.ts";
import type { ReadTx, WriteTx } from "../../../manager/store/store.ts";
import type {
  Config,
  ProjectRecord,
  Release,
  ReleaseContents,
  ReleaseDependency,
  RollbackPoint,
  Secret,
  Service,
  ServiceSpec,
} from "../../../model/generated/types.ts";
import { withAutoscaledCount } from "../../../model/labels/autoscaling.ts";
import { STACK_LABEL, serviceNameOf } from "../../../model/labels/stack-labels.ts";
import { baseNameOf } from "../../../model/labels/stack-versions.ts";
import { LABELS } from "../../../model/labels/table.ts";
import { withoutCredentials } from "../../../model/task/registry-credentials.ts";
import { RESULTS, awaitsPromotion, hasSucceeded } from "../../../model/projects/releases.ts";
import { withCurrentPaths } from "../../../model/projects/restored-spec.ts";

type DataKind = "secret" | "config";

export function servicesOf(tx: ReadTx, stack: string): readonly Service[] {
  return tx.services.all().filter(({ spec }) => {
    const { labels } = spec.annotations;
    return labels[STACK_LABEL] === stack && !LABELS.oneOff.isSet(labels);
  });
}

/** A released spec names its networks, because the ids change with `down`. */
function releasedSpec(tx: ReadTx, { spec }: Service): ServiceSpec {
  const networks = spec.task.networks.map((each) => ({
    ...each,
    target: tx.networks.get(each.target)?.spec.annotations.name ?? each.target,
  }));
  return withoutCredentials({ ...spec, task: { ...spec.task, networks, forceUpdate: 0 } });
}

/** Marks the newest release as successful once the updates of its canaries have completed. */
export function withPromotion(tx: ReadTx, project: ProjectRecord): ProjectRecord {
  const { name, releases } = project;
  const last = releases.at(-1);
  const point = last && awaitsPromotion(last) && ROLLBACK_POINTS.get(tx, `${name}.${last.number}`);
  if (!point) return project;
  const isPromoted = Object.entries(point.specKeys).every(([serviceName, key]) => {
    const [spec, service] = [RELEASE_SPECS.get(tx, key), tx.services.byName(serviceName)];
    if (!spec || !LABELS.canary.isSet(spec.annotations.labels)) return true;
    if (!service || isHalted(service) || isUpdating(service)) return false;
    return !replacesTasks(spec, releasedSpec(tx, service));
  });
  if (!isPromoted) return project;
  return { ...project, releases: releases.with(-1, { ...last, result: RESULTS.succeeded }) };
}

function lastRollbackPoint(
  tx: ReadTx,
  { name, releases }: ProjectRecord,
): RollbackPoint | undefined {
  const number = releases.findLast(hasSucceeded)?.number ?? 0;
  return ROLLBACK_POINTS.get(tx, `${name}.${number}`);
}

function lastSpecKeys(tx: ReadTx, project: ProjectRecord): RollbackPoint["specKeys"] {
  return lastRollbackPoint(tx, project)?.specKeys ?? {};
}

/** Returns the current specs, but for inherited services those of the last successful release. */
function releasedSpecs(
  tx: ReadTx,
  project: ProjectRecord,
  release: Release,
): readonly ServiceSpec[] {
  const keys = lastSpecKeys(tx, project);
  const inherited = release.inherited.flatMap(
    (key) => RELEASE_SPECS.get(tx, ownValue(keys, serviceNameOf(project.name, key)) ?? "") ?? [],
  );
  const specs = servicesOf(tx, project.name)
    .map((each) => releasedSpec(tx, each))
    .concat(inherited);
  return [...new Map(specs.map((spec) => [spec.annotations.name, spec])).values()];
}

/** Returns the key under which the last successful release has this spec. */
function sharedKey(tx: ReadTx, project: ProjectRecord, spec: ServiceSpec): string | undefined {
  const key = ownValue(lastSpecKeys(tx, project), spec.annotations.name) ?? "";
  const stored = RELEASE_SPECS.get(tx, key);
  return stored && deepEqual(withAutoscaledCount(stored, spec), spec) ? key : undefined;
}

/** True if the newest release has succeeded, and the services still have its specs. */
export function isAtLastRelease(tx: ReadTx, project: ProjectRecord, release: Release): boolean {
  const specs = releasedSpecs(tx, project, release);
  // A rollback that changes no spec is recorded too, so that the next one goes further back.
  const isRepeated = (last: Release): boolean =>
    hasSucceeded(last) && [0, last.number, last.restored].includes(release.restored);
  return (
    project.releases.slice(-1).some(isRepeated) &&
    specs.length === Object.keys(lastSpecKeys(tx, project)).length &&
    specs.every((spec) => sharedKey(tx, project, spec) !== undefined)
  );
}

/** Copies the specs from the services, so that a deployer cannot plant one for an admin's rollback. */
export function writeRollbackPoint(
  tx: WriteTx,
  project: ProjectRecord,
  release: Release,
  dependencies: readonly ReleaseDependency[],
): void {
  const { number } = release;
  const specKeys: Record<string, string> = {};
  const contents: Record<string, string> = {};
  for (const spec of releasedSpecs(tx, project, release)) {
    const { name } = spec.annotations;
    const shared = sharedKey(tx, project, spec);
    specKeys[name] = shared ?? `${project.name}.${number}.${name}`;
    if (shared === undefined) RELEASE_SPECS.put(tx, specKeys[name], spec);
    mapData(spec, (kind, id) => {
      const stored = tx[`${kind}s`].get(id);
      contents[id] ??= stored
        ? checksumOf(stored)
        : (lastRollbackPoint(tx, project)?.contents[id] ?? "");
      return stored;
    });
  }
  const images = project.state?.images ?? [];
  ROLLBACK_POINTS.put(tx, `${project.name}.${number}`, {
    specKeys,
    contents,
    images,
    dependencies,
  });
}

/** Removes the rollback points and specs that only `before` needs. */
export function pruneRollbackPoints(
  tx: WriteTx,
  before: ProjectRecord,
  after: ProjectRecord,
): void {
  if (before.releases === after.releases) return;
  const needed = specKeysOf(tx, after);
  for (const key of specKeysOf(tx, before)) if (!needed.has(key)) RELEASE_SPECS.remove(tx, key);
  for (const { number } of before.releases) {
    if (!after.releases.some((each) => each.number === number))
      ROLLBACK_POINTS.remove(tx, `${before.name}.${number}`);
  }
}

/** A secret or config that was created again with the same data takes the place of the removed one. */
export function readRollbackPoint(tx: ReadTx, point: RollbackPoint): ReleaseContents {
  const missing = new Set<string>();
  const find = (kind: DataKind, id: string, name: string): Secret | Config | undefined => {
    const checksum = point.contents[id] ?? "";
    const isSame = (each: Secret | Config): boolean =>
      checksum.startsWith(familyOf(each)) && checksum === checksumOf(each);
    const found = tx[`${kind}s`].get(id) ?? tx[`${kind}s`].all().find(isSame);
    if (!found) missing.add(`${kind} ${name}`);
    return found;
  };
  const specs = Object.values(point.specKeys).flatMap((key) => RELEASE_SPECS.get(tx, key) ?? []);
  for (const { task } of specs) {
    const image = imageKeyOf(task);
    if (image !== undefined && !IMAGES.get(tx, image)) missing.add(`image ${image}`);
    for (const { target } of task.networks)
      if (!tx.networks.byName(target)) missing.add(`network ${target}`);
  }
  const pathOf = (name: string): string | undefined => labelledPath(tx, name);
  const resolved = specs.map((spec) => withCurrentPaths(mapData(spec, find), pathOf));
  const { images, dependencies } = point;
  return { specs: resolved, images, dependencies, missing: [...missing] };
}

/** Equal for all versions of a stack's secret or config. */
function familyOf({ spec: { annotations } }: Secret | Config): string {
  const { name, labels } = annotations;
  return `${labels[STACK_LABEL] ?? ""} ${baseNameOf(name, labels)} `;
}

/** No response may contain it: it would confirm a guess of a secret. */
function checksumOf(stored: Secret | Config): string {
  const { data } = stored.spec;
  return `${familyOf(stored)}${data.length}.${crc32c(data)}`;
}

/** Points each reference at the secret or config that `find` returns. */
function mapData(
  spec: ServiceSpec,
  find: (kind: DataKind, id: string, name: string) => Secret | Config | undefined,
): ServiceSpec {
  const { container } = spec.task;
  if (!container) return spec;
  const secrets = container.secrets.map((each) => {
    const found = find("secret", each.secretId, each.secretName);
    return found ? { ...each, secretId: found.id, secretName: found.spec.annotations.name } : each;
  });
  const configs = container.configs.map((each) => {
    const found = find("config", each.configId, each.configName);
    return found ? { ...each, configId: found.id, configName: found.spec.annotations.name } : each;
  });
  return { ...spec, task: { ...spec.task, container: { ...container, secrets, configs } } };
}
