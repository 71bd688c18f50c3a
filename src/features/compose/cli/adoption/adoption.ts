import { ignoreNotFound, messageOf } from "../../../../base/errors.ts";
import { listNames } from "../../../../base/text.ts";
import { orRefuse, type CommandContext } from "../../../../cli/command.ts";
import type { ContainerDetails } from "../../../../cli/engine-api/container.ts";
import type { NetworkResource } from "../../../../cli/engine-api/network.ts";
import { EXIT, ExitError } from "../../../../cli/exit.ts";
import { formatBytes } from "../../../../cli/format/quantity.ts";
import { makeConvertRequest } from "../../../../model/generated/types.ts";
import { listVolumes } from "../../../volumes/cli/volume-client.ts";
import {
  anonymousMountsOf,
  containerNameOf,
  inStopOrder,
  isRunning,
  planAdoptedData,
  type AdoptedData,
  keyOf,
} from "../../core/up/adoption.ts";
import type { Services } from "../../core/up/order.ts";
import type { CoverPlan } from "../data/plan-cover.ts";
import type { EffectList } from "../project/effect-list.ts";
import { withProject } from "../project/project-lock.ts";
import { requireCutovers, type DataStep } from "../rollout/watch-cutover.ts";
import { wantedSpecs } from "../project/changed-sources.ts";
import { listComposeNetworks } from "../project/docker-compose.ts";
import type { ComposeProject, AdoptOptions } from "./find-compose.ts";
import { handBack } from "./hand-back.ts";
import { restartCompose } from "./restart-compose.ts";
import { anonymousVolumeName, templateOf } from "../../core/project/volumes.ts";
import type { Project } from "../files/read-project.ts";
import { checkWrittenFiles } from "./written-files.ts";
import { groupBy } from "../../../../base/object/group-by.ts";
import { writeLines } from "../../../../cli/format/terminal-text.ts";

/** Smaller layers have only the likes of PID files. */
const NOTABLE_BYTES = 64 << 10;

export interface AdoptionPlan {
  readonly stack: string;
  readonly compose: ComposeProject;
  readonly services: Services;
  readonly data: AdoptedData;
}

/** Checks that all data carries over, and says what will happen. */
export async function planAdoption(
  context: CommandContext,
  compose: ComposeProject,
  { written, cover }: { readonly written: Project; readonly cover: CoverPlan },
  effects: EffectList,
): Promise<AdoptionPlan> {
  const { containers, host } = compose;
  const [stack, { services }] = [written.name, cover.project.model];
  await checkWrittenFiles(context, written, cover.project, containers);
  const specs = wantedSpecs(context, cover.unmoved);
  const existing = new Set((await listVolumes(context.client)).map(({ name }) => name));
  const data = orRefuse(planAdoptedData({ stack, containers, services, specs, existing }));
  await requireCutovers(context);
  const lines = data.carried.map(
    ({ place, target }) => `${place} carries over to volume ${target}. The original stays.`,
  );
  for (const [key, own] of groupBy(containers.filter(isRunning), keyOf))
    if (own.length > (services.get(key)?.deploy?.replicas ?? 1) && services.has(key))
      lines.push(
        `WARNING: ${key} gets fewer replicas. To keep them, add --scale ${key}=${own.length}`,
      );
  for (const each of containers.filter(({ SizeRw: bytes = 0 }) => bytes > NOTABLE_BYTES))
    lines.push(
      `WARNING: ${containerNameOf(each)} has ${formatBytes(each.SizeRw ?? 0)} outside its volumes, which are deleted with it. "docker diff ${containerNameOf(each)}" lists the files`,
    );
  writeLines(context.stderr, lines);
  effects.add({
    cost: "an interruption",
    text: `stops and removes the containers of docker compose on ${host}: ${listNames(containers.map(containerNameOf).sort())}`,
    question: "Adopt the project?",
  });
  return { stack, compose, services, data };
}

/** The copies that the leader begins while Compose runs. */
export function adoptionSteps({ compose: { nodeId }, data }: AdoptionPlan): readonly DataStep[] {
  const failure = "cannot copy the data";
  return [
    ...data.pooled.map((name) => ({
      convert: makeConvertRequest({ form: "pooled", name, nodeId }),
      title: `Copying the last changes of volume ${name} into its pool`,
      failure,
    })),
    ...data.carried.map(({ name, target, labels, place }) => ({
      convert: makeConvertRequest({ form: "named", name, nodeId, target, labels }),
      title: `Copying the last changes of ${place} to volume ${target}`,
      failure,
    })),
  ];
}

/** Stops the containers of Compose during one `up`, and brings them back if that fails. */
export class Adoption {
  readonly #plan: AdoptionPlan;
  #networks: readonly NetworkResource[] = [];
  #state: "running" | "stopping" | "stopped" = "running";
  /** Set if the deployment enables the proxy. */
  hasEnabledProxy = false;

  constructor(plan: AdoptionPlan) {
    this.#plan = plan;
  }

  /** Can be repeated. The containers stay for the way back, unless they keep a volume out of its pool. */
  async stop({ client, stdout }: CommandContext): Promise<void> {
    if (this.#state === "stopped") return;
    const { stack, compose, services, data } = this.#plan;
    this.#networks = await listComposeNetworks(client, stack);
    this.#state = "stopping";
    const stop = async (container: ContainerDetails): Promise<void> => {
      const path = `/containers/${container.Id}`;
      if (isRunning(container)) stdout.write(`Stopping container ${containerNameOf(container)}\n`);
      await client.post(`${path}/stop`, undefined);
      await client.post(`${path}/update`, { RestartPolicy: { Name: "no" } });
      if (container.Mounts.some(({ Name: name = "" }) => data.pooled.includes(name)))
        await client.delete(path);
    };
    for (const group of inStopOrder(compose.containers, services))
      await Promise.all(group.map(stop));
    this.#state = "stopped";
  }

  /** Starts Compose again, if the deployment has stopped it. Returns the error to report. */
  async undo(context: CommandContext, cause: unknown): Promise<unknown> {
    const { stack, compose, services, data } = this.#plan;
    const { containers, nodeId, host } = compose;
    if (this.#state === "running") return cause;
    const byHand = `To finish, run "skein up --adopt" again. To return, run "skein down --to-compose ${host}" and "docker compose up -d"`;
    if (context.interrupt.aborted)
      return new ExitError(`docker compose is stopped. ${byHand}`, EXIT.interrupted, { cause });
    context.stderr.write(`${messageOf(cause)}\nReturning the project to docker compose\n`);
    try {
      const request = { stack, nodeId, host, freesProxy: this.hasEnabledProxy };
      const finish = await withProject(context, stack, { command: "down" }, (held, locked) =>
        handBack(locked, held, request),
      );
      await finish(context);
      await restartCompose(context, {
        groups: inStopOrder(containers, services).toReversed(),
        networks: this.#networks,
        carried: data.carried,
      });
    } catch (error) {
      return new ExitError(`docker compose stays stopped: ${messageOf(error)}\n${byHand}`);
    }
    const state = containers.some(isRunning) ? "runs again" : "can start again";
    const text = `The adoption has failed, and docker compose ${state}, on the current data`;
    return new ExitError(text, EXIT.failed, { cause });
  }
}

/** Their anonymous volumes stay. */
export async function removeContainers(
  { client, stdout }: CommandContext,
  containers: readonly ContainerDetails[],
): Promise<void> {
  for (const container of containers) {
    stdout.write(`Removing container ${containerNameOf(container)} of docker compose\n`);
    await client.delete(`/containers/${container.Id}`).catch(ignoreNotFound);
  }
}

/** Stopped containers that `up` does not adopt. They would keep volumes out of pools, and start with the engine. */
export type Leftovers = Readonly<Record<"removed" | "kept", readonly ContainerDetails[]>>;

export async function offerRemoval(
  context: CommandContext,
  stack: string,
  { containers }: ComposeProject,
  effects: EffectList,
  { adopt, yes }: Pick<AdoptOptions, "adopt" | "yes">,
): Promise<Leftovers> {
  const hasConsent = adopt !== undefined && (adopt || yes === true || context.ask !== undefined);
  // An interrupted adoption has made these copies.
  const copies =
    adopt === true ? (await listVolumes(context.client)).map(({ name }) => templateOf(name)) : [];
  const leftBehind = (container: ContainerDetails): ContainerDetails["Mounts"] =>
    anonymousMountsOf(container).filter(
      ({ Destination: path }) =>
        !copies.includes(anonymousVolumeName(stack, keyOf(container), path)),
    );
  for (const each of containers)
    for (const { Name: volume = "", Destination: path } of leftBehind(each))
      context.stderr.write(
        `WARNING: ${path} of container ${containerNameOf(each)} does not carry over. ` +
          `To keep its data, copy the anonymous volume ${volume} to a named one, and mount that. A first "up --adopt" does so itself\n`,
      );
  const removed = containers.filter((each) => hasConsent && leftBehind(each).length === 0);
  if (removed.length > 0)
    effects.add({
      cost: "their files outside volumes",
      text: `removes the stopped containers of docker compose: ${listNames(removed.map(containerNameOf).sort())}`,
    });
  return { removed, kept: containers.filter((each) => !removed.includes(each)) };
}

export async function retireLeftovers(
  context: CommandContext,
  { removed, kept }: Leftovers,
): Promise<void> {
  await removeContainers(context, removed);
  for (const { Id: id } of kept)
    await context.client.post(`/containers/${id}/update`, { RestartPolicy: { Name: "no" } });
}
