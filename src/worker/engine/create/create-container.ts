import { OperationalError, errorCodeOf, messageOf } from "../../../base/errors.ts";
import {
  TaskState,
  type ImagePull,
  type Task,
  makeServiceImage,
} from "../../../model/generated/types.ts";
import { taskName } from "../../../model/task/task-name.ts";
import type { Log } from "../../../system/log.ts";
import type { ContainerWatch } from "../docker/container-watch.ts";
import { pathOf, type DockerHttp } from "../docker/docker-http.ts";
import { createdView } from "../docker/docker-views.ts";
import { describePullFailure, type ImagePulls } from "./image-pulls.ts";
import { containerSpecOf, isTemporary } from "../engine.ts";
import { checkConfinedTask } from "./confined-task.ts";
import type { Cleanup } from "../disks/cleanup.ts";
import { textBefore } from "../../../base/text.ts";
import { pullOrCopy } from "./kept-copies.ts";

export interface CreateDeps {
  readonly http: DockerHttp;
  readonly pulls: ImagePulls;
  readonly containers: ContainerWatch;
  readonly log: Log;
  /** Absent outside a cluster. */
  readonly cleanup?: Cleanup | undefined;
}

interface Created {
  readonly id: string;
  /** False if an earlier attempt created the container. */
  readonly isNew: boolean;
}

/**
 * Creates the task's container unless it exists. A tag is pulled first, because it may have moved.
 * A digest, an id or a tag that was pulled for this task is pulled only if it is missing.
 * Source of the behaviour: moby daemon/cluster/executor/container/adapter.go.
 */
export async function createContainer(
  deps: CreateDeps,
  task: Task,
  config: object,
  signal: AbortSignal,
): Promise<Created> {
  // After a restart of the daemon, only the task's state shows that it has pulled.
  const hasPulled = deps.pulls.hasPulled(task) || task.status.state >= TaskState.READY;
  if (hasPulled || (await deps.pulls.isPinned(containerSpecOf(task).image, signal))) {
    try {
      return await createOrFind(deps, task, config, signal);
    } catch (error) {
      if (errorCodeOf(error) !== "notFound") throw error;
    }
  }
  const { copy, pullFailure } = await pullImage(deps, task, signal);
  if (copy !== undefined) {
    const spec = { ...task.spec, container: { ...containerSpecOf(task), image: copy } };
    return createOrFind(deps, { ...task, spec }, { ...config, Image: copy }, signal);
  }
  if (pullFailure === undefined) deps.pulls.markPulled(task.id);
  try {
    return await createOrFind(deps, task, config, signal);
  } catch (error) {
    if (pullFailure === undefined || errorCodeOf(error) !== "notFound") throw error;
    const text = describePullFailure(containerSpecOf(task).image, pullFailure, error);
    throw new OperationalError("notFound", text, { cause: error });
  }
}

/** Pulls an image by the rules of `createContainer`, before any task needs it. */
export async function pullEarly(
  pulls: ImagePulls,
  pull: ImagePull,
  signal: AbortSignal,
): Promise<void> {
  const { id, image, registryAuth } = pull;
  if ((await pulls.isPinned(image, signal)) && (await pulls.localId(image, signal)) !== undefined)
    return;
  try {
    const wanted = makeServiceImage({ serviceId: textBefore(id, "/"), image, registryAuth });
    await pullOrCopy(pulls, wanted, (inner) => pulls.refreshEarly(pull, inner), signal);
  } catch (error) {
    if (signal.aborted || isTemporary(error)) throw error;
    const text = describePullFailure(image, messageOf(error), new Error(`No such image: ${image}`));
    throw new OperationalError("notFound", text, { cause: error });
  }
}

async function createOrFind(
  { http, containers, cleanup }: CreateDeps,
  task: Task,
  config: object,
  signal: AbortSignal,
): Promise<Created> {
  await checkConfinedTask(http, task, signal);
  const path = pathOf("/containers/create", { name: taskName(task) });
  try {
    const body = (await cleanup?.limitLog(task, config, signal)) ?? config;
    const { id } = await containers.remember(task.id, "created", async () => {
      const response = await http.change({ method: "POST", path, body }, signal);
      return createdView(response.at("Id").text(), task.id);
    });
    return { id, isNew: true };
  } catch (error) {
    if (signal.aborted || isTemporary(error)) throw error;
    // Any error may hide a name conflict, because the engine checks the image and settings first.
    const existing = await containers.find(task, signal);
    if (existing === undefined) throw error;
    return { id: existing.id, isNew: false };
  }
}

/** Returns neither field if the engine has the image under the spec's name. */
async function pullImage(
  { pulls, log }: CreateDeps,
  task: Task,
  signal: AbortSignal,
): Promise<{ readonly copy?: string; readonly pullFailure?: string }> {
  const { image, pullOptions } = containerSpecOf(task);
  const fields = { taskId: task.id, image };
  const refresh = async (inner: AbortSignal): Promise<void> => {
    const reason = await pulls.refresh(image, pullOptions?.registryAuth ?? "", inner);
    if (reason !== undefined)
      log.info("cannot pull image, using the local one", { ...fields, reason });
  };
  try {
    const wanted = makeServiceImage({ serviceId: task.serviceId, image });
    const reference = await pullOrCopy(pulls, wanted, refresh, signal);
    if (reference === image) return {};
    log.info("using the kept image", fields);
    return { copy: reference };
  } catch (error) {
    if (signal.aborted || isTemporary(error)) throw error;
    log.warn("cannot pull image", { ...fields, reason: messageOf(error) });
    return { pullFailure: messageOf(error) };
  }
}
