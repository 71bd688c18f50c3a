import { serviceSpec } from "../../../../api/json/service-spec/service-spec-json.ts";
import { deepEqual } from "../../../../base/object/deep-equal.ts";
import type { EngineClient } from "../../../../cli/client/client.ts";
import { refuse } from "../../../../cli/command.ts";
import type { ServiceSpec } from "../../../../cli/engine-api/service.ts";
import type { Observation } from "../../../../cli/progress/stall-detector.ts";
import { hasSameContainer } from "../stack/same-spec.ts";
import { composeNameOf, isJobService } from "../../core/project/project-services.ts";
import type { Release } from "../../../../model/generated/types.ts";
import { hasSucceeded, rollbackTargets } from "../../../../model/projects/releases.ts";
import { readRelease } from "../project/project-client.ts";
import type { HeldProject } from "../project/held-project.ts";
import { LABELS } from "../../../../model/labels/table.ts";

interface Choice {
  readonly name: string;
  readonly to: number | undefined;
  readonly withData?: boolean;
}

/** Returns the release that a rollback restores. Refuses if the current release is unknown. */
export async function chooseRelease(
  client: EngineClient,
  { releases, trust }: HeldProject,
  observed: ReadonlyMap<string, Observation>,
  { name, to, withData }: Choice,
): Promise<Release> {
  const usable = releases.filter(hasSucceeded);
  if (to !== undefined && usable.length > 0) {
    const numbers = usable.map(({ number }) => number).join(", ");
    return (
      usable.find(({ number }) => number === to) ??
      refuse(`--to: release ${to} is not kept or did not succeed: use one of ${numbers}`)
    );
  }
  const none =
    trust && usable.length > 1 && releases.some(({ isByDeployer }) => isByDeployer)
      ? `the releases of ${trust.deployer} lead to no earlier one: choose from 'skein compose history' with --to`
      : `project ${name} has no earlier release that succeeded: see 'skein compose history'`;
  const newest = releases.at(-1);
  const targets = rollbackTargets(releases);
  if (!newest || !hasSucceeded(newest)) return targets[0] ?? refuse(none);
  // The services may have gone back first, or the client may have missed the end of its own rollback.
  if (withData === true && newest.restored > 0) {
    if (newest.withData && !newest.isUnreported)
      refuse(
        `project ${name} is already rolled back to release ${newest.restored} with its data: to go elsewhere, choose from 'skein compose history' with --to`,
      );
    return usable.find(({ number }) => number === newest.restored) ?? refuse(none);
  }
  const specsOf = async ({ number }: Release): Promise<Readonly<Record<string, ServiceSpec>>> => {
    const { specs } = await readRelease(client, name, number);
    // The API's own codec.
    return Object.fromEntries(
      specs.map((each) => [each.annotations.name, serviceSpec.write(each) as ServiceSpec]),
    );
  };
  const current = await specsOf(newest);
  const drifted = [...observed].flatMap(([fullName, { service }]) => {
    const key = composeNameOf(name, service);
    const spec = current[fullName];
    if (newest.inherited.includes(key) || (spec && hasSameContainer(spec, service.Spec))) return [];
    const isDeployers = trust && LABELS.confined.key in (service.Spec.Labels ?? {});
    return isDeployers ? `${key} (by ${trust.deployer})` : key;
  });
  if (drifted.length > 0) {
    refuse(
      `${drifted.join(", ")} changed after release ${newest.number}, the last one recorded: ` +
        `use --to ${newest.number} to undo that, or choose a release from 'skein compose history'`,
    );
  }
  // A release that only repeated a job has changed the data, but no spec.
  const jobs = [...observed.values()].flatMap(({ service }) =>
    isJobService(service) ? composeNameOf(name, service) : [],
  );
  const ranOnlyJobs =
    newest.changed.length > 0 && newest.changed.every((key) => jobs.includes(key));
  if (withData === true && ranOnlyJobs && targets[0]) return targets[0];
  // An `up` after `down` or `stop` records the same specs again.
  for (const target of targets) if (!deepEqual(await specsOf(target), current)) return target;
  return refuse(none);
}
