import {
  TaskState,
  makeAnnotations,
  makeContainerSpec,
  makeFileTarget,
  makeSecretReference,
  makeTask,
  makeTaskSpec,
  makeTaskStatus,
} from "../../../src/model/generated/types.ts";
import type { Task } from "../../../src/model/generated/types.ts";
import { Scene } from "../../manager/dispatcher/scene.ts";
import { WorkerHost } from "./scene.ts";

interface TaskOptions {
  readonly command?: readonly string[];
  readonly desired?: TaskState;
  readonly secretId?: string;
}

/** Creates a task in state ASSIGNED, as the scheduler would. */
export async function assign(
  scene: Scene,
  id: string,
  nodeId: string,
  { command = [], desired = TaskState.RUNNING, secretId }: TaskOptions = {},
): Promise<void> {
  const file = makeFileTarget({ name: "key" });
  const secrets = secretId === undefined ? [] : [makeSecretReference({ secretId, file })];
  const task = makeTask({
    id,
    nodeId,
    desiredState: desired,
    serviceAnnotations: makeAnnotations({ name: "web" }),
    status: makeTaskStatus({ state: TaskState.ASSIGNED }),
    spec: makeTaskSpec({ container: makeContainerSpec({ image: "busybox", command, secrets }) }),
  });
  await scene.store.write((tx) => tx.create("task", task));
}

export async function setDesiredState(
  scene: Scene,
  id: string,
  desiredState: TaskState,
): Promise<void> {
  await scene.store.write((tx) => tx.update("task", { ...tx.tasks.get(id)!, desiredState }));
}

export function stateOf(scene: Scene, id: string): TaskState | undefined {
  return scene.task(id).status?.state;
}

export async function untilState(
  scene: Scene,
  id: string,
  state: TaskState,
  limitMs = 5_000,
): Promise<Task> {
  const label = `${id} to be in state ${state}`;
  await scene.sim.runUntil(() => stateOf(scene, id) === state, limitMs, label);
  return scene.task(id);
}

/** Starts a cluster with one leader and one worker. */
export async function startCluster(): Promise<{ scene: Scene; worker: WorkerHost }> {
  const scene = await Scene.begin();
  await scene.addNode("n1");
  scene.lead();
  const worker = new WorkerHost(scene, "n1");
  await worker.start();
  return { scene, worker };
}
