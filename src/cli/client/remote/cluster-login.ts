import type { Agent } from "node:http";
import { OperationalError } from "../../../base/errors.ts";
import { deepEqual } from "../../../base/object/deep-equal.ts";
import { unlessAborted, withDeadline } from "../../../system/async/deadline.ts";
import type { CliEnvironment } from "../../cli-environment.ts";
import { chooseManager } from "./choose-manager.ts";
import { moveDocker } from "./context-files.ts";
import {
  hasFailedRecently,
  headStartMs,
  loginOrder,
  othersOf,
  refusalOf,
  sshOptionsFor,
} from "./failover-rules.ts";
import {
  withView,
  writeKnownManagers,
  type KnownManagers,
  type ManagerView,
} from "./known-managers.ts";
import { ManagerAttempt } from "./manager-attempt.ts";
import { RETRY_MS, loginAgent } from "./ssh-login.ts";

/** How often a command that keeps running reads the managers again. */
const REFRESH_INTERVAL_MS = 30_000;
const REFRESH_TIMEOUT_MS = 2_000;

export interface ClusterContext {
  readonly name: string;
  readonly host: string;
  readonly dockerHost: string;
  /** The file of `dockerHost`. */
  readonly metaPath: string;
  /** The file of `known`. */
  readonly path: string;
  readonly known: KnownManagers | undefined;
  /** If false, nothing is asked or printed. */
  readonly mayPrompt: boolean;
}

/**
 * The SSH connection of one command to any manager of its context. It only supplies connections: a
 * request that was sent on a lost one fails, and is not sent again from here.
 */
export class ClusterLogin {
  /** The host in use, or the context's before the first login. */
  host: string;
  readonly #context: ClusterContext;
  readonly #cli: CliEnvironment;
  readonly #closed = new AbortController();
  #known: KnownManagers | undefined;
  #attempts: ManagerAttempt[] = [];
  #choice: Promise<ManagerAttempt> | undefined;
  #current: ManagerAttempt | undefined;
  #lostHost: string | undefined;
  #retryAtMs = Infinity;
  #cancelRefresh: (() => void) | undefined;

  constructor(context: ClusterContext, cli: CliEnvironment) {
    this.host = context.host;
    this.#context = context;
    this.#cli = cli;
    this.#known = context.known;
  }

  get name(): string {
    return this.#context.name;
  }

  get usesSubstitute(): boolean {
    return this.host !== this.#context.host;
  }

  /** The context's host. Its node is known only while it is a manager. */
  get own(): { readonly host: string; readonly nodeId: string | undefined } {
    const { host } = this.#context;
    return { host, nodeId: this.#known?.Managers.find(({ Host }) => Host === host)?.ID };
  }

  get known(): KnownManagers | undefined {
    return this.#known;
  }

  /** Replaces the known managers with the view of the one at `source`. `docker` leaves a host that is lost. */
  async adopt(source: string, view: ManagerView, lostIds: readonly string[]): Promise<void> {
    const { dockerHost } = this.#context;
    const isLost = this.#known?.Managers.some(
      ({ ID, Host }) => Host === dockerHost && lostIds.includes(ID),
    );
    await this.#remember(source, view, undefined);
    const host = this.#known?.Managers.find(({ ID }) => ID === view.nodeId)?.Host;
    if (isLost && host && (await moveDocker(this.#context.metaPath, dockerHost, host)))
      this.#cli.stderr.write(`Using ${host}, also for docker\n`);
  }

  /** Destroying an agent ends the login. */
  agent(keepAlive: boolean): Agent {
    return loginAgent(keepAlive, {
      connect: async (agent) => (await this.#chosen()).login.connect(agent),
      close: () => this.#close(),
    });
  }

  /** Finds a manager, if there are several. For a command whose own time limit would cut that short. */
  async search(): Promise<void> {
    if (othersOf(this.#known).length === 0) return;
    // The next request reports a failure.
    await unlessAborted(this.#chosen(), this.#cli.interrupt).catch(() => undefined);
  }

  /** Reads the managers again. If that fails, the next command does it. */
  async refresh(which: "managers" | "all"): Promise<void> {
    const current = this.#current;
    if (!current) return;
    const view = await withDeadline(
      this.#cli.clock,
      REFRESH_TIMEOUT_MS,
      this.#closed.signal,
      (signal) => unlessAborted(current.readView(which), signal),
    ).catch(() => undefined);
    if (view) await this.#remember(current.host, view, this.#known?.Substitute);
  }

  #chosen(): Promise<ManagerAttempt> {
    if (this.#cli.clock.monotonicMs() >= this.#retryAtMs) this.#choice = undefined;
    return (this.#choice ??= this.#choose());
  }

  async #choose(): Promise<ManagerAttempt> {
    const { clock } = this.#cli;
    const known = this.#known;
    this.#retryAtMs = Infinity;
    this.#attempts = [];
    const chosen = await chooseManager({
      clock,
      signal: this.#closed.signal,
      hosts: loginOrder(known, this.#context.host, this.#lostHost),
      headStartMs: headStartMs(known, clock.wallMs()),
      start: (host, onChange) => this.#start(host, onChange),
    });
    const failure = chosen ? "" : this.#failureText();
    const announced = chosen && this.#announce(chosen);
    for (const each of this.#attempts) if (each !== chosen) each.close();
    if (!chosen) {
      this.#retryAtMs = clock.monotonicMs() + RETRY_MS;
      throw new OperationalError("unavailable", failure, { reason: "unreachable" });
    }
    this.#current = chosen;
    this.host = chosen.host;
    this.#scheduleRefresh();
    if (chosen.view) await this.#remember(chosen.host, chosen.view, this.#substitute());
    await announced;
    return chosen;
  }

  #start(host: string, onChange: () => void): ManagerAttempt {
    const { host: ownHost, mayPrompt } = this.#context;
    const isOwn = host === ownHost;
    const attempt: ManagerAttempt = new ManagerAttempt(host, {
      cli: this.#cli,
      sshOptions: sshOptionsFor(this.#known, { isOwn, mayPrompt }),
      refusalOf: (identity) => refusalOf(this.#known, isOwn, identity),
      onChange,
      onLoss: () => this.#onLoss(attempt),
    });
    this.#attempts.push(attempt);
    return attempt;
  }

  #onLoss(attempt: ManagerAttempt): void {
    if (attempt !== this.#current) return;
    this.#lostHost = attempt.host;
    this.#current = this.#choice = undefined;
    attempt.close();
  }

  #scheduleRefresh(): void {
    this.#cancelRefresh?.();
    if (this.#closed.signal.aborted) return;
    this.#cancelRefresh = this.#cli.clock.after(REFRESH_INTERVAL_MS, () => {
      void this.#followChanges().then(() => this.#scheduleRefresh());
    });
  }

  /** Leaves a host that was demoted meanwhile. */
  async #followChanges(): Promise<void> {
    await this.refresh("managers");
    const current = this.#current;
    if (current && othersOf(this.#known).length > 0 && (await current.isWorker()))
      this.#onLoss(current);
  }

  #substitute(): KnownManagers["Substitute"] {
    if (!this.usesSubstitute) return undefined;
    const nowMs = this.#cli.clock.wallMs();
    const former = hasFailedRecently(this.#known, nowMs) ? this.#known?.Substitute : undefined;
    // A loss during a command is often a planned restart.
    if (this.#lostHost !== undefined) return former;
    return { Host: this.host, SinceMs: former?.SinceMs ?? nowMs };
  }

  async #remember(
    source: string,
    view: ManagerView,
    Substitute: KnownManagers["Substitute"],
  ): Promise<void> {
    const { host, path } = this.#context;
    const known = {
      ...withView(this.#known, host, source, view),
      ...(Substitute && { Substitute }),
    };
    if (deepEqual(known, this.#known)) return;
    this.#known = known;
    await writeKnownManagers(path, known);
  }

  /** Also points `docker`, which knows only one host, at a manager that answers. */
  async #announce({ host, view }: ManagerAttempt): Promise<void> {
    const { name, host: ownHost, dockerHost, mayPrompt } = this.#context;
    const { stderr } = this.#cli;
    if (!mayPrompt) return;
    if (this.#lostHost !== undefined) {
      if (host !== this.host) stderr.write(`Lost ${this.#lostHost}. Continuing with ${host}\n`);
      return;
    }
    if (host === dockerHost) return;
    const own = this.#attempts.find((each) => each.host === ownHost);
    if (host !== ownHost)
      stderr.write(`${own ? problemOf(own) : `${ownHost} is no longer a manager`}\n`);
    // While the context's host answers, `docker swarm leave` must reach no other.
    const isSilent = own !== undefined && !own.identity && !own.isRefused;
    const mayMove =
      host === ownHost || (view !== undefined && (isSilent || dockerHost !== ownHost));
    stderr.write(
      mayMove && (await moveDocker(this.#context.metaPath, dockerHost, host))
        ? `Using ${host}${host === ownHost ? " again" : ""}, also for docker\n`
        : `Using ${host}. To move docker there too: docker context update ${name} --docker host=${host}\n`,
    );
  }

  #failureText(): string {
    const { name, host } = this.#context;
    const lines = this.#attempts.map(problemOf);
    const other = this.#attempts.find((each) => each.host !== host)?.host;
    if (other !== undefined)
      lines.push(
        `No manager of the context "${name}" can be used. To accept a host key or enter a password, name one: skein -H ${other} node ls`,
      );
    if (other !== undefined || this.#attempts.some(({ isRefused }) => isRefused))
      lines.push(
        `If the cluster has moved or was replaced: skein node add --new ${name} USER@HOST`,
      );
    return lines.join("\n");
  }

  #close(): void {
    this.#closed.abort();
    this.#cancelRefresh?.();
    for (const each of this.#attempts) each.close();
  }
}

function problemOf({ host, failure, identity }: ManagerAttempt): string {
  if (!identity) return failure ?? `${host} does not answer`;
  return `${host} ${identity.state === "locked" ? "is locked" : "reaches no leader"}`;
}
