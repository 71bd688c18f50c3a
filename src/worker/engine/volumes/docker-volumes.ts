import { mkdir, realpath, rename } from "node:fs/promises";
import { join } from "node:path";
import { ignoreNotFound } from "../../../base/errors.ts";
import { makeVolumeFacts, type VolumeFacts } from "../../../model/generated/types.ts";
import type { Labels } from "../../../model/labels/schema/label.ts";
import { LABELS } from "../../../model/labels/table.ts";
import type { DockerHttp } from "../docker/docker-http.ts";
import type {
  EngineVolume,
  EngineVolumes,
  DirectoryTarget,
  FileSource,
  MoveReceiver,
  MoveSender,
  BackupCopies,
} from "../engine.ts";
import type { JsonView } from "../json-view.ts";
import { DockerOrigins } from "../origins/docker-origins.ts";
import { checkTar, copyTree, pack, unpack } from "./archives.ts";
import { diskUsage, freeBytes, syncFileSystem } from "./disk.ts";
import { sizesOf } from "./sizes.ts";
import { updateFiles } from "./update-files.ts";
import { fingerprintOf } from "./fingerprint.ts";
import {
  unpackedPath,
  createStaging,
  putInPlace,
  refusal,
  removeStaging,
  roomAt,
  stagingPath,
} from "./directories.ts";
import {
  describe,
  directoryOf,
  isPlain,
  isStaging,
  labelsOf,
  linkOf,
  nameOf,
  poolOf,
  stagingOf,
  visible,
  volumePath,
} from "./volume-fields.ts";
import type { VolumePools } from "./volume-pools.ts";
import { VolumeWatch } from "./volume-watch.ts";
import { PruneGuard } from "./prune-guard.ts";
import { realCompressor } from "../../../system/real/compressor.ts";
import type { Clock } from "../../../system/clock.ts";
import type { MeasuredDisk } from "../disks/measure.ts";
import { mainStagingOf } from "../../../model/task/named-volumes.ts";
import { SerialQueue } from "../../../system/async/serial-queue.ts";
import { moveReceiver, moveSender, type KnownChecksums } from "../volume-copies/move-passes.ts";
import { resumeRecorded } from "../volume-copies/pause.ts";
import { fillStaging, swapFiles } from "./restored-files.ts";
import { writeMark } from "./marks.ts";
import { VolumeMounts, checkNone, containerName } from "./volume-mounts.ts";
import type { SavedLogs } from "../saved-logs.ts";
import { hasSubvolumes } from "./omissions.ts";
import { deleteVolume } from "./mount-counts.ts";
import { ComposeContainers } from "./compose-containers.ts";

/** The engine creates, lists and removes volumes. Their files are read and written directly. */
export class DockerVolumes implements EngineVolumes {
  readonly compressor = realCompressor;
  readonly origins: DockerOrigins;
  readonly compose: ComposeContainers;
  readonly #http: DockerHttp;
  readonly #owner: string;
  readonly #guard: PruneGuard;
  readonly #watch: VolumeWatch;
  readonly mounts: VolumeMounts;
  readonly #clock: Clock;
  readonly #pauses = new SerialQueue();
  readonly #pools: VolumePools | undefined;

  constructor(
    http: DockerHttp,
    owner: string,
    clock: Clock,
    pools?: VolumePools,
    logs?: SavedLogs,
  ) {
    this.#pools = pools;
    this.#http = http;
    this.#owner = owner;
    this.#clock = clock;
    this.mounts = new VolumeMounts(http, logs);
    this.compose = new ComposeContainers(http, clock, (signal) => this.root(signal));
    this.origins = new DockerOrigins(this, this.mounts, clock, this.compose.files);
    this.#guard = new PruneGuard(http, owner);
    this.#watch = new VolumeWatch({ http, guard: this.#guard, clock, owner });
  }

  async inspect(name: string, signal: AbortSignal): Promise<EngineVolume | undefined> {
    const volume = await this.#find(name, signal);
    const found = volume && (await describe(volume, this.#owner));
    return found?.directory?.exists === false ? undefined : found;
  }

  get disks(): readonly MeasuredDisk[] {
    return this.#watch.disks;
  }

  watch(signal: AbortSignal): AsyncIterable<readonly EngineVolume[]> {
    return this.#watch.lists(signal);
  }

  async measure(name: string, signal: AbortSignal): Promise<VolumeFacts> {
    const volume = await this.#get(name, signal);
    const containers = await this.#users(name, signal);
    return makeVolumeFacts({
      name,
      bytes: await diskUsage(await directoryOf(volume), signal),
      labels: labelsOf(volume),
      hasSubvolumes: await hasSubvolumes(volume, signal),
      otherContainers: containers
        .filter((each) => each.at("Labels", LABELS.owner.key).text() !== this.#owner)
        .map(containerName),
    });
  }

  sizes(names: readonly string[], signal: AbortSignal): ReturnType<EngineVolumes["sizes"]> {
    const wanted = new Set(names);
    const volumes = this.#watch.latest.filter((each) => wanted.has(nameOf(each)));
    return sizesOf(volumes, signal);
  }

  async freeBytes(signal: AbortSignal, directory?: DirectoryTarget): Promise<number> {
    await checkTar(signal);
    const volumes = await this.root(signal);
    if (directory?.replace === true)
      checkNone(await this.mounts.binding(directory.path, signal), directory.path);
    return directory ? roomAt(directory) : freeBytes(volumes);
  }

  async checkUnused(name: string, signal: AbortSignal): Promise<void> {
    checkNone(await this.#users(name, signal), `volume ${name}`);
  }

  async *read(name: string, isLive: boolean, signal: AbortSignal): AsyncGenerator<Uint8Array> {
    await checkTar(signal);
    yield* pack(await directoryOf(await this.#get(name, signal)), isLive, signal);
  }

  async fingerprint(name: string, signal: AbortSignal, known?: KnownChecksums): Promise<string> {
    const volume = await this.#get(name, signal);
    const path = await directoryOf(volume);
    const root = isStaging(name) && linkOf(volume) ? await unpackedPath(path) : path;
    return fingerprintOf(root, signal, known);
  }

  async stage(
    staging: string,
    archive: AsyncIterable<Uint8Array>,
    signal: AbortSignal,
    target?: DirectoryTarget,
  ): Promise<void> {
    const directory = await directoryOf(
      await this.#createScratch(staging, target?.path, signal, 0o777),
    );
    await unpack(directory, archive, signal);
    await syncFileSystem(directory, signal);
  }

  async send(name: string, signal: AbortSignal): Promise<MoveSender> {
    await checkTar(signal);
    const root = await this.realPath(name, signal);
    const fingerprint = (known: KnownChecksums) => this.fingerprint(name, signal, known);
    return moveSender({ root, fingerprint, signal }, this.#clock);
  }

  async receive(name: string, signal: AbortSignal, to?: DirectoryTarget): Promise<MoveReceiver> {
    const root = await directoryOf(await this.#createScratch(name, to?.path, signal));
    const scratch = await directoryOf(await this.#createScratch(`${name}-0`, to?.path, signal));
    const fingerprint = (known: KnownChecksums) => this.fingerprint(name, signal, known);
    return moveReceiver({ root, fingerprint, signal }, scratch);
  }

  async copyForBackup(
    ...[staging, sources, signal, custom]: Parameters<EngineVolumes["copyForBackup"]>
  ): Promise<BackupCopies> {
    const { scratchNeighbour, makeBackupCopies } =
      await import("../volume-copies/backup-copies.ts");
    const deps = {
      http: this.#http,
      clock: this.#clock,
      pauses: this.#pauses,
      pathOf: (name: string) => this.realPath(name, signal),
      writersOf: (name: string) => this.#writers(name, signal),
      snapshotOf: async (index: number, name: string) => {
        if (custom) return custom;
        const poolId = await this.#poolOf(name, signal);
        return poolId
          ? this.#pools?.snapshotOf(poolId, name, `${staging}-${index}`, signal)
          : undefined;
      },
      createScratch: async (index: number, path: string) => {
        const name = `${staging}-${index}`;
        const beside = await scratchNeighbour(path, await this.root(signal), name);
        return this.#createScratch(name, beside, signal);
      },
    };
    return makeBackupCopies(deps, sources, signal);
  }

  async stageFiles(
    staging: string,
    source: FileSource,
    signal: AbortSignal,
    target?: DirectoryTarget,
  ): Promise<void> {
    const volume = await this.#createScratch(staging, target?.path, signal);
    await fillStaging(await directoryOf(volume), source, target, this.#clock, signal);
  }

  async replace(staging: string, name: string, kept: string, signal: AbortSignal): Promise<void> {
    const staged = await this.#get(staging, signal);
    const current = await this.#get(name, signal);
    if (this.#pools && poolOf(current) !== "") {
      await this.#pools.setAside(name, kept, signal);
      return this.publish(staging, name, labelsOf(current), signal);
    }
    await swapFiles(staged, current, await this.#create(kept, {}, signal), signal);
    this.#watch.changed();
  }

  /** The commit point is the removal of the staging volume: until then, `watch` omits the new one. */
  async publish(staging: string, name: string, labels: Labels, signal: AbortSignal): Promise<void> {
    const from = await directoryOf(await this.#get(staging, signal));
    const volume = await this.#create(name, { ...labels, [LABELS.staging.key]: staging }, signal);
    // The engine returns an existing volume instead of an error.
    if (stagingOf(volume) !== staging) throw refusal(`a volume ${name} was created there just now`);
    const to = await directoryOf(volume);
    await rename(from, to);
    await mkdir(from);
    await syncFileSystem(from, signal);
    await this.#delete(staging, signal);
    // The engine does not sync a removal. If a power cut undid it, `discardStaging` would delete the data.
    await syncFileSystem(to, signal);
  }

  async publishDirectory(
    staging: string,
    name: string,
    target: DirectoryTarget,
    signal: AbortSignal,
  ): Promise<string> {
    checkNone(await this.mounts.binding(target.path, signal), target.path);
    const register = async (): Promise<void> => {
      await this.link(name, target.path, signal);
      await this.mark(name, false, signal);
    };
    const staged = linkOf(await this.#get(staging, signal));
    return putInPlace(staged, target, register, signal).finally(() => this.#watch.changed());
  }

  /** The record is a volume that binds the path. No engine prunes such a volume, or deletes its files. */
  async link(name: string, path: string, signal: AbortSignal): Promise<void> {
    const former = linkOf(await this.#create(name, {}, signal, path));
    if (former === path) return;
    if (former === "") throw refusal(`it has a volume ${name} that is not ${path}: remove it`);
    await this.#delete(name, signal);
    await this.#create(name, {}, signal, path);
  }

  async update(staging: string, name: string, signal: AbortSignal): Promise<void> {
    const volume = await this.#get(name, signal);
    const to = await directoryOf(volume);
    const staged = await directoryOf(await this.#get(staging, signal));
    if (poolOf(volume) === "") return updateFiles(staged, to, signal);
    // A rename cannot cross into the pool.
    const near = await directoryOf(await this.#createScratch(`${staging}-0`, to, signal));
    await copyTree(staged, near, "live", signal);
    await updateFiles(near, to, signal);
  }

  async discardStaging(inUse: ReadonlySet<string>, signal: AbortSignal): Promise<void> {
    await this.#pools?.recover(signal);
    for (const staging of (await this.#list(signal)).map(nameOf).filter(isStaging)) {
      if (inUse.has(mainStagingOf(staging))) continue;
      // List again: its order may have published it since the first list.
      const volumes = await this.#list(signal);
      const volume = volumes.find((each) => nameOf(each) === staging);
      if (!volume) continue;
      await resumeRecorded(this.#http, volume);
      await removeStaging(linkOf(volume), signal);
      const incomplete = volumes.find((each) => stagingOf(each) === staging);
      if (incomplete) await this.#delete(nameOf(incomplete), signal);
      await this.#delete(staging, signal);
    }
  }

  mark(name: string, isSuperseded: boolean, signal: AbortSignal): Promise<void> {
    return this.#writeMark(name, isSuperseded ? "" : undefined, signal);
  }

  markRehearsal(name: string, signal: AbortSignal): Promise<void> {
    return this.#writeMark(name, this.#owner, signal);
  }

  async #writeMark(name: string, exemptId: string | undefined, signal: AbortSignal): Promise<void> {
    const volume = await this.#find(name, signal);
    if (!volume || !isPlain(volume)) return;
    await writeMark(await visible(volume.at("Mountpoint").text()), exemptId);
    this.#watch.changed();
    if (poolOf(volume) !== "")
      await this.#pools?.mark(poolOf(volume), name, exemptId === "", signal);
  }

  async guard(names: readonly string[], signal: AbortSignal): Promise<void> {
    await this.#guard.protect(async () => {
      const volumes = names.length === 0 ? [] : await this.#list(signal);
      return volumes.map(nameOf).filter((name) => names.includes(name));
    }, signal);
    this.#watch.changed();
  }

  async remove(name: string, signal: AbortSignal): Promise<void> {
    const poolId = await this.#poolOf(name, signal);
    await this.removeFromEngine(name, signal);
    if (poolId !== "") await this.#pools?.deleteFiles(poolId, name, signal);
  }

  /** Like `remove`, but the files of a volume in a pool stay. */
  async removeFromEngine(name: string, signal: AbortSignal): Promise<void> {
    await this.mounts.removeUsers(name, signal);
    await this.#guard.without(name, () => this.#delete(name, signal), signal);
  }

  /** Returns the engine's directory of volumes. */
  async root(signal: AbortSignal): Promise<string> {
    const info = await this.#http.call({ path: "/info" }, signal);
    return visible(join(info.at("DockerRootDir").text(), "volumes"));
  }

  async #poolOf(name: string, signal: AbortSignal): Promise<string> {
    const volume = this.#pools && (await this.#find(name, signal));
    return volume ? poolOf(volume) : "";
  }

  async realPath(name: string, signal: AbortSignal): Promise<string> {
    return realpath(await directoryOf(await this.#get(name, signal)));
  }

  /** Creates a staging volume. With `beside`, its files are next to that path. */
  async #createScratch(
    name: string,
    beside: string | undefined,
    signal: AbortSignal,
    mode = 0o700,
  ): Promise<JsonView> {
    const path = beside === undefined ? undefined : await stagingPath(beside, name);
    const volume = await this.#create(name, {}, signal, path);
    if (path !== undefined) await createStaging(path, mode);
    return volume;
  }

  async #list(signal: AbortSignal): Promise<readonly JsonView[]> {
    return (await this.#http.call({ path: "/volumes" }, signal)).at("Volumes").items();
  }

  #find(name: string, signal: AbortSignal): Promise<JsonView | undefined> {
    return this.#http.call({ path: volumePath(name) }, signal).catch(ignoreNotFound);
  }

  async #get(name: string, signal: AbortSignal): Promise<JsonView> {
    const volume = await this.#find(name, signal);
    if (volume && isPlain(volume)) return volume;
    throw refusal(`it has no local volume ${name}`);
  }

  #create(name: string, labels: Labels, signal: AbortSignal, path?: string): Promise<JsonView> {
    const link = path !== undefined && {
      Labels: { [LABELS.linkedPath.key]: path },
      DriverOpts: { type: "none", o: "bind", device: path },
    };
    const body = { Name: name, Driver: "local", Labels: labels, ...link };
    return this.#http.change({ method: "POST", path: "/volumes/create", body }, signal);
  }

  #delete(name: string, signal: AbortSignal): Promise<void> {
    return deleteVolume(this.#http, name, signal);
  }

  /** Returns the running containers that mount the volume or directory. */
  async #users(name: string, signal: AbortSignal): Promise<readonly JsonView[]> {
    const volume = await this.#find(name, signal);
    return volume && linkOf(volume)
      ? this.mounts.binding(linkOf(volume), signal)
      : this.mounts.containers(name, { all: false }, signal);
  }

  async #writers(name: string, signal: AbortSignal): Promise<readonly JsonView[]> {
    const path = await directoryOf(await this.#get(name, signal));
    return this.mounts.binding(path, signal, (mount) => mount.at("RW").isTrue());
  }
}
