import { randomUUID } from "node:crypto";
import { hostname } from "node:os";
import { OperationalError, errorCodeOf } from "../../../../base/errors.ts";
import { jsonLines } from "../../../../cli/client/json-lines.ts";
import { refuse, type CommandContext } from "../../../../cli/command.ts";
import { escapeForTerminal } from "../../../../cli/format/terminal-text.ts";
import { isTransient } from "../../../../cli/progress/poll.ts";
import {
  makeUpdateProjectRequest,
  type ProjectRecord,
  type UpdateProjectRequest,
  type UpdateProjectResponse,
} from "../../../../model/generated/types.ts";
import { childController } from "../../../../system/async/deadline.ts";
import {
  lockRequest,
  lockResponse,
  projectUpdate,
  projectUpdated,
} from "../../json/project-json.ts";
import { LOCK_TTL_MS, authorOf } from "../../../../model/projects/releases.ts";
import { HeldProject, type RecordWriter } from "./held-project.ts";
import { projectPath, readProjectRecord, listProjects } from "./project-client.ts";
import { retry } from "../../../../system/async/retry.ts";
import { projectTrust } from "../stack/project-trust.ts";
import { LOCK_KEY } from "../../../../model/access/caller.ts";

const RENEW_MS = LOCK_TTL_MS / 3;
const RETRY_MS = 500;
/** Enough for an election or a daemon's restart. */
const MAX_RETRIES = 30;
const NS_PER_MS = 1e6;

export interface LockOptions {
  /** Shown to commands that wait, such as "up". */
  readonly command: string;
  /** Takes no lock, and writes nothing. */
  readonly plan?: boolean | undefined;
  /** Limits the wait for the lock. In nanoseconds. */
  readonly timeout?: number | undefined;
  readonly takeLock?: boolean | undefined;
}

/** Runs `work` while no other command changes the project. Its context aborts if the lock is lost. */
export async function withProject<T>(
  context: CommandContext,
  name: string,
  options: LockOptions,
  work: (held: HeldProject, context: CommandContext) => Promise<T>,
): Promise<T> {
  const { client } = context;
  const found = await readProjectRecord(client, name);
  if (!found || options.plan === true)
    return work(new HeldProject(found, undefined, await projectTrust(client, found)), context);
  const { controller, release } = childController(context.interrupt);
  const lock = new LockClient(context, name, controller);
  try {
    const project = await lock.acquire(options);
    const held = new HeldProject(project, lock, await projectTrust(client, project));
    return await work(held, { ...context, interrupt: controller.signal });
  } catch (error) {
    throw controller.signal.aborted && !context.interrupt.aborted
      ? controller.signal.reason
      : error;
  } finally {
    release();
    await lock.release();
  }
}

/** Like `withProject`, for a command that also works on stacks. Those have no record, and get none. */
export async function withLockIfProject<T>(
  context: CommandContext,
  name: string,
  options: LockOptions,
  work: (context: CommandContext, held?: HeldProject) => Promise<T>,
): Promise<T> {
  const isProject =
    options.plan !== true &&
    (await context.client.identifiesAsSkein()) &&
    (await listProjects(context.client, name))?.length;
  return isProject
    ? withProject(context, name, options, (held, locked) => work(locked, held))
    : work(context);
}

/** The open response frees the lock as soon as the process dies. The renewals cover a silent loss. */
class LockClient implements RecordWriter {
  readonly #context: CommandContext;
  readonly #name: string;
  readonly #onLoss: AbortController;
  #lockId = "";
  #lines: AsyncGenerator | undefined;
  /** Wall time, because monotonic time stops while a machine sleeps. */
  #renewedMs = 0;
  #cancelRenewal: (() => void) | undefined;
  #renewal: Promise<void> | undefined;

  constructor(context: CommandContext, name: string, onLoss: AbortController) {
    this.#context = context;
    this.#name = name;
    this.#onLoss = onLoss;
  }

  async acquire(options: LockOptions): Promise<ProjectRecord | undefined> {
    const { clock } = this.#context;
    const deadlineMs = clock.monotonicMs() + (options.timeout ?? Infinity) / NS_PER_MS;
    const project = await this.#retried(() => this.#awaitGrant(options, deadlineMs));
    // The leader refuses each write after a takeover, without waiting for the next renewal.
    this.#context.client.headers = { [LOCK_KEY]: `${this.#name} ${this.#lockId}` };
    this.#scheduleRenewal();
    return project;
  }

  send(update: Partial<UpdateProjectRequest>): Promise<UpdateProjectResponse> {
    return this.#retried(() => this.#post(update));
  }

  async confirm(): Promise<void> {
    if (this.#context.clock.wallMs() - this.#renewedMs > RENEW_MS) await this.send({});
  }

  async release(): Promise<void> {
    this.#context.client.headers = {};
    await this.#renewal;
    this.#cancelRenewal?.();
    // Closing the response unlocks too, but the next command could come first.
    if (this.#cancelRenewal) await this.#post({ unlock: true }).catch(() => undefined);
    await this.#lines?.return(undefined);
  }

  async #awaitGrant(
    { command, takeLock }: LockOptions,
    deadlineMs: number,
  ): Promise<ProjectRecord | undefined> {
    const { client, clock, env, stderr, program } = this.#context;
    const author = `${env["SUDO_USER"] ?? env["USER"] ?? env["LOGNAME"] ?? "unknown"}@${hostname()}`;
    // The end of an earlier attempt must not release this one's grant.
    this.#lockId = randomUUID();
    const body = lockRequest.write({
      name: this.#name,
      lockId: this.#lockId,
      command,
      author,
      take: takeLock === true,
    });
    this.#lines = jsonLines(client.download(`${projectPath(this.#name)}/lock`, { body }));
    for (let shown = ""; ;) {
      this.#renewedMs = clock.wallMs();
      const line = await this.#lines.next();
      if (line.done === true)
        throw new OperationalError("unavailable", "The daemon stopped before it granted the lock");
      const { isGranted, project } = lockResponse.read(line.value, "");
      if (isGranted || !project?.lock) return project;
      const lock = escapeForTerminal(stderr, project.lock);
      const words = lock.command.startsWith("stack ") ? lock.command : `compose ${lock.command}`;
      const holder = `'${program} ${words}' by ${authorOf(lock)}`;
      if (holder !== shown) stderr.write(`Waiting for ${holder} to finish with ${this.#name}\n`);
      if (holder !== shown && takeLock !== true && !(await client.isDeployer()))
        stderr.write("To end that command, repeat this one with --take-lock\n");
      shown = holder;
      if (clock.monotonicMs() >= deadlineMs)
        refuse(`project ${this.#name} is still locked: try again later. Nothing was changed`);
    }
  }

  #scheduleRenewal(): void {
    this.#cancelRenewal = this.#context.clock.after(RENEW_MS, () => {
      this.#renewal = this.#post({})
        .catch((error: unknown) => {
          if (errorCodeOf(error) === "invalidArgument") this.#onLoss.abort(error);
        })
        .then(() => this.#scheduleRenewal());
    });
  }

  async #post(update: Partial<UpdateProjectRequest>): Promise<UpdateProjectResponse> {
    const { client, clock } = this.#context;
    const startMs = clock.wallMs();
    const body = projectUpdate.write(makeUpdateProjectRequest({ ...update, lockId: this.#lockId }));
    const answer = await client.post<unknown>(`${projectPath(this.#name)}/update`, body);
    this.#renewedMs = startMs;
    return projectUpdated.read(answer ?? {}, "");
  }

  #retried<T>(request: () => Promise<T>): Promise<T> {
    const { clock, interrupt: signal } = this.#context;
    const backoff = (error: unknown, count: number): number | undefined =>
      isTransient(error) && count <= MAX_RETRIES ? RETRY_MS : undefined;
    return retry({ clock, signal, backoff }, request);
  }
}
