import { Mount_Type, makeVolumeFacts, type Task } from "../../src/model/generated/types.ts";
import { STAGING_PREFIX, mainStagingOf, mountsOf } from "../../src/model/task/named-volumes.ts";
import { MOVED_LINK } from "../../src/model/task/origins.ts";
import { Wake } from "../../src/system/async/wake.ts";
import type {
  EngineVolume,
  EngineVolumes,
  DirectoryTarget,
} from "../../src/worker/engine/engine.ts";
import { simCompressor } from "./compressor.ts";
import { SimCompose } from "./compose.ts";
import { Copier } from "./copier.ts";
import type { Sizes } from "./sizes.ts";
import { simReceiver, simSender } from "./move-passes.ts";
import { refuse } from "./refuse.ts";
import { SimOrigins } from "./origins.ts";
import type { SimProcess } from "./process.ts";

/** Runs a function on the engine within `maxMs`. */
export type Request = <T>(signal: AbortSignal, work: () => T, maxMs?: number) => Promise<T>;

/** An archive is the volume's text in this many chunks, so that a fault can hit in between. */
const CHUNKS = 8;
const CHUNK_MS = 300;

interface SimVolume extends EngineVolume {
  /** Stands for the files. */
  readonly data: string;
  readonly isRehearsal?: boolean;
  /** The text at the time of its latest copy from or to its origin. */
  readonly returned?: string;
}

export interface VolumesImage {
  readonly volumes: readonly SimVolume[];
  readonly paths: ReadonlyMap<string, string>;
  readonly createdCount: number;
}

/** The named volumes of one host's engine. They survive a power loss. */
export class SimVolumes {
  /** Called when an order has removed a volume from this pool. */
  onLeftPool: (poolId: string) => void = () => undefined;
  /** Called as a copy to this path grows. */
  onStaged: (path: string, bytes: number) => void = () => undefined;
  /** The free space of the disk without any volumes, paths and pools. */
  freeBytes = 2 ** 39;
  /** The speed of each copy that this host reads. */
  bytesPerSecond = 100e6;
  readonly sizes: Sizes;
  readonly compose: SimCompose;
  /** Changes the data on its way to the disk. */
  corrupt: ((data: string) => string) | undefined;
  /** The host's directories, by path. Each is one text, like a volume. */
  readonly paths = new Map<string, string>();
  readonly #byName = new Map<string, SimVolume>();
  readonly #watchers = new Set<() => void>();
  #createdCount = 0;
  readonly #running: () => readonly Task[];
  readonly #pooledBytes: () => number;

  constructor(sizes: Sizes, running: () => readonly Task[], pooledBytes: () => number) {
    this.sizes = sizes;
    this.#running = running;
    this.compose = new SimCompose(running, (name) => this.has(name));
    this.#pooledBytes = pooledBytes;
  }

  /** The free space that the data leaves. */
  get leftBytes(): number {
    let bytes =
      this.#pooledBytes() +
      this.sizes.ofFiles(
        Object.fromEntries([...this.paths].filter(([, data]) => !data.startsWith(MOVED_LINK))),
      );
    for (const { name, data, poolId } of this.#byName.values())
      if (poolId === undefined) bytes += this.sizes.of(name, data);
    return Math.max(0, this.freeBytes - bytes);
  }

  /** Returns the size that a node reports. */
  measure(name: string, data = this.#existing(name).data): number {
    return this.sizes.of(name, data) || data.length;
  }

  get names(): readonly string[] {
    return [...this.#byName.keys()];
  }

  has(name: string): boolean {
    return this.#byName.has(name);
  }

  get(name: string): SimVolume | undefined {
    const volume = this.#listed(name);
    return volume?.directory?.exists === false ? undefined : volume;
  }

  #listed(name: string): SimVolume | undefined {
    const volume = this.#byName.get(name);
    if (!volume?.directory) return volume;
    const { path } = volume.directory;
    const data = this.paths.get(path);
    return { ...volume, data: data ?? "", directory: { path, exists: data !== undefined } };
  }

  /** Without `data`, deletes the directory. */
  setPath(path: string, data?: string): void {
    if (data === undefined) this.paths.delete(path);
    else this.paths.set(path, data);
    this.#notify();
  }

  #link(name: string, path: string): void {
    if (this.#byName.get(name)?.directory?.path === path) return;
    this.sizes.link(name, path);
    this.remove(name);
    this.create(name);
    this.#byName.set(name, { ...this.#existing(name), directory: { path, exists: true } });
  }

  #checkFree({ path, replace }: DirectoryTarget): void {
    // A broken link counts as a missing path.
    const data = this.paths.get(path) ?? "";
    if (data !== "" && !data.startsWith(MOVED_LINK) && !replace) refuse(`${path} exists there`);
  }

  create(name: string, isPlain = true, data = ""): void {
    if (this.has(name)) return;
    const identity = `disk/${++this.#createdCount}`;
    this.#byName.set(name, { name, isPlain, isSuperseded: false, data, identity });
    this.#notify();
  }

  /** As in Docker, creating a container creates its missing volumes. */
  createFor({ spec }: Task): void {
    for (const { type, source, volumeOptions, bindOptions } of mountsOf(spec)) {
      if (bindOptions?.createmountpoint && !this.paths.has(source)) this.setPath(source, "");
      if (type === Mount_Type.VOLUME && source !== "")
        this.create(source, volumeOptions?.driverConfig === undefined);
    }
  }

  write(name: string, data: string): void {
    this.#byName.set(name, { ...this.#existing(name), data });
  }

  remove(name: string): void {
    if (this.#byName.delete(name)) this.#notify();
  }

  change(name: string, fields: Partial<SimVolume>): void {
    this.#byName.set(name, { ...this.#existing(name), ...fields });
    this.#notify();
  }

  clear(): void {
    this.#byName.clear();
    this.paths.clear();
    this.#notify();
  }

  takeImage(): VolumesImage {
    const volumes = [...this.#byName.values()];
    return { volumes, paths: new Map(this.paths), createdCount: this.#createdCount };
  }

  /** The volumes keep their identities, as on a block-level copy. */
  loadImage({ volumes, paths, createdCount }: VolumesImage): void {
    for (const volume of volumes) this.#byName.set(volume.name, volume);
    for (const [path, data] of paths) this.paths.set(path, data);
    this.#createdCount = Math.max(this.#createdCount, createdCount);
  }

  /** Creates the client of one agent process. */
  connect(process: SimProcess, request: Request): EngineVolumes {
    const dataOf = (name: string): string => this.#existing(name).data;
    const copier = new Copier(this, process.clock, request);
    const read = this.#read.bind(this, request, copier);
    const volumes: EngineVolumes = {
      compressor: simCompressor,
      compose: this.compose.connect(request),
      origins: new SimOrigins(this, request, copier),
      send: async (name, signal) =>
        simSender(
          volumes,
          name,
          () => dataOf(name),
          (base) => read(name, base, signal),
          signal,
        ),
      receive: async (staging, signal, target) =>
        simReceiver(volumes, staging, dataOf, signal, (seconds) =>
          this.onStaged(target?.path ?? "", seconds * this.bytesPerSecond),
        ),
      inspect: (name, signal) => request(signal, () => this.get(name)),
      watch: (signal) => this.#watch(process, request, signal),
      measure: (name, signal) =>
        request(signal, () => makeVolumeFacts({ name, bytes: this.measure(name) })),
      async *sizes(names, signal) {
        for (const name of names) yield await volumes.measure(name, signal);
      },
      freeBytes: (signal, directory) =>
        request(signal, () => {
          if (directory) this.#checkFree(directory);
          return this.leftBytes;
        }),
      link: (name, path, signal) => request(signal, () => this.#link(name, path)),
      publishDirectory: (staging, name, directory, signal) =>
        request(signal, () => {
          this.#checkFree(directory);
          this.remove(name);
          this.#link(name, directory.path);
          this.setPath(directory.path, dataOf(staging));
          return "";
        }),
      checkUnused: (name, signal) => request(signal, () => this.checkUnused(name)),
      read: (name, _isLive, signal) => read(name, "", signal),
      fingerprint: (name, signal) => request(signal, () => `=${dataOf(name)}`, CHUNK_MS),
      stage: (staging, archive, signal) => this.#stage(request, staging, archive, signal),
      copyForBackup: (staging, sources, signal, custom) =>
        custom?.capture(signal).then(() => ({ paths: [], pausedMs: 0 })) ??
        request(
          signal,
          () => {
            for (const [at, { name }] of sources.entries())
              this.create(`${staging}-${at}`, true, dataOf(name));
            return { paths: sources.map((_, at) => `${staging}-${at}`), pausedMs: 0 };
          },
          CHUNK_MS,
        ),
      stageFiles: (staging, source, signal) =>
        request(signal, () => this.create(staging)).then(() => source.write(staging)),
      replace: (staging, name, kept, signal) =>
        request(
          signal,
          () => {
            this.rename(name, kept);
            this.#publish(staging, name);
          },
          CHUNK_MS,
        ),
      publish: (staging, name, _labels, signal) =>
        request(signal, () => this.#publish(staging, name), CHUNK_MS),
      update: (staging, name, signal) =>
        request(signal, () => this.write(name, dataOf(staging)), CHUNK_MS),
      discardStaging: (inUse, signal) =>
        request(signal, () => {
          for (const name of this.names)
            if (isStaging(name) && !inUse.has(mainStagingOf(name))) this.remove(name);
        }),
      mark: (name, isSuperseded, signal) => request(signal, () => this.mark(name, isSuperseded)),
      markRehearsal: (name, signal) =>
        request(signal, () => this.change(name, { isSuperseded: false, isRehearsal: true })),
      guard: (names, signal) =>
        request(signal, () => {
          for (const name of this.names) this.change(name, { isGuarded: names.includes(name) });
        }),
      remove: (name, signal) =>
        request(signal, () => {
          this.checkUnused(name);
          const poolId = this.get(name)?.poolId;
          this.remove(name);
          if (poolId !== undefined) this.onLeftPool(poolId);
        }),
    };
    return volumes;
  }

  /** Streams the whole text, in the time that its difference from `base` takes. */
  async *#read(
    request: Request,
    copier: Copier,
    name: string,
    base: string,
    signal: AbortSignal,
  ): AsyncGenerator<Uint8Array> {
    yield* copier.stream(this.sizes.of(name, this.get(name)?.data ?? "", base), signal);
    for (let at = 0; at < CHUNKS; at++) {
      const { data } = await request(signal, () => this.#existing(name), CHUNK_MS);
      const size = Math.ceil(data.length / CHUNKS);
      yield Buffer.from(data.slice(at * size, (at + 1) * size));
    }
  }

  async *#watch(
    process: SimProcess,
    request: Request,
    signal: AbortSignal,
  ): AsyncGenerator<readonly EngineVolume[]> {
    const wake = new Wake();
    const notify = (): void => process.post(() => wake.set());
    this.#watchers.add(notify);
    try {
      while (!signal.aborted) {
        yield await request(signal, () =>
          this.names.flatMap((name) => (isStaging(name) ? [] : (this.#listed(name) ?? []))),
        );
        await wake.wait(signal);
      }
    } finally {
      this.#watchers.delete(notify);
    }
  }

  async #stage(
    request: Request,
    staging: string,
    archive: AsyncIterable<Uint8Array>,
    signal: AbortSignal,
  ): Promise<void> {
    await request(signal, () => this.create(staging));
    for await (const chunk of archive) {
      // Zeros end an archive.
      const text = Buffer.from(chunk).toString().replaceAll("\0", "");
      await request(signal, () =>
        this.write(staging, this.#existing(staging).data + (this.corrupt?.(text) ?? text)),
      );
    }
  }

  #publish(staging: string, name: string): void {
    if (this.has(name)) refuse(`a volume ${name} was created there just now`);
    this.create(name, true, this.#existing(staging).data);
    this.remove(staging);
  }

  /** The files stay in their pool, if they are in one. */
  rename(name: string, to: string): void {
    const { poolId } = this.#existing(name);
    this.#publish(name, to);
    this.change(to, { poolId });
  }

  mark(name: string, isSuperseded: boolean): void {
    const volume = this.#byName.get(name);
    if (volume) this.#byName.set(name, { ...volume, isSuperseded, isRehearsal: false });
    this.#notify();
  }

  checkUnused(name: string): void {
    if (this.isUsed(name)) refuse(`a container uses volume ${name}`);
  }

  isUsed(name: string): boolean {
    const mounts = this.#running().flatMap(({ spec }) => mountsOf(spec));
    const used = this.get(name)?.directory?.path ?? name;
    const others = this.compose.running.flatMap((each) => Object.values(each.mounts));
    return mounts.some(({ source }) => source === used) || others.includes(used);
  }

  #existing(name: string): SimVolume {
    return this.get(name) ?? refuse(`it has no local volume ${name}`);
  }

  #notify(): void {
    for (const notify of this.#watchers) notify();
  }
}

function isStaging(name: string): boolean {
  return name.startsWith(STAGING_PREFIX);
}
