// `docker compose up` in a deployed project's folder would start its database again, on the same files.

import { TaskState } from "../../model/generated/types.ts";
import {
  composeProgramOf,
  findOverlap,
  rivalryOf,
  writerOf,
  writtenStorageOf,
  type Writer,
} from "../../model/task/second-writer.ts";
import { isOnEveryNode } from "../../model/task/system-paths.ts";
import { withDeadline } from "../../system/async/deadline.ts";
import type { Clock } from "../../system/clock.ts";
import { ControlService } from "../../wire/generated/services.ts";
import { ApiError } from "../api-error.ts";
import type { ControlCall } from "../control-client.ts";
import { fieldOf, membersOf, textOf, type Json } from "../networks/networked-container.ts";
import type { NodeControl } from "../node-control.ts";
import { callEngine } from "./call-engine.ts";
import { inspectedMounts, requestedMounts, type ContainerMount } from "./container-mounts.ts";
import { LIST_MS } from "./container-volumes.ts";
import type { EngineTransport } from "./engine-transport.ts";

const VOLUME_NAME = /^\w[\w.-]*$/;

interface Deps {
  readonly engine: EngineTransport;
  readonly node: Pick<NodeControl, "status" | "assignedTasks">;
  readonly control: ControlCall;
  readonly clock: Clock;
}

export function checkComposeCreate(deps: Deps, body: Json, signal: AbortSignal): Promise<void> {
  return refuseSecondWriter(deps, body, requestedMounts(body), signal);
}

/** `docker compose stop` leaves containers that are older than the services. `id` is URL-encoded. */
export async function checkComposeStart(
  deps: Deps,
  id: string,
  signal: AbortSignal,
): Promise<void> {
  const container = await inspect(deps, `/containers/${id}/json`, signal);
  // A container may continue to share what it shares now.
  if (membersOf(container["State"])["Running"] === true) return;
  await refuseSecondWriter(
    deps,
    membersOf(container["Config"]),
    inspectedMounts(container),
    signal,
  );
}

async function refuseSecondWriter(
  deps: Deps,
  config: Json,
  mounts: readonly ContainerMount[],
  signal: AbortSignal,
): Promise<void> {
  const labels = Object.entries(membersOf(fieldOf(config, "labels")));
  const program = composeProgramOf(
    Object.fromEntries(labels.map(([key, value]) => [key, textOf(value)])),
    textOf(fieldOf(config, "image")),
  );
  const written = mounts.filter(
    ({ source, isWritable }) => isWritable && !isOnEveryNode(source, "write"),
  );
  if (!program || written.length === 0) return;
  const writers = await listWriters(deps, program.project, signal);
  for (const { source, target } of written) {
    const rivals = writers.filter((each) => rivalryOf(each, program, target));
    const storage = rivals.length > 0 ? await withDevice(deps, source, signal) : [];
    const rival = rivals.find(({ task }) => findOverlap(storage, writtenStorageOf(task)));
    if (rival)
      throw new ApiError(
        409,
        `${source} has the data of the cluster's service ${rival.name}, and a second ${program.key} under docker compose could destroy it. ` +
          'To deploy, run "skein up". To work on your own machine, run "docker context use default". ' +
          "For separate data, use another volume name or path",
      );
  }
}

/** Returns this node's tasks. A manager adds the project's services, which may be stopped, or use NFS from another node. */
async function listWriters(
  { node, control, clock }: Deps,
  project: string,
  signal: AbortSignal,
): Promise<readonly Writer[]> {
  const local = node
    .assignedTasks()
    .filter(({ status }) => status.state <= TaskState.RUNNING)
    .map(({ serviceAnnotations, spec }) => writerOf(serviceAnnotations, spec));
  if (!node.status().controlAvailable) return local;
  const { services } = await withDeadline(clock, LIST_MS, signal, (inner) =>
    control(ControlService.ListServices, {}, inner),
  ).catch(() => ({ services: [] }));
  const all = services.map(({ spec }) => writerOf(spec.annotations, spec.task));
  return [...local, ...all.filter((each) => each.project === project)];
}

async function withDevice(
  deps: Deps,
  source: string,
  signal: AbortSignal,
): Promise<readonly string[]> {
  if (!VOLUME_NAME.test(source)) return [source];
  const volume = await inspect(deps, `/volumes/${source}`, signal);
  const device = textOf(membersOf(volume["Options"])["device"]);
  return device.includes("/") ? [source, device] : [source];
}

/** Ignores the engine's error, which the client's own request then gets. */
async function inspect({ engine }: Deps, url: string, signal: AbortSignal): Promise<Json> {
  const response = await callEngine(engine, { method: "GET", url, signal }).catch(() => undefined);
  return membersOf(response?.value);
}
