// Rules for an admin's rollback in a project that deployers change too.

import { deepEqual } from "../../../../base/object/deep-equal.ts";
import type { ServiceSpec } from "../../../../cli/engine-api/service.ts";
import { currentPins, pinsToRecord } from "../../../../model/images/pins.ts";
import type { ProjectImage, Release } from "../../../../model/generated/types.ts";
import { hasDeployersImage } from "../../../../model/labels/stack-labels.ts";
import { LABELS } from "../../../../model/labels/table.ts";
import { hasSucceeded, rollbackTargets } from "../../../../model/projects/releases.ts";
import { taggedPinOf } from "../spec-image.ts";
import type { ReviewedSpecs, StackTrust } from "./stack-trust.ts";

/** Returns a service to which the release would give both a deployer's image and privileges. */
export function regainedPrivilege(
  { specs, privileges }: ReviewedSpecs,
  isDeployed: (spec: ServiceSpec) => boolean,
): { readonly name: string; readonly privilege: string } | undefined {
  for (const spec of specs) {
    const { Name: name = "", Labels: labels } = spec;
    const privilege = privileges.get(name);
    if (privilege !== undefined && hasDeployersImage(labels) && !isDeployed(spec))
      return { name, privilege };
  }
  return undefined;
}

/** Returns the releases whose specs `adminsTarget` needs. */
export function adminsReleases(releases: readonly Release[]): readonly Release[] {
  return releases.filter((each) => !each.isByDeployer && hasSucceeded(each));
}

/** Returns the target that a rollback would have without the releases of deployers. */
export function adminsTarget(
  releases: readonly Release[],
  specsByNumber: ReadonlyMap<number, readonly ServiceSpec[]>,
): Release | undefined {
  const own = releases.filter(({ isByDeployer }) => !isByDeployer);
  const [newest, targets] = [own.at(-1), rollbackTargets(own)];
  if (!newest || !hasSucceeded(newest)) return targets[0];
  // An admin's release also records the services that deployers have added.
  const ownSpecs = ({ number }: Release): object =>
    byName(
      specsByNumber.get(number)?.filter(({ Labels = {} }) => !(LABELS.confined.key in Labels)),
    );
  const current = ownSpecs(newest);
  return targets.find((each) => !deepEqual(ownSpecs(each), current)) ?? newest;
}

export function hasSamePrivilegedSpecs(...both: readonly [ReviewedSpecs, ReviewedSpecs]): boolean {
  const [one, other] = both.map(({ specs, privileges }) =>
    byName(specs.filter(({ Name: name = "" }) => privileges.has(name))),
  );
  return deepEqual(one, other);
}

/** Returns the pins that a rollback to `specs` records. A deployer may have written `released`. */
export function restoredPins(
  trust: StackTrust | undefined,
  released: readonly ProjectImage[],
  specs: readonly ServiceSpec[],
): readonly ProjectImage[] {
  // The release of services that preceded the record has its digests only in the specs.
  const listed = released.length > 0 ? released : pinsOf(specs);
  if (!trust) return listed;
  const ofAdmins = specs.filter(
    (spec) => !trust.keys.has(trust.keyOf(spec)) && !hasDeployersImage(spec.Labels),
  );
  return [...listed.filter(({ name }) => trust.tags.has(name)), ...pinsOf(ofAdmins)];
}

function pinsOf(specs: readonly ServiceSpec[]): readonly ProjectImage[] {
  return pinsToRecord(currentPins([], specs.map(taggedPinOf)));
}

function byName(specs: readonly ServiceSpec[] = []): object {
  return Object.fromEntries(specs.map((spec) => [spec.Name ?? "", spec]));
}
