import { chown, lstat, mkdir, readFile, readdir, rename, rmdir, stat } from "node:fs/promises";
import { dirname, join } from "node:path";
import { errorCodeOf, ignoreNotFound } from "../../../../base/errors.ts";
import type { Labels } from "../../../../model/labels/schema/label.ts";
import { LABELS } from "../../../../model/labels/table.ts";
import { pooledPath } from "../../../../model/task/pools.ts";
import { writeFileAtomically } from "../../../../system/real/files.ts";
import type { DockerHttp } from "../../../../worker/engine/docker/docker-http.ts";
import { JsonView } from "../../../../worker/engine/json-view.ts";
import { exists, refusal } from "../../../../worker/engine/volumes/directories.ts";
import { syncFileSystem } from "../../../../worker/engine/volumes/disk.ts";
import type { DockerVolumes } from "../../../../worker/engine/volumes/docker-volumes.ts";
import { mountOnce } from "../../../../worker/engine/volumes/mount-counts.ts";
import {
  isPlain,
  linkOf,
  nameOf,
  poolOf,
} from "../../../../worker/engine/volumes/volume-fields.ts";
import type { VolumeMounts } from "../../../../worker/engine/volumes/volume-mounts.ts";
import { run } from "./programs.ts";
import { ownPath } from "./subvolumes.ts";

const MAX_LABELS_BYTES = 1 << 20;
/** A node acts on these, so a copy must not bring its own. */
const NODE_LABELS = [LABELS.pool, LABELS.formerIdentity, LABELS.staging, LABELS.linkedPath].map(
  ({ key }) => key,
);

/** The engine's volumes that bind a directory of a pool. No engine prunes such a volume, or deletes its files. */
export class PooledVolumes {
  readonly engine: DockerVolumes;
  readonly mounts: VolumeMounts;
  readonly #http: DockerHttp;

  constructor(http: DockerHttp, engine: DockerVolumes) {
    this.#http = http;
    this.engine = engine;
    this.mounts = engine.mounts;
  }

  find(name: string, signal: AbortSignal): Promise<JsonView | undefined> {
    return this.#http
      .call({ path: `/volumes/${encodeURIComponent(name)}` }, signal)
      .catch(ignoreNotFound);
  }

  async namesIn(poolId: string, signal: AbortSignal): Promise<readonly string[]> {
    const volumes = (await this.#http.call({ path: "/volumes" }, signal)).at("Volumes").items();
    return volumes.filter((each) => poolOf(each) === poolId).map(nameOf);
  }

  /** Creates an empty volume, with the owner that the engine gives its own. */
  async create(poolId: string, name: string, labels: Labels, signal: AbortSignal): Promise<void> {
    const path = await this.makeDirectory(poolId, name, labels);
    await mkdir(path, 0o755);
    await syncFileSystem(path, signal);
    const volume = await this.bind(poolId, name, labels, signal).catch(async (error: unknown) => {
      if (errorCodeOf(error) === "failedPrecondition") await rmdir(path);
      throw error;
    });
    const { uid, gid } = await stat(volume.at("Mountpoint").text());
    if (uid !== 0) await chown(path, uid, gid);
  }

  /** Returns the path for the volume's files. Files that a removed volume has left there are renamed. */
  async makeDirectory(poolId: string, name: string, labels: Labels): Promise<string> {
    const path = pooledPath(poolId, name);
    await mkdir(dirname(path), { recursive: true });
    const left = await lstat(path).catch(() => undefined);
    if (left) await rename(path, `${path}.left-${left.ino}`);
    await writeFileAtomically(join(dirname(path), "labels"), JSON.stringify(labels), "open");
    return path;
  }

  /** Binds the files that another node has sent, with their labels. */
  async bindReceived(poolId: string, name: string, signal: AbortSignal): Promise<void> {
    const path = await ownPath(pooledPath(poolId, name));
    const file = await ownPath(join(dirname(path), "labels"));
    const data = await stat(path);
    const stats = await stat(file);
    if (!data.isDirectory() || !stats.isFile() || stats.size > MAX_LABELS_BYTES)
      throw refusal(`its copy of volume ${name} is damaged`);
    // This node follows links among the files that it keeps beside the data.
    const others = (await readdir(dirname(path))).filter(
      (each) => each !== "data" && each !== "labels",
    );
    if (others.length > 0)
      await run("rm", ["-rf", ...others.map((each) => join(dirname(path), each))], signal);
    const entries = JsonView.parseStrict(await readFile(file, "utf8"), file).entries();
    const labels = entries.flatMap(([key, value]) =>
      NODE_LABELS.includes(key) ? [] : [[key, value.text()] as const],
    );
    await this.bind(poolId, name, Object.fromEntries(labels), signal);
  }

  /** Succeeds if the volume already binds these files. */
  async bind(poolId: string, name: string, labels: Labels, signal: AbortSignal): Promise<JsonView> {
    const options = { type: "none", o: "bind", device: pooledPath(poolId, name) };
    const volume = await this.#create(
      name,
      { ...labels, [LABELS.pool.key]: poolId },
      options,
      signal,
    );
    // The engine returns an existing volume instead of an error.
    if (poolOf(volume) !== poolId) throw refusal(`it has another volume ${name}`);
    await syncFileSystem(volume.at("Mountpoint").text(), signal);
    return volume;
  }

  /** Between the steps, `name` lacks its directory, so no container can start on it. */
  async setAside(volume: JsonView, kept: string, signal: AbortSignal): Promise<void> {
    const name = nameOf(volume);
    const poolId = poolOf(volume);
    if (!isPlain(volume) || linkOf(volume) !== "")
      throw refusal(`its volume ${name} has a driver or options: remove it`);
    await this.mounts.removeUsers(name, signal);
    const from = poolId ? dirname(pooledPath(poolId, name)) : volume.at("Mountpoint").text();
    if (await exists(from)) {
      const to = poolId
        ? dirname(pooledPath(poolId, kept))
        : (await this.#create(kept, {}, {}, signal)).at("Mountpoint").text();
      if (poolId) await this.bind(poolId, kept, {}, signal);
      if (poolId) await mountOnce(this.#http, name, signal);
      await rename(from, to);
      await syncFileSystem(to, signal);
    }
    await this.engine.removeFromEngine(name, signal);
  }

  #create(name: string, labels: Labels, options: Labels, signal: AbortSignal): Promise<JsonView> {
    const body = { Name: name, Driver: "local", Labels: labels, DriverOpts: options };
    return this.#http.change({ method: "POST", path: "/volumes/create", body }, signal);
  }
}
