import { OperationalError, messageOf } from "../../base/errors.ts";
import type { HostCopies } from "../../features/standby/api/copies.ts";
import type { LocalCopies } from "../../features/standby/node/btrfs/local-copies.ts";
import { NO_RELEASE, type LocalCopy, type Release } from "../../model/task/local-copy.ts";
import type { Supervisor } from "../lifecycle/supervisor.ts";
import type { DaemonDeps } from "../membership/start-member.ts";
import { IdlePools } from "./idle-pools.ts";

/** Serves `skein volume copies`, in a cluster and outside. It waits for a join or leave, which mounts or deletes pools. */
export class DaemonCopies implements HostCopies {
  latestRelease = NO_RELEASE;
  readonly #deps: DaemonDeps;
  readonly #supervisor: Supervisor;

  constructor(deps: DaemonDeps, supervisor: Supervisor) {
    this.#deps = deps;
    this.#supervisor = supervisor;
  }

  async list(signal: AbortSignal): Promise<readonly LocalCopy[]> {
    using idle = this.#idlePools();
    return await this.#withCopies(idle, signal, async (copies) => copies?.list(signal) ?? []);
  }

  async *export(poolId: string, name: string, signal: AbortSignal): AsyncGenerator<Uint8Array> {
    using idle = this.#idlePools();
    const copies = await this.#withCopies(idle, signal, async (found) => found ?? noCopies());
    yield* copies.export(poolId, name, signal);
  }

  async remove(poolId: string, signal: AbortSignal): Promise<void> {
    using idle = this.#idlePools();
    await this.#withCopies(idle, signal, (copies) => (copies ?? noCopies()).remove(poolId, signal));
    this.#supervisor.running?.pools?.copiesChanged.set();
  }

  release(signal: AbortSignal): Promise<void> {
    return this.#supervisor.transitions.run(async () => {
      if (this.#supervisor.phase.kind !== "outside")
        throw new OperationalError(
          "failedPrecondition",
          'This node is part of a swarm: turn off the standby of its services, or run "skein leave"',
        );
      await this.releaseNow(signal);
    });
  }

  /** Records a failure instead of throwing it, because the volumes must not keep a node in its swarm. */
  async releaseNow(signal: AbortSignal): Promise<void> {
    if (this.#deps.engineKind !== "docker") return;
    using idle = this.#idlePools();
    const show = (release: Release): void => void (this.latestRelease = release);
    show(NO_RELEASE);
    await idle.release("run", show, signal).then(show, (error: unknown) =>
      show({
        ...NO_RELEASE,
        problems: [`Volumes that had a standby may still need skeind: ${messageOf(error)}`],
      }),
    );
    for (const reason of this.latestRelease.problems)
      this.#deps.log.warn("volumes remain in a pool", {
        reason,
        hint: "skein volume copies release",
      });
  }

  #withCopies<T>(
    idle: IdlePools,
    signal: AbortSignal,
    work: (copies: LocalCopies | undefined) => Promise<T>,
  ): Promise<T> {
    if (this.#deps.engineKind !== "docker") return work(undefined);
    const run = async (): Promise<T> =>
      work((await (this.#supervisor.running?.pools ?? idle.pools).existing(signal))?.local);
    return this.#supervisor.running ? run() : this.#supervisor.transitions.run(run);
  }

  #idlePools(): IdlePools {
    return new IdlePools({ ...this.#deps, socketPath: this.#deps.options.dockerSocket });
  }
}

function noCopies(): never {
  throw new OperationalError("notFound", "this host has no copies");
}
