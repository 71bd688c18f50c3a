import type {
  ProjectRecord,
  ReleaseDependency,
  Service,
  ServiceSpec,
  StoreSnapshot,
  Trial,
} from "../../../model/generated/types.ts";
import { STACK_LABEL } from "../../../model/labels/stack-labels.ts";
import {
  ProjectRecordCodec,
  RollbackPointCodec,
  ServiceSpecCodec,
  StackDeployerCodec,
  CutoverCodec,
} from "../../../wire/generated/codecs.ts";
import type { Change, ReadTx } from "../../store/store.ts";
import { ResourceKind } from "../resources.ts";
import { withoutAdoption } from "../../../model/projects/cutovers.ts";
import { RESULTS } from "../../../model/projects/releases.ts";
import { isOpenTrial } from "../../../model/projects/trials.ts";

/** By name, which contains no dot. */
export const PROJECTS = new ResourceKind("skein.v1.ProjectRecord", ProjectRecordCodec);
/** The specs, data and images that a release needs for a rollback, by project and number. */
export const ROLLBACK_POINTS = new ResourceKind("skein.v1.ReleaseSnapshot", RollbackPointCodec);
/** By project, number of the first release with the spec, and service name. */
export const RELEASE_SPECS = new ResourceKind("skein.v1.ReleaseSpec", ServiceSpecCodec);
/** By project. It lasts until the next command takes the lock. */
export const CUTOVERS = new ResourceKind("skein.v1.Cutover", CutoverCodec);

/** By stack. Removed only with a preview: an admin's deployment removes the services' labels, but may keep their images. */
export const STACK_DEPLOYERS = new ResourceKind("skein.v1.StackDeployer", StackDeployerCodec);

/** For a restore: an adoption that the backup shows as unfinished could start Compose's old containers. */
export function withoutAdoptions(store: StoreSnapshot): StoreSnapshot {
  return { ...store, resources: CUTOVERS.mapIn(store.resources, withoutAdoption) };
}

export function allProjects(tx: ReadTx): readonly ProjectRecord[] {
  return PROJECTS.keys(tx)
    .toSorted()
    .flatMap((name) => PROJECTS.get(tx, name) ?? []);
}

export function specKeysOf(tx: ReadTx, { name, releases }: ProjectRecord): ReadonlySet<string> {
  const points = releases.flatMap(
    ({ number }) => ROLLBACK_POINTS.get(tx, `${name}.${number}`) ?? [],
  );
  return new Set(points.flatMap(({ specKeys }) => Object.values(specKeys)));
}

export function releasedSpecs(tx: ReadTx, project: ProjectRecord): readonly ServiceSpec[] {
  return [...specKeysOf(tx, project)].flatMap((key) => RELEASE_SPECS.get(tx, key) ?? []);
}

/** Returns all `depends_on` of the service's project, as of its last release that succeeded. */
export function declaredDependencies(tx: ReadTx, { spec }: Service): readonly ReleaseDependency[] {
  const name = spec.annotations.labels[STACK_LABEL] ?? "";
  const points = (PROJECTS.get(tx, name)?.releases ?? []).flatMap(({ number, result }) =>
    result === RESULTS.failed ? [] : (ROLLBACK_POINTS.get(tx, `${name}.${number}`) ?? []),
  );
  return points.at(-1)?.dependencies ?? [];
}

export function openTrialOf(tx: ReadTx, { spec }: Service): Trial | undefined {
  const { trial } = PROJECTS.get(tx, spec.annotations.labels[STACK_LABEL] ?? "") ?? {};
  return isOpenTrial(trial) ? trial : undefined;
}

/** Returns undefined for a change of another kind. */
export function projectChangedBy(change: Change): string | undefined {
  const kinds = [PROJECTS, ROLLBACK_POINTS, RELEASE_SPECS, CUTOVERS];
  return kinds.flatMap((kind) => kind.keyChangedBy(change) ?? [])[0]?.split(".")[0];
}
