import { messageOf } from "../../../src/base/errors.ts";
import { isWanted } from "../../../src/manager/orchestrator/task-order.ts";
import type { ReadTx } from "../../../src/manager/store/store.ts";
import { NodeStatus_State, TaskState } from "../../../src/model/generated/types.ts";
import { isUpdating } from "./deployments.ts";
import { ALL_EXCUSES, excuse } from "./excuses.ts";
import type { Feature } from "./feature.ts";
import { SERVICES, type Scene } from "./scene.ts";

const POLL_MS = 500;
const MAX_ATTEMPTS = 60;
const STEADY_POLLS = 3;
/** The proxy retries a configuration five minutes after its rollback, by a clock that may have jumped. */
const LIMIT_MS = 600_000;

/** Waits until `findProblem` has found nothing a few times in a row. */
export async function untilSteady(
  { cluster }: Scene,
  findProblem: () => Promise<string | undefined>,
): Promise<void> {
  const { sim } = cluster;
  const endMs = sim.nowMs + LIMIT_MS;
  for (let polls = 0; polls < STEADY_POLLS;) {
    await sim.advance(POLL_MS);
    const problem = cluster.leader ? await findProblem() : "no leader";
    polls = problem === undefined ? polls + 1 : 0;
    if (problem !== undefined && sim.nowMs > endMs)
      sim.fail(new Error(`Not settled after ${LIMIT_MS} ms: ${problem}`));
  }
}

/** Repeats a command that fails, as an operator would. */
export async function untilDone(
  { cluster: { sim, operator } }: Scene,
  what: string,
  command: () => Promise<unknown>,
): Promise<void> {
  let reason = "";
  const work = async (): Promise<void> => {
    try {
      await command();
    } catch (error) {
      reason = messageOf(error);
      throw error;
    }
  };
  for (let count = 1; !(await sim.finish(operator.attempt(work))); count++) {
    if (count === MAX_ATTEMPTS) sim.fail(new Error(`Cannot ${what}: ${reason}`));
    await sim.advance(POLL_MS);
  }
}

export function converge(scene: Scene, features: readonly Feature[]): Promise<void> {
  return untilSteady(
    scene,
    async () =>
      scene.cluster.complaints()[0] ??
      features.flatMap(({ finalProblem }) => finalProblem?.(scene) ?? [])[0],
  );
}

/** Waits until each service runs all its replicas, or has a real obstacle that `explain` names. */
export function settle(scene: Scene, features: readonly Feature[]): Promise<void> {
  return untilSteady(scene, async () => {
    let problem = scene.cluster.view(
      (tx) =>
        nodeProblem(scene, tx) ?? features.flatMap(({ pending }) => pending?.(tx, scene) ?? [])[0],
    );
    for (const name of SERVICES) problem ??= await serviceProblem(scene, features, name);
    return problem;
  });
}

function nodeProblem({ cluster }: Scene, tx: ReadTx): string | undefined {
  for (const machine of cluster.members) {
    const isReady =
      tx.nodes.get(cluster.nodeIdOf(machine))?.status.state === NodeStatus_State.READY;
    if (!isReady || cluster.memberOf(machine)?.hasSession !== true)
      return `${machine.name} is not ready`;
  }
  return undefined;
}

async function serviceProblem(
  scene: Scene,
  features: readonly Feature[],
  name: string,
): Promise<string | undefined> {
  const { cluster } = scene;
  if (!cluster.leader) return "no leader";
  const service = scene.service(name);
  const running = scene.running(name);
  const wanted = scene.view((tx) => tx.tasks.ofService(service.id).filter(isWanted));
  const stray = running.find(
    ({ id }) => wanted.find((task) => task.id === id)?.status.state !== TaskState.RUNNING,
  );
  if (stray) return `${name}: ${stray.id} runs, but not according to the store`;
  const replicas = service.spec.replicated?.replicas;
  if (running.length === replicas && wanted.length === replicas && !isUpdating(service))
    return undefined;

  const causes = scene.view((tx) =>
    features.flatMap(({ cause }) => cause?.(service, tx, scene) ?? []),
  );
  const state = `${name} runs ${running.length} of ${replicas} (${service.updateStatus?.message ?? "no update"})`;
  if (causes.length === 0) return `${state} without a cause`;
  const text = await scene.explain(name);
  const match = causes.map((cause) => cause.exec(text)).find((each) => each !== null);
  if (!match) return `${state}, and explain omits ${causes.join(" or ")}: ${text}`;
  for (const each of ALL_EXCUSES) excuse(scene.run, each, match.groups?.[each] !== undefined);
  scene.run.count("checks: explain named the cause");
  return undefined;
}
