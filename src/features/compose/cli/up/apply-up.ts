import type { UpPlan } from "./decide-up.ts";
import { type PreparedStack, removeOldVersions, prepareStack } from "../stack/stack-objects.ts";
import {
  type Deployment,
  withRelease,
  removeFirst,
  rollOutRest,
} from "../rollout/deploy-release.ts";
import type { CommandContext } from "../../../../cli/command.ts";
import type { HeldProject } from "../project/held-project.ts";
import { adoptionSteps, describeAdoption, retireLeftovers } from "../adoption/adoption.ts";
import { copySteps } from "../data/copy-steps.ts";
import { conversionSteps } from "../data/conversion-steps.ts";
import { moveData } from "../rollout/move-data.ts";
import { hasProxyPort, pullProxyImage } from "./offer-proxy.ts";
import { fillCopy } from "../data/data-from-fill.ts";
import { removeVolumes, existingVolumes } from "../project/project-volumes.ts";
import {
  changeLabels,
  PROXY_ON,
  PROXY_TIMEOUT_NS,
  untilRunning,
} from "../../../proxy/cli/proxy-switch.ts";
import { useCopy } from "../../../volumes/cli/surviving-copies.ts";
import { tagOnManager } from "../images/project-pins.ts";
import { takePointBeforeFiles } from "./point-before-files.ts";
import { applyPaths } from "../data/apply-paths.ts";
import { removeComposeNetworks, listComposeNetworks } from "../project/docker-compose.ts";
import type { EngineClient } from "../../../../cli/client/client.ts";
import { takeSnapshot } from "../../../../cli/client/snapshot.ts";
import { listStackObjects } from "../stack/stack-labels.ts";
import { networkNames, createNetworks } from "../stack/stack-networks.ts";
import { StackObserver } from "../project/stack-observer.ts";
import { planUp, gitCommitOf, allDependencies } from "../rollout/plan-up.ts";
import { inheritedServices } from "../rollout/release-services.ts";
import type { Trial } from "../../../../model/generated/types.ts";

/**
 * Shortens the rollout's wait for a crashing service during an adoption: the site is down, and its
 * databases are already initialized.
 */
const PATIENCE_MS = 15_000;

export interface AppliedUp {
  readonly plan: UpPlan;
  readonly prepared: PreparedStack;
  readonly deployment: Deployment;
  /** Set if the leader still judges the release. */
  readonly trial: Trial | undefined;
}

/** Makes the plan's changes, and resolves when the services are ready. */
export async function applyUp(
  context: CommandContext,
  held: HeldProject,
  plan: UpPlan,
): Promise<AppliedUp> {
  const { project, checked, options, carryOver, fill } = plan;
  const prepared = await prepareUp(context, held, plan);
  const moves = [
    ...(plan.adoption ? adoptionSteps(plan.adoption) : []),
    ...(carryOver ? await copySteps(held, project.name, carryOver) : []),
    ...(await conversionSteps(context, plan.conversions, held)),
  ];
  const deployment = await planDeployment(context, held, plan, prepared);
  const isProxyLate = awaitsOwnProxy(plan);
  const around = { planned: checked.planned, enablesProxy: plan.proxy !== undefined };
  const adoption = plan.adoption && (await describeAdoption(context, held, plan.adoption, around));
  await withRelease(context, held, deployment, async () => {
    const rest = await moveData(context, deployment, moves, adoption);
    // Without a trial, orphans are removed at once. `fillCopy` is about to delete their volumes.
    if (fill) held.trial = undefined;
    const ownProxies = isProxyLate ? checked.removed.filter(hasProxyPort) : [];
    const late = await removeFirst(context, held, rest, ownProxies);
    if (adoption) await replaceCompose(context, plan);
    if (fill) await fillCopy(context, held, fill);
    else await removeVolumes(context, await existingVolumes(context, plan.renewed));
    const unfinished = await rollOutRest(context, held, rest, late);
    // The proxy must run before the release succeeds: after that, the leader cannot return the project to Compose.
    if (adoption) await awaitProxy(context, plan);
    return unfinished;
  });
  if (isProxyLate) await changeLabels(context, PROXY_ON);
  if (options.run === undefined)
    await removeOldVersions(context, prepared, options.removeOrphans === true);
  return { plan, prepared, deployment, trial: held.trial };
}

/** The first part of `applyUp`: writes the record, and creates the files and objects that the services need. */
export async function prepareUp(
  context: CommandContext,
  held: HeldProject,
  plan: UpPlan,
): Promise<PreparedStack> {
  const { project, paths, checked, adoption } = plan;
  await held.confirm();
  for (const { name, copy } of plan.survivors) await useCopy(context, name, copy);
  if (plan.leftovers) await retireLeftovers(context, plan.leftovers);
  if (plan.proxy && (adoption || awaitsOwnProxy(plan))) await pullProxyImage(context);
  else if (plan.proxy) await changeLabels(context, PROXY_ON);
  if (plan.fill) await held.update(plan.fill.mark);
  // The record comes first, so that `down` and a repeated `up` know of an interrupted deployment.
  await held.update(plan.record);
  const [client] = await Promise.all([
    snapshotOfObjects(context.client, project.name),
    tagOnManager(context, plan.tagged),
  ]);
  await takePointBeforeFiles(context, held, plan);
  await held.update({ paths: paths.pending });
  if (paths.binds)
    await held.update({ paths: await applyPaths(context, paths.binds, project.model) });
  // Compose has the networks' names until it stops.
  if (!adoption) await removeComposeNetworks({ ...context, client }, checked.planned);
  return prepareStack(
    { ...context, client },
    { ...checked, removed: [] },
    { withNetworks: !adoption },
  );
}

function snapshotOfObjects(live: EngineClient, stack: string): Promise<EngineClient> {
  return takeSnapshot(live, (client) => [
    ...(["networks", "secrets", "configs"] as const).map((kind) =>
      listStackObjects(client, kind, stack),
    ),
    listComposeNetworks(client, stack),
    networkNames(client),
  ]);
}

/** True if Skein's proxy can start only after the rollout, because the project's own still has its ports. */
function awaitsOwnProxy({ proxy, adoption, checked }: UpPlan): boolean {
  return proxy !== undefined && !adoption && checked.existing.some(hasProxyPort);
}

/** Plans the rollout. `decideUp` cannot: it needs the ids of new secrets and configs, and the present state of the tasks. */
async function planDeployment(
  context: CommandContext,
  held: HeldProject,
  { project, started, recreated, options, checked: { removed }, adoption }: UpPlan,
  prepared: PreparedStack,
): Promise<Deployment> {
  const { timeout, isRelease, noPoint, noRecreate, wait } = options;
  const { services } = project.model;
  const observer = new StackObserver(context.client, project.name);
  const request = { project, started, recreated, noRecreate, isRelease };
  const [plan, commit] = await Promise.all([
    planUp(context, held, { ...prepared, removed }, request, observer),
    gitCommitOf(context, project.folder),
  ]);
  return {
    ...{ observer, plan, removed, commit, restored: 0, timeout, isRelease, noPoint },
    inherited: inheritedServices(project.name, plan, [...services.keys()]),
    dependencies: allDependencies(services),
    wait,
    deadlineMs: context.clock.monotonicMs() + (timeout ?? Infinity) / 1e6,
    patienceMs: adoption && PATIENCE_MS,
    isQuick: options.isQuick,
  };
}

/** Enables the proxy and creates the networks, once Compose has released their ports and names. */
async function replaceCompose(
  context: CommandContext,
  { proxy, checked: { planned } }: UpPlan,
): Promise<void> {
  const say = (line: string): void => context.stdout.write(`${line}\n`);
  if (proxy) await changeLabels(context, PROXY_ON);
  await createNetworks(context.client, planned.stack, planned.model, { say, warn: say });
}

export async function awaitProxy(
  context: CommandContext,
  { proxy, options }: UpPlan,
): Promise<void> {
  if (!proxy && options.proxy !== "enable") return;
  const timeoutMs = ((options.timeout ?? 0) || PROXY_TIMEOUT_NS) / 1e6;
  context.stdout.write(`${await untilRunning(context, timeoutMs)}\n`);
}
