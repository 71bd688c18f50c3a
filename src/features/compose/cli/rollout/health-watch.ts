import type { CommandContext } from "../../../../cli/command.ts";
import { canaryOf, type Service } from "../../../../cli/engine-api/service.ts";
import type { Observation } from "../../../../cli/progress/stall-detector.ts";
import { isCurrent } from "../../../../cli/progress/task-failure.ts";
import { ANSWERS, readinessIn } from "../../../../model/task/readiness.ts";
import { tasksOf } from "../project/containers.ts";
import { containerOf } from "../project/unnamed-volumes.ts";

/**
 * Longest wait for replaced tasks to exit. They serve until the nodes have withdrawn them, which
 * takes at most 2 s, and may then use their whole grace period.
 */
const OLD_TASKS_MS = 2500;
/** The proxy looks up a site's tasks every 500 ms. */
const PROXY_LOOKUP_MS = 600;

/**
 * Decides if a service's health check or probe makes the rest of its monitor period unnecessary. The
 * leader still monitors the update.
 */
export class HealthWatch {
  readonly #context: CommandContext;
  readonly #acceptsProbes: boolean;
  #hasCheck: boolean | undefined;
  #replacedMs: number | undefined;
  #isReady = false;

  constructor(context: CommandContext, acceptsProbes: boolean) {
    this.#context = context;
    this.#acceptsProbes = acceptsProbes;
  }

  /** True if all tasks of the last observation have passed a health check or a probe. */
  isHealthy(observation: Observation): boolean {
    const hasPassed = this.#hasCheck === true || this.#hasAnswered(observation);
    return observation.assessment.converged && hasPassed;
  }

  get isReady(): boolean {
    return this.#isReady;
  }

  /** Call it with each observation. Makes requests only once the service has converged. */
  async record(observation: Observation): Promise<void> {
    const { service, tasks, assessment } = observation;
    this.#isReady = false;
    if (!assessment.converged || assessment.isJob) return;
    const hasAnswered = this.#hasAnswered(observation);
    if (!hasAnswered) this.#hasCheck ??= await hasHealthCheck(this.#context, observation);
    if (!this.isHealthy(observation) || needsMonitor(service)) return;
    const all = await tasksOf(this.#context, service.ID);
    const old = all.filter(({ ID: id }) => tasks.every((task) => task.ID !== id));
    if (old.some(isCurrent)) return;
    const nowMs = this.#context.clock.monotonicMs();
    this.#replacedMs ??= nowMs;
    this.#isReady =
      nowMs - this.#replacedMs >= (hasAnswered ? PROXY_LOOKUP_MS : OLD_TASKS_MS) ||
      old.every(({ Status: status }) => status.State !== "running");
  }

  /** True if each task could run only once its route worked. */
  #hasAnswered({ tasks }: Observation): boolean {
    const all = tasks.filter(isCurrent).map(({ Labels: labels }) => readinessIn(labels));
    return (
      this.#acceptsProbes &&
      all.length > 0 &&
      all.every(
        ({ probes, isLate }) => !isLate && probes.some((each) => each.needs >= ANSWERS.works),
      )
    );
  }
}

/** True if the files set a period, or if a command must not report success before the leader's verdict. */
function needsMonitor({ Spec: { UpdateConfig: policy }, UpdateStatus: status }: Service): boolean {
  return (
    Number(policy?.Monitor ?? 0) > 0 ||
    policy?.FailureAction === "rollback" ||
    canaryOf(status) !== undefined ||
    !["updating", "completed"].includes(status?.State ?? "completed")
  );
}

/** Only a container shows the check that its image declares. */
async function hasHealthCheck(
  context: CommandContext,
  { service, tasks }: Observation,
): Promise<boolean> {
  const task = tasks.find((each) => isCurrent(each) && each.Status.State === "running");
  if (!task) return false;
  const [own] = service.Spec.TaskTemplate.ContainerSpec?.Healthcheck?.Test ?? [];
  const kind = own ?? (await containerOf(context, task))?.Config?.Healthcheck?.Test?.[0];
  return kind !== undefined && kind !== "NONE";
}
