import { once } from "node:events";
import { mkdir, readFile, rm, writeFile } from "node:fs/promises";
import { connect, createServer } from "node:net";
import { hostname } from "node:os";
import { dirname, join, resolve } from "node:path";
import { errnoOf, messageOf } from "../../base/errors.ts";
import { untilAborted } from "../../system/async/deadline.ts";
import { Semaphore } from "../../system/async/semaphore.ts";
import type { Context } from "../../system/context.ts";
import { RepeatedWarning } from "../../system/repeated-warning.ts";
import type { DaemonOptions } from "../config/daemon-options.ts";
import { findOwners, shortId, type Owner } from "./host-owners.ts";

export interface FormerIdentitiesDeps extends Pick<Context, "clock" | "log"> {
  readonly options: DaemonOptions;
  readonly networkLack?: string | undefined;
  readonly nodeId: string;
  readonly clear: (nodeId: string, signal: AbortSignal) => Promise<void>;
}

const RETRY_MS = 5_000;

/**
 * Removes what this host's earlier node ids left behind, as after the loss of the state directory.
 * Several daemons may share an engine. So an id is cleared only if no daemon runs under it, and its
 * running containers are stopped only if it had this daemon's state directory.
 */
export class FormerIdentities {
  readonly #deps: FormerIdentitiesDeps;
  readonly #turn = new Semaphore(1);
  readonly #warning: RepeatedWarning;
  /** Ids that were cleared, or whose daemon was seen running. */
  readonly #settled = new Set<string>();
  /** Infinite once nothing is left. */
  #dueAtMs = 0;

  constructor(deps: FormerIdentitiesDeps) {
    this.#deps = deps;
    this.#settled.add(shortId(deps.nodeId));
    this.#warning = new RepeatedWarning(deps.log, "cannot clear a former node ID of this host");
  }

  /** Also shows other daemons that this id is in use, until `signal` aborts. */
  async run(signal: AbortSignal): Promise<void> {
    const { nodeId, clock, log } = this.#deps;
    const onError = (error: unknown): void =>
      log.debug("cannot claim the node ID", { reason: messageOf(error) });
    const server = createServer((socket) => socket.destroy()).on("error", onError);
    server.listen(presencePath(nodeId));
    try {
      await this.#claim().catch(onError);
      while (!signal.aborted && this.#dueAtMs < Infinity) {
        await this.clearIfDue(signal);
        await clock.sleep(RETRY_MS, signal);
      }
      await untilAborted(signal);
    } finally {
      server.close();
    }
  }

  /** Never throws. Call it before networks are created: the former ones have the same interfaces. */
  async clearIfDue(signal: AbortSignal): Promise<void> {
    const { clock } = this.#deps;
    if (this.#dueAtMs === Infinity) return;
    const attempt = async (): Promise<void> => {
      if (clock.monotonicMs() < this.#dueAtMs) return;
      const owners = await findOwners(this.#deps, signal).catch(() => undefined); // The engine may start later.
      if (!owners) return;
      this.#dueAtMs = clock.monotonicMs() + RETRY_MS;
      const unsettled = (): readonly Owner[] =>
        owners.filter(({ id }) => !this.#settled.has(shortId(id)));
      for (const owner of unsettled()) await this.#settle(owner, signal);
      if (unsettled().length === 0) this.#dueAtMs = Infinity;
    };
    await this.#turn.run(signal, attempt).catch((error: unknown) => {
      if (!signal.aborted) this.#warning.failed(messageOf(error));
    });
  }

  async #settle({ id, hasRunningTasks }: Owner, signal: AbortSignal): Promise<void> {
    const { options, clear, log } = this.#deps;
    if (!(await isPresent(id))) {
      const claimed = await readFile(claimPath(options, id), "utf8").catch(() => undefined);
      if (hasRunningTasks && claimed !== claimOf(options)) return;
      log.info("removing the containers, networks and rules of a former node ID", { nodeId: id });
      await clear(id, signal);
    }
    this.#settled.add(shortId(id));
  }

  async #claim(): Promise<void> {
    const { options, nodeId } = this.#deps;
    const path = claimPath(options, nodeId);
    await mkdir(dirname(path), { recursive: true, mode: 0o711 });
    await releaseClaim(options, nodeId);
    await writeFile(path, claimOf(options), { mode: 0o600, flag: "wx" });
  }
}

export function releaseClaim(options: DaemonOptions, nodeId: string): Promise<void> {
  return rm(claimPath(options, nodeId), { force: true }).catch(() => undefined);
}

/** The file outlasts the state directory. A reboot erases it, but also ends the containers. */
function claimPath(options: DaemonOptions, nodeId: string): string {
  return join(options.preferredMemoryDirectory ?? options.memoryDirectory, `${nodeId}.claim`);
}

/** Daemons in separate containers can have the same path. */
function claimOf({ stateDirectory }: DaemonOptions): string {
  return `${hostname()}:${resolve(stateDirectory)}`;
}

/** An abstract socket, which ends with its process. Node.js versions pad a shorter name differently. */
function presencePath(nodeId: string): string {
  return `\0skein/${shortId(nodeId)}`.padEnd(108, "-");
}

async function isPresent(nodeId: string): Promise<boolean> {
  const socket = connect(presencePath(nodeId));
  return once(socket, "connect")
    .then(
      () => true,
      (error: unknown) => errnoOf(error) !== "ECONNREFUSED",
    )
    .finally(() => socket.destroy());
}
