import { access, mkdir, open, rename, rm } from "node:fs/promises";
import { dirname, join } from "node:path";
import { errnoOf, ignoreNotFound, messageOf } from "../../base/errors.ts";
import { makeVolumeFacts, type VolumeFacts } from "../../model/generated/types.ts";
import type { Labels } from "../../model/labels/schema/label.ts";
import { LABELS } from "../../model/labels/table.ts";
import { STAGING_PREFIX, isAnonymousVolume } from "../../model/task/named-volumes.ts";
import { childController } from "../../system/async/deadline.ts";
import { Wake } from "../../system/async/wake.ts";
import { pathOf, type DockerHttp } from "../../worker/engine/docker/docker-http.ts";
import type { EngineVolume, EngineVolumes, DirectoryTarget } from "../../worker/engine/engine.ts";
import type { JsonView } from "../../worker/engine/json-view.ts";
import { checkTar, pack, unpack } from "./archives.ts";
import { diskUsage, freeBytes, syncFileSystem } from "./disk.ts";
import { updateFiles } from "./update-files.ts";
import { fingerprintOf } from "./fingerprint.ts";
import { isInside } from "../../model/task/directories.ts";
import {
  contentOf,
  createStaging,
  exists,
  putInPlace,
  refusal,
  removeStaging,
  roomAt,
  stagingPath,
} from "./directories.ts";

const EVENT_FILTERS = JSON.stringify({ type: ["volume"], event: ["create", "destroy", "prune"] });
/** A file beside the volume's data directory. Containers do not see it, and `volume rm` deletes it. */
const MARK_FILE = "skein-superseded";
/** Deleting many files takes long. */
const REMOVE_MS = 3_600_000;
const TASK_LABEL = "com.docker.swarm.task.id";

/** The engine creates, lists and removes volumes. Their files are read and written directly. */
export class DockerVolumes implements EngineVolumes {
  readonly #http: DockerHttp;
  readonly #owner: string;
  readonly #watchers = new Set<Wake>();

  constructor(http: DockerHttp, owner: string) {
    this.#http = http;
    this.#owner = owner;
  }

  async inspect(name: string, signal: AbortSignal): Promise<EngineVolume | undefined> {
    const volume = await this.#find(name, signal);
    const found = volume && (await describe(volume));
    return found?.directory?.exists === false ? undefined : found;
  }

  async *watch(signal: AbortSignal): AsyncGenerator<readonly EngineVolume[]> {
    const { controller, release } = childController(signal);
    const changed = new Wake();
    this.#watchers.add(changed);
    try {
      // Subscribe first, so that no change is missed after the list.
      const path = pathOf("/events", { filters: EVENT_FILTERS });
      const events = await this.#http.stream({ path }, controller.signal);
      const stop = (): void => controller.abort();
      wakeOnEvents(events, changed).then(stop, stop);
      while (!controller.signal.aborted) {
        yield await this.#listComplete(signal);
        await changed.wait(controller.signal);
      }
    } finally {
      this.#watchers.delete(changed);
      controller.abort();
      release();
    }
  }

  async measure(name: string, signal: AbortSignal): Promise<VolumeFacts> {
    const volume = await this.#get(name, signal);
    const labels = volume.at("Labels").entries();
    const containers = await this.#users(name, signal);
    return makeVolumeFacts({
      name,
      bytes: await diskUsage(await directoryOf(volume), signal),
      labels: Object.fromEntries(labels.map(([key, value]) => [key, value.text()])),
      otherContainers: containers
        .filter((each) => each.at("Labels", LABELS.owner.key).text() !== this.#owner)
        .map(containerName),
    });
  }

  async freeBytes(signal: AbortSignal, directory?: DirectoryTarget): Promise<number> {
    await checkTar(signal);
    const root = (await this.#http.call({ path: "/info" }, signal)).at("DockerRootDir").text();
    const volumes = await visible(join(root, "volumes"));
    if (directory?.replace === true)
      checkNone(await this.#binding(directory.path, signal), directory.path);
    return directory ? roomAt(directory) : freeBytes(volumes);
  }

  async checkUnused(name: string, signal: AbortSignal): Promise<void> {
    checkNone(await this.#users(name, signal), `volume ${name}`);
  }

  async *read(name: string, isLive: boolean, signal: AbortSignal): AsyncGenerator<Uint8Array> {
    await checkTar(signal);
    yield* pack(await directoryOf(await this.#get(name, signal)), isLive, signal);
  }

  async fingerprint(name: string, signal: AbortSignal): Promise<string> {
    const volume = await this.#get(name, signal);
    const path = await directoryOf(volume);
    return fingerprintOf(isStaging(name) && linkOf(volume) ? await contentOf(path) : path, signal);
  }

  async stage(
    staging: string,
    archive: AsyncIterable<Uint8Array>,
    signal: AbortSignal,
    target?: DirectoryTarget,
  ): Promise<void> {
    const path = target && (await stagingPath(target.path, staging));
    const volume = await this.#create(staging, {}, signal, path);
    if (path !== undefined) await createStaging(path);
    const directory = await directoryOf(volume);
    await unpack(directory, archive, signal);
    await syncFileSystem(directory, signal);
  }

  /** The commit point is the removal of the staging volume: until then, `watch` omits the new one. */
  async publish(staging: string, name: string, labels: Labels, signal: AbortSignal): Promise<void> {
    const from = await directoryOf(await this.#get(staging, signal));
    const volume = await this.#create(name, { ...labels, [LABELS.staging.key]: staging }, signal);
    // The engine returns an existing volume instead of an error.
    if (stagingOf(volume) !== staging) throw refusal(`a volume ${name} was created there just now`);
    await rename(from, await directoryOf(volume));
    await mkdir(from);
    await syncFileSystem(from, signal);
    await this.#delete(staging, signal);
  }

  async publishDirectory(
    staging: string,
    name: string,
    target: DirectoryTarget,
    signal: AbortSignal,
  ): Promise<void> {
    checkNone(await this.#binding(target.path, signal), target.path);
    const register = async (): Promise<void> => {
      await this.link(name, target.path, signal);
      await this.mark(name, false, signal);
    };
    await putInPlace(linkOf(await this.#get(staging, signal)), target, register, signal);
    for (const watcher of this.#watchers) watcher.set();
  }

  /** The record is a volume that binds the path. No engine prunes such a volume, or deletes its files. */
  async link(name: string, path: string, signal: AbortSignal): Promise<void> {
    const former = linkOf(await this.#create(name, {}, signal, path));
    if (former === path) return;
    if (former === "") throw refusal(`it has a volume ${name} that is not ${path}: remove it`);
    await this.#delete(name, signal);
    await this.#create(name, {}, signal, path);
  }

  async update(
    staging: string,
    name: string,
    beforeMs: number,
    signal: AbortSignal,
  ): Promise<void> {
    const to = await directoryOf(await this.#get(name, signal));
    await updateFiles(await directoryOf(await this.#get(staging, signal)), to, beforeMs, signal);
    await syncFileSystem(to, signal);
  }

  async discardStaging(inUse: ReadonlySet<string>, signal: AbortSignal): Promise<void> {
    for (const staging of (await this.#list(signal)).map(nameOf).filter(isStaging)) {
      if (inUse.has(staging)) continue;
      // List again: its order may have published it since the first list.
      const volumes = await this.#list(signal);
      const volume = volumes.find((each) => nameOf(each) === staging);
      if (!volume) continue;
      await removeStaging(linkOf(volume));
      const incomplete = volumes.find((each) => stagingOf(each) === staging);
      if (incomplete) await this.#delete(nameOf(incomplete), signal);
      await this.#delete(staging, signal);
    }
  }

  async mark(name: string, isSuperseded: boolean, signal: AbortSignal): Promise<void> {
    const volume = await this.#find(name, signal);
    if (!volume || !isPlain(volume)) return;
    const path = markPath(await visible(volume.at("Mountpoint").text()));
    if (isSuperseded) await (await open(path, "w")).close();
    else await rm(path, { force: true });
    const parent = await open(dirname(path));
    await parent.sync().finally(() => parent.close());
    for (const watcher of this.#watchers) watcher.set();
  }

  async remove(name: string, signal: AbortSignal): Promise<void> {
    checkNone(await this.#containers(name, { all: false }, signal), `volume ${name}`);
    const containers = await this.#containers(name, { all: true }, signal);
    const other = containers.find((each) => !each.at("Labels", TASK_LABEL).exists);
    if (other) throw refusal(`container ${containerName(other)} mounts volume ${name}: remove it`);
    for (const each of containers) await this.#removeContainer(each.at("Id").text(), signal);
    await this.#delete(name, signal);
  }

  /** If the container stays, the engine refuses to remove its volume. */
  async #removeContainer(id: string, signal: AbortSignal): Promise<void> {
    try {
      await this.#http.change({ method: "DELETE", path: `/containers/${id}?v=1` }, signal);
    } catch (error) {
      // The agent removes the containers of a removed service at the same time.
      if (!messageOf(error).includes("already in progress")) return;
      const path = `/containers/${id}/wait?condition=removed`;
      await this.#http.call({ method: "POST", path }, signal).catch(() => undefined);
    }
  }

  async #listComplete(signal: AbortSignal): Promise<readonly EngineVolume[]> {
    const volumes = await this.#list(signal);
    const stagings = new Set(volumes.map(nameOf).filter(isStaging));
    const complete: EngineVolume[] = [];
    for (const volume of volumes) {
      const name = nameOf(volume);
      if (!isAnonymousVolume(name) && !stagings.has(name) && !stagings.has(stagingOf(volume)))
        complete.push(await describe(volume));
    }
    return complete;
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

  async #delete(name: string, signal: AbortSignal): Promise<void> {
    const request = { method: "DELETE", path: volumePath(name), extraMs: REMOVE_MS } as const;
    await this.#http.call(request, signal).catch(ignoreNotFound);
  }

  /** Returns the running containers that mount the volume or directory. */
  async #users(name: string, signal: AbortSignal): Promise<readonly JsonView[]> {
    const volume = await this.#find(name, signal);
    return volume && linkOf(volume)
      ? this.#binding(linkOf(volume), signal)
      : this.#containers(name, { all: false }, signal);
  }

  /** Ignores mounts of a parent, such as a monitor's `/`. The fingerprint detects their writes. */
  async #binding(path: string, signal: AbortSignal): Promise<readonly JsonView[]> {
    const volumes = await this.#list(signal);
    const devices = new Map(
      volumes.map((each) => [nameOf(each), each.at("Options", "device").text()]),
    );
    const isPart = (mount: JsonView): boolean =>
      isInside(devices.get(mount.at("Name").text()) ?? mount.at("Source").text(), path);
    const containers = await this.#http.call({ path: "/containers/json" }, signal);
    return containers.items().filter((each) => each.at("Mounts").items().some(isPart));
  }

  async #containers(
    name: string,
    { all }: { readonly all: boolean },
    signal: AbortSignal,
  ): Promise<readonly JsonView[]> {
    const query = { filters: JSON.stringify({ volume: [name] }), all: String(all) };
    return (await this.#http.call({ path: pathOf("/containers/json", query) }, signal)).items();
  }
}

async function wakeOnEvents(events: AsyncIterable<JsonView>, wake: Wake): Promise<void> {
  for await (const event of events)
    if (!isAnonymousVolume(event.at("Actor", "ID").text())) wake.set();
}

async function describe(volume: JsonView): Promise<EngineVolume> {
  const isMarked = (): Promise<boolean> =>
    access(markPath(volume.at("Mountpoint").text())).then(
      () => true,
      () => false,
    );
  const isLocal = isPlain(volume);
  const path = linkOf(volume);
  return {
    name: nameOf(volume),
    ...(path !== "" && { directory: { path, exists: await exists(path) } }),
    isPlain: isLocal,
    isSuperseded: isLocal && (await isMarked()),
  };
}

async function directoryOf(volume: JsonView): Promise<string> {
  const [own, path] = [await visible(volume.at("Mountpoint").text()), linkOf(volume)];
  if (path !== "" && !(await exists(path))) throw refusal(`${path} does not exist there`);
  return path || own;
}

/** Returns the path of a directory's record, or "". A label alone is not enough: deployers can create volumes. */
function linkOf(volume: JsonView): string {
  const path = volume.at("Labels", LABELS.linkedPath.key).text();
  return path === volume.at("Options", "device").text() ? path : "";
}

function checkNone([user]: readonly JsonView[], used: string): void {
  if (user) throw refusal(`container ${containerName(user)} uses ${used}: stop it`);
}

async function visible(path: string): Promise<string> {
  await access(path).catch((error: unknown) => {
    throw refusal(
      `skeind cannot open ${path} (${errnoOf(error)}): run it as root beside its engine`,
    );
  });
  return path;
}

function markPath(directory: string): string {
  return join(dirname(directory), MARK_FILE);
}

function isPlain(volume: JsonView): boolean {
  if (linkOf(volume) !== "") return true;
  return volume.at("Driver").text() === "local" && volume.at("Options").entries().length === 0;
}

function isStaging(name: string): boolean {
  return name.startsWith(STAGING_PREFIX);
}

function stagingOf(volume: JsonView): string {
  return volume.at("Labels", LABELS.staging.key).text();
}

function nameOf(volume: JsonView): string {
  return volume.at("Name").text();
}

function containerName(container: JsonView): string {
  return container.at("Names").items()[0]?.text().slice(1) ?? container.at("Id").text();
}

function volumePath(name: string): string {
  return `/volumes/${encodeURIComponent(name)}`;
}
