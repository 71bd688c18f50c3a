import { serviceSpec } from "../../../../api/json/service-spec/service-spec-json.ts";
import { deepEqual } from "../../../../base/object/deep-equal.ts";
import { refuse, type CommandContext } from "../../../../cli/command.ts";
import type { ServiceSpec } from "../../../../cli/engine-api/service.ts";
import type { Observation } from "../../../../cli/progress/stall-detector.ts";
import { hasSameContainer } from "../stack/same-spec.ts";
import {
  adminsReleases,
  adminsTarget,
  hasSamePrivilegedSpecs,
  regainedPrivilege,
} from "../../core/up/release-rules.ts";
import type { Release, ReleaseContents } from "../../../../model/generated/types.ts";
import type { HeldProject } from "../project/held-project.ts";
import { readRelease } from "../project/project-client.ts";
import { reviewSpecs } from "../stack/project-trust.ts";

interface Rollback {
  readonly name: string;
  readonly to: number | undefined;
  readonly chosen: Release;
  readonly contents: ReleaseContents;
  readonly observed: ReadonlyMap<string, Observation>;
}

/** Refuses an admin's rollback that a deployer has steered, or that gives rights back to a deployer's service. */
export async function reviewRelease(
  { client, program }: CommandContext,
  { trust, releases }: HeldProject,
  { name, to, chosen, contents, observed }: Rollback,
): Promise<void> {
  if (!trust) return;
  const reviewed = await reviewSpecs(client, specsOf(contents));
  trust.addSpecs(reviewed);
  const regained = regainedPrivilege(reviewed, (spec) => {
    const now = observed.get(spec.Name ?? "")?.service.Spec;
    return now !== undefined && hasSameContainer(spec, now) && deepEqual(spec.Labels, now.Labels);
  });
  if (regained) {
    refuse(
      `a deployer chose the image of ${regained.name} in release ${chosen.number}, but may no longer deploy it. ${regained.privilege}. ` +
        `Or run '${program} up' with that release's files. Nothing was changed`,
    );
  }
  if (to !== undefined) return;
  const specs = new Map<number, readonly ServiceSpec[]>();
  for (const { number } of adminsReleases(releases))
    specs.set(number, specsOf(await readRelease(client, name, number)));
  const expected = adminsTarget(releases, specs);
  if (!expected || expected === chosen) return;
  const other = await reviewSpecs(client, specs.get(expected.number) ?? []);
  if (hasSamePrivilegedSpecs(reviewed, other)) return;
  refuse(
    `the changes of ${trust.deployer} lead to release ${chosen.number}, and those of admins to ${expected.number}. ` +
      `These differ in services that need an admin: choose with --to ${chosen.number} or --to ${expected.number}`,
  );
}

function specsOf({ specs }: ReleaseContents): readonly ServiceSpec[] {
  return specs.map((each) => serviceSpec.write(each) as ServiceSpec); // The API's own codec.
}
