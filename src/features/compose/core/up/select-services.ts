import { nearest } from "../../../../base/notation/nearest.ts";
import { withDependencies, type Services } from "./order.ts";
import { ownerOf } from "./pre-start-jobs.ts";
import type { NamedModel } from "../project/project-service.ts";
import { type Result, err, ok } from "../../../../base/result.ts";
import type { Service } from "../../../../cli/engine-api/service.ts";
import { isOrphan, composeNameOf, isJobService } from "../project/project-services.ts";
import { anonymousVolumesOf, mountsAny } from "../project/volume-names.ts";
import { isJob } from "./lifecycle.ts";

/** The flags of `up` and `run` that say which services they change. */
export interface ScopeFlags {
  /** Empty for all. */
  readonly services: readonly string[];
  readonly noDeps?: boolean | undefined;
  /** The service of `compose run`. It is prepared, but neither deployed nor removed. */
  readonly run?: string;
  readonly forceRecreate?: boolean | undefined;
  /** Deployed services keep their settings. */
  readonly noRecreate?: boolean | undefined;
  readonly renewAnonVolumes?: boolean | undefined;
  readonly removeOrphans?: boolean | undefined;
  readonly dataFrom?: string | undefined;
  /** Jobs that run again even if they are unchanged. */
  readonly repeated?: readonly string[];
}

/** Keys of services in the files. */
export interface UpScope {
  /** The named services and their dependencies, or all. */
  readonly selected: ReadonlySet<string>;
  /** Without the dependencies, which destructive flags do not reach. */
  readonly targets: ReadonlySet<string>;
  /** The selected ones without that of `compose run`. */
  readonly started: ReadonlySet<string>;
  /** Those whose anonymous volumes start empty on purpose. */
  readonly renewing: ReadonlySet<string>;
}

/** Returns these services and their `pre_start` jobs. */
export function withSteps({ model }: NamedModel, keys: ReadonlySet<string>): Services {
  return new Map([...model.services].filter(([key]) => keys.has(ownerOf(key)) || keys.has(key)));
}

export function withServices<P extends NamedModel>(project: P, services: Services): P {
  return { ...project, model: { ...project.model, services } };
}

export function subProject<P extends NamedModel>(project: P, keys: ReadonlySet<string>): P {
  return withServices(project, withSteps(project, keys));
}

export function selectServices({ model }: NamedModel, flags: ScopeFlags): Result<UpScope, string> {
  const all = [...model.services.keys()];
  for (const name of flags.services.filter((each) => !all.includes(each))) {
    const closest = nearest(name, all);
    const remedy =
      closest === undefined ? `use one of ${all.join(", ")}` : `did you mean ${closest}?`;
    return err(`no such service: ${name}: ${remedy}`);
  }
  const isWhole = flags.services.length === 0;
  const targets = new Set(isWhole ? all : flags.services);
  const selected =
    isWhole || flags.noDeps ? targets : withDependencies(model.services, flags.services);
  const started = new Set([...selected].filter((key) => key !== flags.run));
  return ok({
    selected,
    targets,
    started,
    renewing: new Set(flags.renewAnonVolumes ? targets : []),
  });
}

export interface Replacements {
  /** Services whose tasks are replaced even if they are unchanged. */
  readonly recreated: ReadonlySet<string>;
  /** The names of the volumes that start empty. */
  readonly renewed: ReadonlySet<string>;
}

/** It needs both forms of the project: only `written` has a job's anonymous volumes, and only `resolved` those that images declare. */
export function decideReplacements(
  written: NamedModel,
  resolved: NamedModel,
  { selected, targets, renewing }: UpScope,
  flags: ScopeFlags,
): Replacements & { readonly isRemoved: (service: Service) => boolean } {
  const [named, deployed] = [withSteps(resolved, targets), withSteps(resolved, selected)];
  const renewed = new Set(
    [written, resolved].flatMap((each) => [...anonymousVolumesOf(withSteps(each, renewing))]),
  );
  const isRemoved = (service: Service): boolean => {
    // The jobs of a project copy must run again on the new data.
    if (flags.dataFrom !== undefined || (flags.removeOrphans && isOrphan(written, service)))
      return true;
    const key = composeNameOf(written.name, service);
    if (flags.noRecreate || ownerOf(key) === flags.run) return false;
    if (named.has(key) && mountsAny(service, renewed)) return true;
    const next = deployed.get(key);
    // A service cannot become a job, or the reverse. A step can have left the files.
    return next ? isJob(next) !== isJobService(service) : selected.has(ownerOf(key));
  };
  const isForced = flags.forceRecreate === true || flags.renewAnonVolumes === true;
  return { recreated: new Set(isForced ? named.keys() : flags.repeated), renewed, isRemoved };
}
