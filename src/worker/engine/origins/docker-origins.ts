import { lstat, mkdir, readdir, readFile } from "node:fs/promises";
import { dirname } from "node:path";
import { bytesText } from "../../../model/board/text.ts";
import {
  makeConversion,
  type Conversion,
  type Mount,
  type Task,
} from "../../../model/generated/types.ts";
import type { Directory } from "../../../model/labels/schema/volume-types.ts";
import { LABELS } from "../../../model/labels/table.ts";
import { PLACEHOLDER } from "../../../model/task/data-identity.ts";
import {
  convertedName,
  convertedNames,
  holdsSingleFile,
  isConvertedPart,
  originsOf,
  isPathName,
} from "../../../model/task/origins.ts";
import { replacedName } from "../../../model/task/replaced-name.ts";
import { SerialQueue } from "../../../system/async/serial-queue.ts";
import type { Clock } from "../../../system/clock.ts";
import { checkClean, pack } from "../volumes/archives.ts";
import { exists, isEmptyDirectory, putInPlace, refusal, roomAt } from "../volumes/directories.ts";
import { diskUsage, syncFileSystem } from "../volumes/disk.ts";
import { fingerprintOf } from "../volumes/fingerprint.ts";
import { runToEnd } from "../volumes/programs.ts";
import { checkNone, type VolumeMounts } from "../volumes/volume-mounts.ts";
import { bindPart } from "./bind-part.ts";
import { checkReturned } from "./check-returned.ts";
import type { ConversionCall, EngineOrigins, OldFiles, PoolEntry } from "./engine-origins.ts";
import { completeLink, locate, removeLink, replaceByLink } from "./moved-link.ts";
import type { ContainerFiles } from "../volumes/container-files.ts";
import { HostOldFiles } from "./old-files.ts";
import { OriginRecords } from "./origin-records.ts";
import { sheltersFor } from "./originals.ts";
import {
  type HostVolumes,
  checkFingerprints,
  copyLivePath,
  dataIn,
  withByteCount,
} from "./path-copies.ts";
import { pathObstacle } from "./path-obstacle.ts";
import { COMPOSE_LABELS } from "../../../model/labels/compose-labels.ts";
import type { JsonView } from "../json-view.ts";

const UNCANCELLED = new AbortController().signal;

export class DockerOrigins implements EngineOrigins {
  readonly oldFiles: OldFiles;
  readonly #volumes: HostVolumes;
  readonly #mounts: VolumeMounts;
  readonly #clock: Clock;
  readonly #claims = new SerialQueue();

  constructor(volumes: HostVolumes, mounts: VolumeMounts, clock: Clock, files: ContainerFiles) {
    this.#clock = clock;
    this.#volumes = volumes;
    this.#mounts = mounts;
    this.oldFiles = new HostOldFiles(volumes, mounts, files);
  }

  async records(signal: AbortSignal): Promise<OriginRecords> {
    return new OriginRecords(await this.#volumes.root(signal));
  }

  async checkConvert(
    { name, path }: Directory,
    pathHasData: boolean,
    signal: AbortSignal,
    checksRoom = true,
  ): Promise<Conversion> {
    const volumes = this.#volumes;
    const mounts = this.#mounts;
    const { real, volume: linked } = await locate(path);
    for (const volume of convertedNames(name)) {
      if ((await volumes.inspect(volume, signal))?.isSuperseded !== false) continue;
      if (linked === volume) await completeLink(real);
      else if (pathHasData || (await this.#isReturned(volume, real, signal))) continue;
      return makeConversion({ step: "done", volume });
    }
    if (linked !== undefined)
      throw refusal(
        `its data has moved to volume ${linked}: restore or mount that volume, or remove the link ${real} to start without it`,
      );
    const engineRoot = dirname(await volumes.root(signal));
    const obstacle = pathObstacle(real, await readFile("/proc/self/mountinfo", "utf8"), engineRoot);
    if (obstacle !== undefined) throw refusal(obstacle);
    const stats = await lstat(real).catch(() => undefined);
    const volume = convertedName(name, stats?.isFile() === true);
    if (!stats) return makeConversion({ step: "missing", volume });
    if (!stats.isFile() && !stats.isDirectory()) throw refusal("it is a socket, pipe or device");
    const users = await mounts.binding(path, signal);
    checkNone(
      users.filter((each) => !willStop(each, name)),
      path,
    );
    const totalBytes = (await isEmptyDirectory(real))
      ? 0
      : Math.max(1, await diskUsage(real, signal));
    if (checksRoom) checkRoom(totalBytes, await volumes.freeBytes(signal), engineRoot);
    return makeConversion({ step: "possible", volume, totalBytes });
  }

  async convert(call: ConversionCall): Promise<string> {
    const volumes = this.#volumes;
    const { name, path, staging, signal } = call;
    const { real } = await locate(path);
    const records = await this.records(signal);
    if (!holdsSingleFile(name)) await mkdir(real, { recursive: true });
    await this.#copy(call, real, () => this.#checkUnused(call, real));
    // The path stays the data until the link exists, so an interruption before that loses nothing.
    if (await volumes.inspect(name, signal))
      await volumes.replace(staging, name, replacedName(name, staging), UNCANCELLED);
    else await volumes.publish(staging, name, {}, UNCANCELLED);
    await volumes.mark(name, false, UNCANCELLED);
    await records.put(name, { path });
    return replaceByLink(real, name, staging);
  }

  async convertInto(call: ConversionCall, entry: PoolEntry): Promise<string> {
    const { name, path, staging, signal } = call;
    const { real } = await locate(path);
    const records = await this.records(signal);
    const shelters = await sheltersFor(real, dirname(await this.#volumes.root(signal)));
    const deps = { volumes: this.#volumes, clock: this.#clock };
    const copyChanges = await copyLivePath(deps, call, real, entry);
    await entry.untilStopped();
    if ((await locate(path)).real !== real)
      throw refusal(`${path} no longer leads to ${real}: try again`);
    await this.#checkUnused(call, real);
    await copyChanges();
    await this.#checkUnused(call, real);
    await entry.publish();
    await records.put(name, { path });
    return replaceByLink(real, name, staging, shelters);
  }

  async #checkUnused({ path, signal }: ConversionCall, real: string): Promise<void> {
    for (const each of new Set([path, real]))
      checkNone(await this.#mounts.binding(each, signal), path);
  }

  async checkPutBack({ name: volume, path }: Directory, signal: AbortSignal): Promise<Conversion> {
    const { real, volume: linked } = await locate(path);
    // The caller may delete the volume, so these must be the very files that were copied.
    const { returned, fingerprint } = (await (await this.records(signal)).get(volume)) ?? {};
    if (returned === (await this.#pairOf(volume, real, signal))) {
      const files = await dataIn(await this.#volumes.realPath(volume, signal), volume);
      const hasDiverged = await checkReturned({ volume, files, real, fingerprint }, signal);
      // The daemon may have died between the rename and its sync.
      await syncFileSystem(real, signal);
      return makeConversion({ step: "done", volume, hasDiverged });
    }
    await checkVacant(real, linked === volume);
    const { bytes: totalBytes } = await this.#volumes.measure(volume, signal);
    checkRoom(totalBytes, await roomAt({ path: real, replace: true }), dirname(real));
    return makeConversion({ step: "possible", volume, totalBytes });
  }

  async putBack(call: ConversionCall): Promise<void> {
    const volumes = this.#volumes;
    const mounts = this.#mounts;
    const { name, path, staging, signal } = call;
    const { real } = await locate(path);
    const records = await this.records(signal);
    const files = await volumes.realPath(name, signal);
    const checkUnused = async (): Promise<void> => {
      await volumes.checkUnused(name, signal);
      checkNone(await mounts.binding(files, signal), `volume ${name}`);
    };
    const { copy, fingerprint } = await this.#copy(
      call,
      await dataIn(files, name),
      checkUnused,
      real,
    );
    const isLinked = (await locate(path)).volume === name;
    await checkVacant(real, isLinked);
    const record = { path, fingerprint, returned: await this.#pairOf(name, copy, signal) };
    await records.put(name, record);
    const unlink = (): Promise<void> => (isLinked ? removeLink(real) : Promise.resolve());
    await putInPlace(
      await volumes.realPath(staging, signal),
      { path: real, replace: true },
      unlink,
      UNCANCELLED,
    );
    // `#claim` compares the files with the time of this write.
    await records.put(name, record);
  }

  async prepare(task: Task, signal: AbortSignal): Promise<Task> {
    for (const origin of originsOf(task.spec))
      await this.#claims.run(() => this.#claim(origin, task.id, signal));
    const { container } = task.spec;
    // A deployer could swap a part for a link after the check.
    if (
      !container?.mounts.some(isConvertedPart) ||
      LABELS.confined.isSet(task.serviceAnnotations.labels)
    )
      return task;
    const mounts: Mount[] = [];
    for (const mount of container.mounts) {
      const files = isConvertedPart(mount) && (await this.#volumes.realPath(mount.source, signal));
      mounts.push(files === false ? mount : await bindPart(mount, files));
    }
    return { ...task, spec: { ...task.spec, container: { ...container, mounts } } };
  }

  /** Records the origin. A copy at the path would be outdated once the task starts. */
  async #claim({ name, path }: Directory, taskId: string, signal: AbortSignal): Promise<void> {
    const records = await this.records(signal);
    const record = await records.get(name);
    if (record?.path === path && record.returned === undefined) return;
    const real = record?.returned && (await locate(record.path)).real;
    if (real && (await this.#isReturned(name, real, signal))) {
      checkNone(await this.#mounts.binding(real, signal), real);
      const newer = await runToEnd(
        "find",
        [real, "-cnewer", records.fileOf(name), "-print", "-quit"],
        signal,
      );
      checkClean(newer);
      if (newer.printed !== "")
        throw refusal(
          `${real} has changed since volume ${name} was copied there. To use those files, run "skein down", "skein volume rm ${name}" and "skein up". To use the volume, rename ${real}`,
        );
      const shelters = await sheltersFor(real, dirname(await this.#volumes.root(signal)));
      await replaceByLink(real, name, taskId, shelters);
    }
    await records.put(name, { path });
  }

  /** Returns the path of a verified copy, which is next to `beside` or among the engine's volumes. */
  async #copy(
    { name, staging, onProgress, signal }: ConversionCall,
    from: string,
    checkUnused: () => Promise<void>,
    beside?: string,
  ): Promise<{ readonly copy: string; readonly fingerprint: string }> {
    await checkUnused();
    const target = beside === undefined ? undefined : { path: beside, replace: true };
    const archive = withByteCount(pack(from, false, signal), onProgress);
    await this.#volumes.stage(staging, archive, signal, target);
    const copy = await dataIn(await this.#volumes.realPath(staging, signal), name);
    const fingerprint = await fingerprintOf(copy, signal);
    checkFingerprints(fingerprint, await fingerprintOf(from, signal));
    await checkUnused();
    return { copy, fingerprint };
  }

  /** True if the volume was copied to the path, and no task has started on it since. */
  async #isReturned(name: string, real: string, signal: AbortSignal): Promise<boolean> {
    const { returned } = (await (await this.records(signal)).get(name)) ?? {};
    const { identity = "" } = (await this.#volumes.inspect(name, signal)) ?? {};
    return returned?.startsWith(`${identity} `) === true && exists(real);
  }

  async #pairOf(name: string, copy: string, signal: AbortSignal): Promise<string> {
    const { identity } = (await this.#volumes.inspect(name, signal)) ?? {};
    const stats = await lstat(copy, { bigint: true }).catch(() => undefined);
    return [identity, stats?.ino, stats?.birthtimeNs].join(" ");
  }
}

/** True for a task, and for a container of Compose that `up` adopts with the directory's project. */
function willStop(container: JsonView, directory: string): boolean {
  const project = container.at("Labels", COMPOSE_LABELS.project).text();
  return container.at("Labels", LABELS.owner.key).exists || isPathName(project, directory);
}

/** After a failover, the path may belong to something else on this host. */
async function checkVacant(real: string, isLinked: boolean): Promise<void> {
  const stats = isLinked ? undefined : await lstat(real).catch(() => undefined);
  if (!stats) return;
  if (stats.isDirectory() && (await readdir(real)).every((each) => PLACEHOLDER.test(each))) return;
  throw refusal(`${real} has other files there: rename it, or delete the volume if they are newer`);
}

function checkRoom(bytes: number, freeBytes: number, directory: string): void {
  if (bytes >= freeBytes)
    throw refusal(
      `there is no room for a copy of ${bytesText(bytes)}: free some space in ${directory}`,
    );
}
