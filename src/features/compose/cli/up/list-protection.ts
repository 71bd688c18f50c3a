import type { CommandContext } from "../../../../cli/command.ts";
import type { Labels } from "../../../../cli/engine-api/common.ts";
import type { Service } from "../../../../cli/engine-api/service.ts";
import { LABELS } from "../../../../model/labels/table.ts";
import { failsOverAlone } from "../../../../model/node/leases.ts";
import { wantsPool } from "../../../../model/task/history.ts";
import { listVolumes } from "../../../volumes/cli/volume-client.ts";
import { protectionEffects } from "../../core/up/effects.ts";
import { isJob } from "../../core/up/lifecycle.ts";
import { serviceLabelsOf } from "../../core/up/service-labels.ts";
import type { Project } from "../files/read-project.ts";
import type { EffectList } from "../releases/effect-list.ts";
import { wantedSpecs } from "./changed-sources.ts";
import { composeNameOf } from "./project-services.ts";

/** Adds the effects on standbys and points. A new or renamed service takes over those of its volumes. */
export async function listProtection(
  context: CommandContext,
  project: Project,
  existing: readonly Service[],
  effects: EffectList,
): Promise<void> {
  const { name: stack, model } = project;
  const labelsOf = (key: string): Labels | undefined => {
    const service = model.services.get(key);
    return service && !isJob(service) ? serviceLabelsOf(service) : undefined;
  };
  effects.addProtection(stack, existing, labelsOf);
  const mounts = [...wantedSpecs(context, project)].flatMap(([key, { container }]) =>
    labelsOf(key) ? (container?.mounts ?? []).map(({ source }) => ({ key, source })) : [],
  );
  const isNew = (key: string): boolean =>
    existing.every((each) => composeNameOf(stack, each) !== key);
  if (!mounts.some(({ key }) => isNew(key) && !failsOverAlone(labelsOf(key) ?? {}))) return;
  const changes = (await listVolumes(context.client)).flatMap(({ name, standby, services }) => {
    const keys = mounts.flatMap(({ key, source }) => (source === name ? key : []));
    const key = keys.find((each) => wantsPool(labelsOf(each))) ?? keys[0];
    const hasOtherUser = services.some((each) => !existing.some(({ Spec }) => Spec.Name === each));
    if (!standby || key === undefined || hasOtherUser || !keys.every(isNew)) return [];
    const before = standby.mode === "history" ? {} : { [LABELS.standby.key]: standby.mode };
    return { key: `volume ${name}`, before, after: labelsOf(key) };
  });
  for (const effect of protectionEffects(changes)) effects.add(effect);
}
