import { stateAccess, volumeAccess } from "../../src/features/backups/node/restic/layout.ts";
import { Backups } from "../../src/features/backups/manager/backups.ts";
import type { Repository, SaveOptions } from "../../src/features/backups/manager/seams.ts";
import { backUpVolumes } from "../../src/features/backups/node/backup-order.ts";
import { oldestFirst } from "../../src/features/backups/core/sequence.ts";
import { must } from "../../src/base/assert.ts";
import { OperationalError, type ErrorCode } from "../../src/base/errors.ts";
import type { BackupSnapshot, RepositoryAccess } from "../../src/model/generated/types.ts";
import type { MemberDeps } from "../../src/node/membership/member-deps.ts";
import type { Clock } from "../../src/system/clock.ts";
import type { SimMachine } from "./machine.ts";
import type { SimNetwork } from "./network.ts";
import { carryOutRestore, type Download } from "../../src/features/backups/node/restore-order.ts";
import type { Simulation } from "./simulation.ts";

const REQUEST_MS = 300;
const READS = ["list", "verify"];

interface SimRepository {
  readonly passwords: string[];
  snapshots: (BackupSnapshot & { readonly data: string })[];
  isDamaged?: boolean;
}

/** The backup storage that all machines of a simulation reach. Retention knows only `last`. */
export class SimRepositories {
  static readonly #bySimulation = new WeakMap<Simulation, SimRepositories>();
  readonly byUrl = new Map<string, SimRepository>();
  /** Called halfway through each request. It may throw. */
  onRequest: ((action: string, access: RepositoryAccess) => void) | undefined;
  /** Called when a machine's request to change a repository arrives. */
  readonly onWrite = new Map<SimMachine, (action: string, url: string) => void>();
  /** Requests get no answer while it is set. */
  isSilent = false;
  /** Returns how much longer an upload to the repository takes. */
  uploadMs: (url: string) => number = () => 0;
  /** Returns further tags that an upload reports. */
  tagsOf: (url: string) => readonly string[] = () => [];
  downloadMs = 0;
  stateWarning = "";
  #savedCount = 0;

  static on({ sim }: SimNetwork): SimRepositories {
    const storage = this.#bySimulation.get(sim) ?? new SimRepositories();
    this.#bySimulation.set(sim, storage);
    return storage;
  }

  connect(machine: SimMachine, clock: Clock): Pick<MemberDeps, "openBackups" | "backupOrders"> {
    const { engine } = machine;
    const open = (access: RepositoryAccess) => this.open(access, clock, machine);
    const download: Download = async ({ repository, snapshot }, staging, _onProgress, signal) => {
      await open(repository!).snapshots(signal);
      this.onRequest?.("restore", repository!);
      await clock.sleep(this.downloadMs, signal);
      const found = this.byUrl
        .get(repository!.url)
        ?.snapshots.find(({ id }) => id === snapshot?.id);
      engine.volumes.write(staging, found?.data ?? fail("notFound", "no such snapshot"));
    };
    return {
      openBackups: async () =>
        new Backups({
          stateAccess,
          volumeAccess,
          open,
          saveState: async (access, ...rest) => ({
            snapshot: await open(access).save(() => "state", ...rest),
            warning: this.stateWarning,
          }),
        }),
      backupOrders: (call) =>
        call.order.action === "restore"
          ? carryOutRestore(call, download)
          : backUpVolumes(call, (access, path, ...rest) =>
              open(access).save(
                () => must(engine.volumes.get(path), "the copy exists").data,
                ...rest,
              ),
            ),
    };
  }

  open(
    access: RepositoryAccess,
    clock: Clock,
    machine?: SimMachine,
  ): Repository & {
    save(read: () => string, options: SaveOptions, signal: AbortSignal): Promise<BackupSnapshot>;
  } {
    const { url, password } = access;
    const request = async (action: string, signal: AbortSignal): Promise<SimRepository> => {
      await clock.sleep(REQUEST_MS / 2, signal);
      this.onRequest?.(action, access);
      do await clock.sleep(REQUEST_MS / 2, signal);
      while (this.isSilent && !signal.aborted);
      signal.throwIfAborted();
      if (machine && !READS.includes(action)) this.onWrite.get(machine)?.(action, url);
      if (action === "create") {
        if (this.byUrl.has(url)) fail("failedPrecondition", `${url} exists`);
        this.byUrl.set(url, { passwords: [password], snapshots: [] });
      }
      const found = this.byUrl.get(url) ?? fail("notFound", `there are no backups at ${url}`);
      return found.passwords.includes(password)
        ? found
        : fail("permissionDenied", `the key does not open ${url}`);
    };
    return {
      snapshots: async (signal) => oldestFirst((await request("list", signal)).snapshots),
      create: async (signal) => {
        await request("create", signal);
      },
      async saveEmpty(timeMs, tags, signal) {
        const { snapshots } = await request("claim", signal);
        snapshots.push({ id: String(snapshots.length), timeMs, tags, bytes: 0, data: "" });
      },
      addPassword: async (added, signal) =>
        void (await request("key", signal)).passwords.push(added),
      async prune(keep, signal, spare) {
        const found = await request("prune", signal);
        const sparedMs = spare?.(found.snapshots) ?? [];
        const kept = found.snapshots
          .toSorted((a, b) => a.timeMs - b.timeMs)
          .slice(-Number(/last=(\d+)/.exec(keep)?.[1]));
        found.snapshots = found.snapshots.filter(
          (each) => kept.includes(each) || sparedMs.includes(each.timeMs),
        );
      },
      removeUnused: async (signal) => {
        await request("clean", signal);
      },
      async verify(_percent, signal) {
        if ((await request("verify", signal)).isDamaged)
          fail("failedPrecondition", "it is damaged");
      },
      save: async (read, { timeMs, tags }, signal) => {
        if (this.uploadMs(url) > 0) await clock.sleep(this.uploadMs(url), signal);
        const { snapshots } = await request("save", signal);
        const snapshot = { id: String(++this.#savedCount), timeMs, tags, bytes: read().length };
        snapshots.push({ ...snapshot, tags: tags.flatMap((tag) => tag.split(",")), data: read() });
        return { ...snapshot, tags: [...tags, ...this.tagsOf(url)] };
      },
    };
  }
}

function fail(code: ErrorCode, message: string): never {
  throw new OperationalError(code, message);
}
