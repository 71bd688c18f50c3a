import { refuse, type CommandContext } from "../../../../cli/command.ts";
import type { Service } from "../../../../cli/engine-api/service.ts";
import type { Task } from "../../../../cli/engine-api/task.ts";
import { ExitError } from "../../../../cli/exit.ts";
import { POLL_MS, poll } from "../../../../cli/progress/poll.ts";
import { childController } from "../../../../system/async/deadline.ts";
import { runsAsJob } from "../../core/up/lifecycle.ts";
import { dependenciesOn } from "../../core/up/order.ts";
import { ownerOf } from "../../core/up/pre-start-jobs.ts";
import type { Project } from "../files/read-project.ts";
import { withProject } from "../releases/project-lock.ts";
import { isLive } from "../stack/remove-stack.ts";
import { listStackObjects } from "../stack/stack-labels.ts";
import { composeNameOf } from "../up/project-services.ts";
import { selectServices, upProject, type UpOptions } from "../up/up-project.ts";
import { AttachedLogs } from "./attached-logs.ts";
import { ExitWatch, type Exit, type ProjectView } from "./exit-watch.ts";
import type { LogOptions } from "./logs.ts";
import { withProgress, type OutputFlags } from "./output.ts";
import { exitCodeOfTask, replicasOf } from "./project-tasks.ts";
import { stopServices } from "./stop-services.ts";

const INTERRUPTED = "The services keep running: stop them with 'skein compose stop'";

export interface AttachFlags extends LogOptions, Pick<OutputFlags, "quietBuild"> {
  readonly abortOnFailure?: boolean;
  readonly exitCodeFrom?: string;
  readonly attach?: readonly string[];
  readonly noAttach?: readonly string[];
  readonly attachDependencies?: boolean;
  readonly timeout?: number;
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
  readonly #selected: ReadonlySet<string>;
  readonly #logs: AttachedLogs;
  /** The outcome of the deployment, once it has ended. */
  #deployed: { readonly error?: unknown } | undefined;

  constructor(context: CommandContext, project: Project, options: UpOptions, flags: AttachFlags) {
    this.#context = context;
    this.#project = project;
    this.#options = options;
    this.#flags = flags;
    this.#selected = selectServices(project, options);
    this.#logs = new AttachedLogs(context, flags);
  }

  async run(): Promise<void> {
    const { exitCodeFrom: source, attach = [], noAttach = [] } = this.#flags;
    for (const key of [source ?? [], attach, noAttach].flat())
      if (!this.#selected.has(key))
        refuse(
          `service ${key} is not among those to start: use one of ${[...this.#selected].join(", ")}`,
        );
    let ended: readonly Task[] = [];
    try {
      const { watch, exit } = await this.#deployUntilExit();
      await this.#stop(exit);
      const view = await this.#read([]);
      ended = view.tasks.filter((task) => !isLive(task));
      const code =
        source === undefined || exit?.key === source
          ? exit?.code
          : this.#codeOf(source, view, watch);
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
    let begin: (watch: ExitWatch) => void = () => undefined;
    const begun = new Promise<ExitWatch>((resolve) => (begin = resolve));
    const context = { ...withProgress(this.#context, this.#flags), interrupt: controller.signal };
    const deployment = upProject(context, this.#project, {
      ...this.#options,
      isRelease: false,
      repeated: source !== undefined && runsAsJob(services, source) ? [source] : [],
      beforeRollout: async () => begin(new ExitWatch(await this.#read([]))),
    });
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
      const { services, tasks, deployed } = view;
      const tasksOf = (isChosen: (key: string) => boolean): readonly Task[] =>
        [...services].flatMap(([key, { ID: id }]) =>
          isChosen(key) ? tasks.filter((task) => task.ServiceID === id) : [],
        );
      for (const task of tasksOf((key) => this.#isAttached(ownerOf(key))))
        if (watch.isRecent(task)) this.#logs.follow(task, watch.existed(task) ? "0" : "all");
      exit = watch.exits(view, deployed !== undefined).find((each) => this.#aborts(each));
      if (exit || !deployed) return exit !== undefined;
      if ("error" in deployed) throw deployed.error;
      if (services.size === 0) refuse(`project ${this.#project.name} was removed`);
      return !tasksOf((key) => this.#isWatched(key)).some(isLive);
    });
    return exit;
  }

  #isWatched(key: string): boolean {
    const { services: named } = this.#options;
    return named.length === 0 || named.includes(key) || key === this.#flags.exitCodeFrom;
  }

  #isAttached(key: string): boolean {
    const { attach, noAttach = [], attachDependencies = false } = this.#flags;
    const isWanted = this.#project.model.services.get(key)?.attach !== false;
    const isDefault = isWanted && (attachDependencies || this.#isWatched(key));
    return (attach?.includes(key) ?? isDefault) && !noAttach.includes(key);
  }

  /** A step that others wait for is meant to end. If a `pre_start` step fails, so does the deployment. */
  #aborts({ key, code }: Exit): boolean {
    if (!this.#selected.has(key) || !this.#isWatched(key)) return false;
    if (code !== 0 || this.#flags.abortOnFailure === true) return code !== 0;
    const isAwaited = dependenciesOn(this.#project.model.services, key).some(
      ({ condition }) => condition === "service_completed_successfully",
    );
    return !isAwaited || key === this.#flags.exitCodeFrom;
  }

  async #stop(exit: Exit | undefined): Promise<void> {
    const { name: stack, model } = this.#project;
    if (exit) this.#context.stderr.write(`${exit.key} exited with code ${exit.code}\n`);
    const options = { stack, graph: model.services, timeout: this.#flags.timeout };
    const outer = withProgress(this.#context, this.#flags);
    await withProject(outer, stack, { command: "stop" }, async (_held, context) =>
      stopServices(context, [...(await this.#read([])).services.values()], options),
    );
  }

  #codeOf(key: string, { services, tasks }: ProjectView, watch: ExitWatch): number {
    const service = services.get(key);
    const own = service ? replicasOf(service, tasks).filter((task) => watch.isRecent(task)) : [];
    if (own.length === 0) refuse(`${key} did not run, so it has no exit code`);
    return own.map(exitCodeOfTask).find((code) => code !== 0) ?? 0;
  }

  /** Reads the selected services. Tasks come last, so that none is older than its service's spec. */
  async #read(filters: readonly (readonly [string, string])[]): Promise<ProjectView> {
    const { client } = this.#context;
    const { name: stack } = this.#project;
    const all = await listStackObjects<Service>(client, "services", stack);
    const named = all.map((each) => [composeNameOf(stack, each), each] as const);
    return {
      services: new Map(named.filter(([key]) => this.#selected.has(ownerOf(key)))),
      tasks: await listStackObjects<Task>(client, "tasks", stack, { filters }),
    };
  }
}
