import { ignoreNotFound, messageOf } from "../../../../base/errors.ts";
import { listNames } from "../../../../base/text.ts";
import { orRefuse, type CommandContext } from "../../../../cli/command.ts";
import type { ContainerDetails } from "../../../../cli/engine-api/container.ts";
import type { NetworkResource } from "../../../../cli/engine-api/network.ts";
import { EXIT, ExitError } from "../../../../cli/exit.ts";
import { formatBytes } from "../../../../cli/format/quantity.ts";
import { escapeForTerminal } from "../../../../cli/format/terminal-text.ts";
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

/** Smaller layers have only the likes of PID files. */
const NOTABLE_BYTES = 64 << 10;

/** Replaces the containers of Compose during one `up`, and brings them back if that fails. */
export class Adoption {
  readonly compose: ComposeProject;
  readonly #stack: string;
  readonly #written: Project;
  #services: Services = new Map();
  #data: AdoptedData = { carried: [], pooled: [] };
  #networks: readonly NetworkResource[] = [];
  #state: "running" | "stopping" | "stopped" = "running";
  /** Set if the deployment enables the proxy. */
  hasEnabledProxy = false;

  constructor(written: Project, compose: ComposeProject) {
    this.#stack = written.name;
    this.#written = written;
    this.compose = compose;
  }

  /** Checks that all data carries over, and says what will happen. Changes nothing. */
  async plan(context: CommandContext, cover: CoverPlan, effects: EffectList): Promise<void> {
    const { containers, host } = this.compose;
    await checkWrittenFiles(context, this.#written, cover.project, containers);
    const specs = wantedSpecs(context, cover.unmoved);
    const existing = new Set((await listVolumes(context.client)).map(({ name }) => name));
    const services = (this.#services = cover.project.model.services);
    this.#data = orRefuse(
      planAdoptedData({ stack: this.#stack, containers, services, specs, existing }),
    );
    await requireCutovers(context);
    const lines = this.#data.carried.map(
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
    for (const line of lines) context.stderr.write(`${escapeForTerminal(context.stderr, line)}\n`);
    effects.add({
      cost: "an interruption",
      text: `stops and removes the containers of docker compose on ${host}: ${listNames(containers.map(containerNameOf).sort())}`,
      question: "Adopt the project?",
    });
  }

  /** The copies that the leader begins while Compose runs. */
  get steps(): readonly DataStep[] {
    const { nodeId } = this.compose;
    const failure = "cannot copy the data";
    return [
      ...this.#data.pooled.map((name) => ({
        convert: makeConvertRequest({ form: "pooled", name, nodeId }),
        title: `Copying the last changes of volume ${name} into its pool`,
        failure,
      })),
      ...this.#data.carried.map(({ name, target, labels, place }) => ({
        convert: makeConvertRequest({ form: "named", name, nodeId, target, labels }),
        title: `Copying the last changes of ${place} to volume ${target}`,
        failure,
      })),
    ];
  }

  /** Can be repeated. The containers stay for the way back, unless they keep a volume out of its pool. */
  async stop({ client, stdout }: CommandContext): Promise<void> {
    if (this.#state === "stopped") return;
    const { containers } = this.compose;
    this.#networks = await listComposeNetworks(client, this.#stack);
    this.#state = "stopping";
    const stop = async (container: ContainerDetails): Promise<void> => {
      const path = `/containers/${container.Id}`;
      if (isRunning(container)) stdout.write(`Stopping container ${containerNameOf(container)}\n`);
      await client.post(`${path}/stop`, undefined);
      await client.post(`${path}/update`, { RestartPolicy: { Name: "no" } });
      if (container.Mounts.some(({ Name: name = "" }) => this.#data.pooled.includes(name)))
        await client.delete(path);
    };
    for (const group of inStopOrder(containers, this.#services)) await Promise.all(group.map(stop));
    this.#state = "stopped";
  }

  /** Starts Compose again, if the deployment has stopped it. Returns the error to report. */
  async undo(context: CommandContext, cause: unknown): Promise<unknown> {
    const { containers, nodeId, host } = this.compose;
    if (this.#state === "running") return cause;
    const byHand = `To finish, run "skein up --adopt" again. To return, run "skein down --to-compose ${host}" and "docker compose up -d"`;
    if (context.interrupt.aborted)
      return new ExitError(`docker compose is stopped. ${byHand}`, EXIT.interrupted, { cause });
    context.stderr.write(`${messageOf(cause)}\nReturning the project to docker compose\n`);
    try {
      const request = { stack: this.#stack, nodeId, host, freesProxy: this.hasEnabledProxy };
      const finish = await withProject(context, this.#stack, { command: "down" }, (held, locked) =>
        handBack(locked, held, request),
      );
      await finish(context);
      await restartCompose(context, {
        groups: inStopOrder(containers, this.#services).toReversed(),
        networks: this.#networks,
        carried: this.#data.carried,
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

/**
 * Says what becomes of stopped containers that `up` does not adopt. They would keep volumes out of
 * pools, and start with the engine. Returns the work to do before the rollout.
 */
export async function offerRemoval(
  context: CommandContext,
  stack: string,
  { containers }: ComposeProject,
  effects: EffectList,
  { adopt, yes }: Pick<AdoptOptions, "adopt" | "yes">,
): Promise<() => Promise<void>> {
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
  return async () => {
    await removeContainers(context, removed);
    for (const { Id: id } of containers.filter((each) => !removed.includes(each)))
      await context.client.post(`/containers/${id}/update`, { RestartPolicy: { Name: "no" } });
  };
}
