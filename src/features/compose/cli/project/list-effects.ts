import type { CommandContext } from "../../../../cli/command.ts";
import type { Labels } from "../../../../cli/engine-api/common.ts";
import type { Service } from "../../../../cli/engine-api/service.ts";
import type { Publisher } from "../../../../cli/prompts/taken-ports.ts";
import { LABELS } from "../../../../model/labels/table.ts";
import { failsOverAlone } from "../../../../model/node/leases.ts";
import { wantsPool } from "../../../../model/task/history.ts";
import { listVolumes } from "../../../volumes/cli/volume-client.ts";
import { protectionEffects } from "../../core/up/effects.ts";
import { isJob } from "../../core/up/lifecycle.ts";
import { serviceLabelsOf } from "../../core/up/service-labels.ts";
import type { Project } from "../files/read-project.ts";
import { EffectList, type NextSettings } from "./effect-list.ts";
import type { CheckedStack } from "../stack/check-stack.ts";
import { stackPublication } from "../stack/service-spec.ts";
import { wantedSpecs } from "./changed-sources.ts";
import { composeNameOf } from "../../core/project/project-services.ts";
import { ask } from "../stack/ask.ts";

/** Adds the effects on standbys and points. A new or renamed service takes over those of its volumes. */
export async function listProtection(
  context: CommandContext,
  project: Project,
  existing: readonly Service[],
  effects: EffectList,
): Promise<void> {
  const { name: stack, model } = project;
  const nextOf = await nextSettingsIn(context, model.services);
  const labelsOf = (key: string): Labels | undefined => nextOf(key)?.labels;
  effects.addProtection(stack, existing, nextOf);
  const isNew = (key: string): boolean =>
    existing.every((each) => composeNameOf(stack, each) !== key);
  const mounts = [...wantedSpecs(context, project)].flatMap(([key, { container }]) =>
    labelsOf(key) ? (container?.mounts ?? []).map((mount) => ({ ...mount, key })) : [],
  );
  const mayWeaken = (key: string): boolean =>
    isNew(key) && (!failsOverAlone(labelsOf(key) ?? {}) || LABELS.history.isSet(labelsOf(key)));
  if (!mounts.some(({ key }) => mayWeaken(key))) return;
  const changes = (await listVolumes(context.client)).flatMap(({ name, standby, services }) => {
    const own = mounts.filter(({ source }) => source === name);
    const keys = own.map(({ key }) => key);
    const key = keys.find((each) => wantsPool(labelsOf(each))) ?? keys[0];
    if (!standby || key === undefined) return [];
    const before = standby.mode === "history" ? {} : { [LABELS.standby.key]: standby.mode };
    const hasOtherUser = services.some((each) => !existing.some(({ Spec }) => Spec.Name === each));
    const after = hasOtherUser || !keys.every(isNew) ? before : labelsOf(key);
    // A writer without a lease could not be stopped.
    const isTied = own.some(
      (each) => !each.readonly && isNew(each.key) && !holdsLease(labelsOf(each.key) ?? {}),
    );
    return { key: `volume ${name}`, before, after, isTied };
  });
  for (const effect of protectionEffects(changes)) effects.add(effect);
}

/** Without a terminal, `stack deploy` only warns. */
export async function confirmStackEffects(
  context: CommandContext,
  { planned: { stack, model }, existing }: CheckedStack,
  flags: { readonly plan: boolean },
): Promise<void> {
  const effects = new EffectList(context, flags);
  effects.addProtection(stack, existing, await nextSettingsIn(context, model.services));
  await effects.addTakenPorts(publishersOf(model.services));
  await ask(context, effects.close());
}

export function publishersOf(services: Project["model"]["services"]): readonly Publisher[] {
  return [...services.values()]
    .map((service) => stackPublication("", service))
    .map(({ labels, ports }) => ({ Labels: labels, EndpointSpec: { Ports: ports } }));
}

async function nextSettingsIn(
  { client }: CommandContext,
  services: Project["model"]["services"],
): Promise<(key: string) => NextSettings | undefined> {
  // The leader adds this label.
  const added = (await client.isDeployer()) && { [LABELS.confined.key]: "" };
  return (key) => {
    const service = services.get(key);
    if (!service || isJob(service)) return undefined;
    const constraints = service.deploy?.placement?.constraints ?? [];
    return { labels: { ...serviceLabelsOf(service), ...added }, constraints };
  };
}

function holdsLease(labels: Labels): boolean {
  return failsOverAlone(labels) || LABELS.atMostOne.read(labels);
}
