import { refuse, type CommandContext, orRefuse } from "../../../../cli/command.ts";
import type { Service } from "../../../../cli/engine-api/service.ts";
import type { Task } from "../../../../cli/engine-api/task.ts";
import { ExitError } from "../../../../cli/exit.ts";
import { POLL_MS, poll } from "../../../../cli/progress/poll.ts";
import { childController } from "../../../../system/async/deadline.ts";
import {
  aborts,
  hasWatchedTask,
  printsLogs,
  stopsAtEnd,
  type AttachChoices,
  type Attachment,
} from "../../core/up/attach-rules.ts";
import { ExitWatch, type Exit, type ServiceRun } from "../../core/up/exits.ts";
import { runsAsJob } from "../../core/up/lifecycle.ts";
import { ownerOf } from "../../core/up/pre-start-jobs.ts";
import type { Project } from "../files/read-project.ts";
import { withProject } from "../project/project-lock.ts";
import { isLive } from "../../../../cli/progress/wait-stopped.ts";
import { listStackObjects } from "../stack/stack-labels.ts";
import { composeNameOf } from "../../core/project/project-services.ts";
import { withUpPlan } from "../up/up-project.ts";
import { AttachedLogs } from "./attached-logs.ts";
import type { LogOptions } from "./logs.ts";
import { withProgress, type OutputFlags } from "./output.ts";
import { serviceRunOf } from "./service-runs.ts";
import { stopServices } from "../down/stop-services.ts";
import { selectServices } from "../../core/up/select-services.ts";
import type { UpOptions } from "../up/up-options.ts";
import { applyUp, awaitProxy } from "../up/apply-up.ts";

const INTERRUPTED = "The services keep running: stop them with 'skein compose stop'";

export interface AttachFlags extends AttachChoices, LogOptions, Pick<OutputFlags, "quietBuild"> {
  readonly timeout?: number;
}

interface ProjectView {
  readonly services: readonly Service[];
  readonly tasks: readonly Task[];
  readonly runs: readonly ServiceRun[];
}

/** Deploys, prints the logs until a container exits, stops the services, and fails with the exit code. */
export function attachedUp(
  context: CommandContext,
  project: Project,
  options: UpOptions,
  flags: AttachFlags,
): Promise<void> {
  return new AttachedUp(context, project, options, flags).run();
}

class AttachedUp {
  readonly #context: CommandContext;
  readonly #project: Project;
  readonly #options: UpOptions;
  readonly #flags: AttachFlags;
  readonly #attachment: Attachment;
  readonly #logs: AttachedLogs;
  /** The outcome of the deployment, once it has ended. */
  #deployed: { readonly error?: unknown } | undefined;

  constructor(context: CommandContext, project: Project, options: UpOptions, flags: AttachFlags) {
    this.#context = context;
    this.#project = project;
    this.#options = options;
    this.#flags = flags;
    const { services } = project.model;
    const { selected } = orRefuse(selectServices(project, options));
    this.#attachment = { ...flags, services, named: options.services, selected };
    this.#logs = new AttachedLogs(context, flags);
  }

  async run(): Promise<void> {
    const { exitCodeFrom: source, attach = [], noAttach = [], selected } = this.#attachment;
    for (const key of [source ?? [], attach, noAttach].flat())
      if (!selected.has(key))
        refuse(
          `service ${key} is not among those to start: use one of ${[...selected].join(", ")}`,
        );
    let ended: readonly Task[] = [];
    try {
      const { watch, exit } = await this.#deployUntilExit();
      await this.#stop(exit);
      const { tasks, runs } = await this.#read([]);
      ended = tasks.filter((task) => !isLive(task));
      const codeOf = (key: string): number => {
        const run = runs.find((each) => each.key === key);
        return (run && watch.codeOf(run)) ?? refuse(`${key} did not run, so it has no exit code`);
      };
      const code = source === undefined || exit?.key === source ? exit?.code : codeOf(source);
      if (code) throw new ExitError("", code);
    } finally {
      await this.#logs.finish(ended);
    }
  }

  /** The project's lock is held only during the deployment, so that `stop` and `down` can end the wait. */
  async #deployUntilExit(): Promise<{ watch: ExitWatch; exit: Exit | undefined }> {
    const { controller, release } = childController(this.#context.interrupt);
    const { exitCodeFrom: source } = this.#flags;
    const { services } = this.#project.model;
    const { promise: begun, resolve: begin } = Promise.withResolvers<ExitWatch>();
    const context = { ...withProgress(this.#context, this.#flags), interrupt: controller.signal };
    const repeated = source !== undefined && runsAsJob(services, source) ? [source] : [];
    const options = { ...this.#options, isRelease: false, repeated };
    const deployment = withUpPlan(context, this.#project, options, async (locked, held, plan) => {
      begin(new ExitWatch((await this.#read([])).runs));
      return applyUp(locked, held, plan);
    }).then(({ plan }) => awaitProxy(context, plan));
    const settled = deployment.then(
      () => (this.#deployed = {}),
      (error: unknown) => (this.#deployed = { error }),
    );
    try {
      const watch = await Promise.race([begun, deployment.then(() => begun)]);
      return { watch, exit: await this.#untilExit(watch) };
    } finally {
      controller.abort();
      release();
      await settled;
    }
  }

  /** Returns undefined if all containers have ended without a reason to abort. */
  async #untilExit(watch: ExitWatch): Promise<Exit | undefined> {
    let exit: Exit | undefined;
    const read = async (): Promise<
      ProjectView & { deployed: { error?: unknown } | undefined }
    > => ({
      deployed: this.#deployed,
      ...(await this.#read([["_up-to-date", "true"]])),
    });
    await poll(this.#context, { intervalMs: POLL_MS, interrupted: INTERRUPTED }, read, (view) => {
      const { runs, deployed } = view;
      this.#followLogs(view, watch);
      exit = watch
        .exits(runs, deployed !== undefined)
        .find((each) => aborts(this.#attachment, each));
      if (exit || !deployed) return exit !== undefined;
      if ("error" in deployed) throw deployed.error;
      if (runs.length === 0) refuse(`project ${this.#project.name} was removed`);
      return !hasWatchedTask(this.#attachment, runs);
    });
    return exit;
  }

  #followLogs({ runs, tasks }: ProjectView, watch: ExitWatch): void {
    const printed = runs.filter(({ key }) => printsLogs(this.#attachment, key));
    const ids = new Set(printed.flatMap((run) => watch.recentTasks(run).map(({ id }) => id)));
    for (const task of tasks)
      if (ids.has(task.ID)) this.#logs.follow(task, watch.existed(task.ID) ? "0" : "all");
  }

  async #stop(exit: Exit | undefined): Promise<void> {
    const { name: stack, model } = this.#project;
    if (exit) this.#context.stderr.write(`${exit.key} exited with code ${exit.code}\n`);
    const options = { stack, graph: model.services, timeout: this.#flags.timeout };
    const outer = withProgress(this.#context, this.#flags);
    await withProject(outer, stack, { command: "stop" }, async (_held, context) => {
      const { services } = await this.#read([]);
      const stopped = services.filter((each) =>
        stopsAtEnd(this.#attachment, composeNameOf(stack, each)),
      );
      await stopServices(context, stopped, options);
    });
  }

  /** Reads the selected services. Tasks come last, so that none is older than its service's spec. */
  async #read(filters: readonly (readonly [string, string])[]): Promise<ProjectView> {
    const { client } = this.#context;
    const { name: stack } = this.#project;
    const all = await listStackObjects<Service>(client, "services", stack);
    const { selected } = this.#attachment;
    const services = all.filter((each) => selected.has(ownerOf(composeNameOf(stack, each))));
    const tasks = await listStackObjects<Task>(client, "tasks", stack, { filters });
    return { services, tasks, runs: services.map((each) => serviceRunOf(stack, each, tasks)) };
  }
}
