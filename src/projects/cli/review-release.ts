import { serviceSpec } from "../../api/json/service-spec/service-spec-json.ts";
import { deepEqual } from "../../base/object/deep-equal.ts";
import { refuse, type CommandContext } from "../../cli/command.ts";
import type { ServiceSpec } from "../../cli/engine-api/service.ts";
import type { Observation } from "../../cli/progress/stall-detector.ts";
import { hasSameContainer } from "../../compose/cli/stack/same-spec.ts";
import type { Release, ReleaseContents } from "../../model/generated/types.ts";
import { LABELS } from "../../model/labels/table.ts";
import { hasSucceeded, rollbackTargets } from "../model/releases.ts";
import type { HeldProject } from "./held-project.ts";
import { readRelease } from "./project-client.ts";
import { reviewSpecs, type Privileges } from "./project-trust.ts";

interface Rollback {
  readonly name: string;
  readonly to: number | undefined;
  readonly chosen: Release;
  readonly contents: ReleaseContents;
  readonly observed: ReadonlyMap<string, Observation>;
}

/** Refuses an admin's rollback that a deployer has steered, or that gives rights back to a deployer's service. */
export async function reviewRelease(
  context: CommandContext,
  held: HeldProject,
  rollback: Rollback,
): Promise<void> {
  const { trust } = held;
  if (!trust) return;
  const { to, chosen, contents, observed } = rollback;
  const specs = specsOf(contents);
  const privileges = await trust.review(specs);
  for (const spec of specs) {
    const { Name: name = "", Labels: labels = {} } = spec;
    const [privilege, now] = [privileges.get(name), observed.get(name)?.service.Spec];
    if (privilege === undefined || !(LABELS.confined.key in labels)) continue;
    if (now && hasSameContainer(spec, now) && deepEqual(labels, now.Labels)) continue;
    refuse(
      `a deployer wrote ${name} of release ${chosen.number}, but may no longer deploy it. ${privilege}. ` +
        `Or run '${context.program} up' with that release's files. Nothing was changed`,
    );
  }
  if (to === undefined) await checkTarget(context, held, rollback, privilegedOf(specs, privileges));
}

/** Compares the target with the one that the admins' own changes would give. */
async function checkTarget(
  { client }: CommandContext,
  { releases, trust }: HeldProject,
  { name, chosen }: Rollback,
  privileged: object,
): Promise<void> {
  const read = async ({ number }: Release): Promise<readonly ServiceSpec[]> =>
    specsOf(await readRelease(client, name, number));
  const expected = await adminsTarget(
    releases.filter(({ isByDeployer }) => !isByDeployer),
    read,
  );
  if (!expected || expected === chosen) return;
  const specs = await read(expected);
  if (deepEqual(privilegedOf(specs, await reviewSpecs(client, specs)), privileged)) return;
  refuse(
    `the changes of ${trust?.deployer ?? ""} lead to release ${chosen.number}, and those of admins to ${expected.number}. ` +
      `These differ in services that need an admin: choose with --to ${chosen.number} or --to ${expected.number}`,
  );
}

/** An admin's release also records the services that deployers have added. */
async function adminsTarget(
  releases: readonly Release[],
  read: (release: Release) => Promise<readonly ServiceSpec[]>,
): Promise<Release | undefined> {
  const [newest, targets] = [releases.at(-1), rollbackTargets(releases)];
  if (!newest || !hasSucceeded(newest)) return targets[0];
  const ownSpecs = async (release: Release): Promise<object> =>
    byName(
      (await read(release)).filter(({ Labels: labels = {} }) => !(LABELS.confined.key in labels)),
    );
  const current = await ownSpecs(newest);
  for (const target of targets) if (!deepEqual(await ownSpecs(target), current)) return target;
  return newest;
}

function specsOf({ specs }: ReleaseContents): readonly ServiceSpec[] {
  return specs.map((each) => serviceSpec.write(each) as ServiceSpec); // The API's own codec.
}

function privilegedOf(specs: readonly ServiceSpec[], privileges: Privileges): object {
  return byName(specs.filter(({ Name: name = "" }) => privileges.has(name)));
}

function byName(specs: readonly ServiceSpec[]): object {
  return Object.fromEntries(specs.map((spec) => [spec.Name ?? "", spec]));
}
