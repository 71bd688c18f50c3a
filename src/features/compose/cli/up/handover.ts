// A deployment may take over names, ports and data from Compose, and the ports of the project's own proxy.

import type { CommandContext } from "../../../../cli/command.ts";
import { PROXY_ON, changeLabels } from "../../../proxy/cli/proxy-switch.ts";
import { Adoption, offerRemoval } from "../adoption/adoption.ts";
import { type ComposeProject, findCompose } from "../adoption/find-compose.ts";
import type { CheckedStack } from "../stack/check-stack.ts";
import { createNetworks } from "../stack/stack-networks.ts";
import { prepareStack, type PreparedStack } from "../stack/stack-objects.ts";
import { removeComposeNetworks } from "../project/docker-compose.ts";
import { hasProxyPort, pullProxyImage, mustEnableProxy } from "./offer-proxy.ts";
import { type UpRequest, executeUp } from "../rollout/plan-up.ts";
import type { ResolvedProject } from "./resolve-project.ts";
import type { UpOptions } from "./up-options.ts";
import { selectServices, withSteps } from "./select-services.ts";
import { composeNameOf, isOrphan } from "../project/project-services.ts";
import { STACK_LABEL } from "../../../../model/labels/stack-labels.ts";
import type { Service } from "../../../../cli/engine-api/service.ts";
import type { Project } from "../files/read-project.ts";
import type { DataStep } from "../rollout/watch-cutover.ts";

/** The site is down during an adoption, and its databases need no first start. */
const PATIENCE_MS = 15_000;

export interface Handover {
  readonly enablesProxy: boolean;
  readonly compose: ComposeProject | undefined;
  readonly adoption: Adoption | undefined;
}

interface Way {
  /** Copies that precede those of the files. */
  readonly moves: readonly DataStep[];
  prepareStack(): Promise<PreparedStack>;
  /** Does `executeUp`, and the work around it. */
  execute(prepared: PreparedStack, request: UpRequest, prepare: () => Promise<void>): Promise<void>;
}

export async function findHandover(
  context: CommandContext,
  project: Project,
  options: UpOptions,
): Promise<Handover> {
  const { name: stack } = project;
  const services = withSteps(project, selectServices(project, options));
  const compose = await findCompose(context, project, options);
  const isReplaced = (each: Service): boolean =>
    each.Spec.Labels?.[STACK_LABEL] === stack &&
    (services.has(composeNameOf(stack, each)) ||
      (options.removeOrphans && isOrphan(project, each)));
  const predecessors = { isReplaced, freed: compose };
  return {
    compose,
    adoption: compose?.isAdopted ? new Adoption(project, compose) : undefined,
    enablesProxy: await mustEnableProxy(context, services, options.proxy, predecessors),
  };
}

/** Adds the effects. The result makes the first changes. */
export async function planHandover(
  context: CommandContext,
  { cover, effects }: ResolvedProject,
  { enablesProxy, compose, adoption, ...options }: UpOptions & Handover,
): Promise<(checked: CheckedStack) => Promise<Way>> {
  if (adoption) {
    await adoption.plan(context, cover, effects);
    return (checked) => besideCompose(context, checked, adoption, enablesProxy);
  }
  const removeLeftovers =
    compose && (await offerRemoval(context, cover.project.name, compose, effects, options));
  return async (checked) => {
    await removeLeftovers?.();
    return afterOwnProxy(context, checked, enablesProxy);
  };
}

/** Enables the proxy at once, or when the services that have its ports have served to the end. */
async function afterOwnProxy(
  context: CommandContext,
  checked: CheckedStack,
  enablesProxy: boolean,
): Promise<Way> {
  const isLate = enablesProxy && [...checked.existing, ...checked.removed].some(hasProxyPort);
  if (isLate) await pullProxyImage(context);
  else if (enablesProxy) await changeLabels(context, PROXY_ON);
  return {
    moves: [],
    prepareStack: async () => {
      await removeComposeNetworks(context, checked.planned);
      return prepareStack(context, { ...checked, removed: [] });
    },
    execute: async (prepared, request, prepare) => {
      const servesUntilEnd = isLate ? hasProxyPort : undefined;
      await executeUp(context, prepared, { ...request, servesUntilEnd }, prepare);
      if (isLate) await changeLabels(context, PROXY_ON);
    },
  };
}

/** Compose has the networks' names and the ports until it stops. */
async function besideCompose(
  context: CommandContext,
  checked: CheckedStack,
  adoption: Adoption,
  enablesProxy: boolean,
): Promise<Way> {
  const { client, stdout } = context;
  if (enablesProxy) await pullProxyImage(context);
  const { stack, model } = checked.planned;
  const say = (line: string): void => stdout.write(`${line}\n`);
  const stopOthers = (): Promise<void> => adoption.stop(context);
  return {
    moves: adoption.steps,
    prepareStack: () => prepareStack(context, checked, { withNetworks: false }),
    execute: (prepared, request, prepare) =>
      executeUp(
        context,
        prepared,
        { ...request, stopOthers, patienceMs: PATIENCE_MS },
        async () => {
          await stopOthers();
          adoption.hasEnabledProxy = enablesProxy;
          if (enablesProxy) await changeLabels(context, PROXY_ON);
          await removeComposeNetworks(context, checked.planned);
          await createNetworks(client, stack, model, { say, warn: say });
          await prepare();
        },
      ),
  };
}
