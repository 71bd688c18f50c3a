// The files that a container has outside its volumes outlast its removal in an archive, which only
// root can read. In an image, they could reach a registry, or the container of another project.

import { createReadStream, createWriteStream } from "node:fs";
import { readdir, rename, rm } from "node:fs/promises";
import { dirname, join, posix } from "node:path";
import { finished, pipeline } from "node:stream/promises";
import { OperationalError, messageOf } from "../../../base/errors.ts";
import type { AdoptedContainer } from "../../../model/generated/types.ts";
import { ensurePrivateDirectory, exists, syncDirectory } from "../../../system/real/files.ts";
import { pathOf, type DockerHttp } from "../docker/docker-http.ts";
import type { JsonView } from "../json-view.ts";
import { refusal } from "./directories.ts";

const FOLDER = "skein-container-files";
/** The kinds of a change in the Engine API. */
const [ADDED, DELETED] = [1, 2];
/** The engine mounts its own program there for `init: true`. */
const INIT = "/sbin/docker-init";
const TRANSFER_MS = 3_600_000;

export class ContainerFiles {
  readonly #http: DockerHttp;
  readonly #volumesRoot: (signal: AbortSignal) => Promise<string>;

  constructor(http: DockerHttp, volumesRoot: (signal: AbortSignal) => Promise<string>) {
    this.#http = http;
    this.#volumesRoot = volumesRoot;
  }

  async list(signal: AbortSignal): Promise<readonly string[]> {
    const folder = await this.#folder(signal);
    const names = await readdir(folder).catch(() => []);
    return names.map((name) => join(folder, name));
  }

  /** Returns the path of the container's archive, or "". */
  async find(container: AdoptedContainer, signal: AbortSignal): Promise<string> {
    // A daemon that cannot see the engine's files has saved none.
    const path = await this.#pathOf(container, signal).catch(() => "");
    return (await exists(path)) ? path : "";
  }

  /** Archives the files that the container has added or changed, if there are any. */
  async save(container: AdoptedContainer, present: JsonView, signal: AbortSignal): Promise<void> {
    const { id, name } = container;
    const changes = await this.#http.call({ path: `/containers/${id}/changes` }, signal);
    const paths = changedPaths(changes, present);
    if (paths.size === 0) return;
    const path = await this.#pathOf(container, signal);
    const partial = `${path}.partial`;
    try {
      await ensurePrivateDirectory(dirname(path));
      const all = await this.#http.bytes({ path: `/containers/${id}/export` }, signal);
      if (!(await writeSelection(all, paths, partial))) return;
      await rename(partial, path);
      await syncDirectory(dirname(path));
    } catch (error) {
      if (error instanceof OperationalError) throw error;
      throw refusal(`cannot keep the files of container ${name}: ${messageOf(error)}`);
    } finally {
      await rm(partial, { force: true });
    }
  }

  /** Unpacks the archive into the container's successor. If that fails, the archive stays. */
  async putBack(container: AdoptedContainer, signal: AbortSignal): Promise<void> {
    const archive = await this.find(container, signal);
    if (archive === "") return;
    const path = pathOf(`/containers/${encodeURIComponent(container.name)}/archive`, { path: "/" });
    const bytes = createReadStream(archive);
    await this.#http
      .change({ method: "PUT", path, bytes, extraMs: TRANSFER_MS }, signal)
      .then(
        () => rm(archive),
        () => signal.throwIfAborted(),
      )
      .finally(() => bytes.destroy());
  }

  async #folder(signal: AbortSignal): Promise<string> {
    return join(dirname(await this.#volumesRoot(signal)), FOLDER);
  }

  async #pathOf({ name, id }: AdoptedContainer, signal: AbortSignal): Promise<string> {
    return join(await this.#folder(signal), `${name}.${id.slice(0, 12)}.tar`);
  }
}

/** Returns the added and changed paths with their parents, except for mount points. */
export function changedPaths(changes: JsonView, container: JsonView): ReadonlySet<string> {
  const mounted = new Set(
    container
      .at("Mounts")
      .items()
      .map((each) => each.at("Destination").text()),
  );
  const all = changes
    .items()
    .map((each) => ({ path: each.at("Path").text(), kind: each.at("Kind").number() }));
  const parents = new Set(all.map(({ path }) => posix.dirname(path)));
  const paths = new Set<string>();
  for (const { path, kind } of all) {
    if (kind === DELETED || parents.has(path) || mounted.has(path)) continue;
    if (kind === ADDED && path.endsWith(INIT)) continue;
    for (let each = path; each.length > 1; each = posix.dirname(each)) paths.add(each);
  }
  return paths;
}

/** Copies these entries of a tar archive. Returns false if all of them are directories. */
export async function writeSelection(
  archive: AsyncIterable<Uint8Array>,
  paths: ReadonlySet<string>,
  file: string,
): Promise<boolean> {
  const { extract, pack } = await import("tar-stream");
  const [entries, selection] = [extract(), pack()];
  let hasFiles = false;
  const copy = async (): Promise<void> => {
    for await (const entry of entries) {
      const { header } = entry;
      if (paths.has(posix.resolve("/", header.name))) {
        hasFiles ||= header.type !== "directory";
        await pipeline(entry, selection.entry(header));
      } else entry.resume();
    }
    selection.finalize();
  };
  const output = createWriteStream(file, { mode: 0o600, flush: true });
  try {
    await Promise.all([pipeline(archive, entries), copy(), pipeline(selection, output)]);
  } finally {
    for (const each of [entries, selection, output]) each.destroy();
    // The stream creates the file asynchronously. Wait until it is closed, so the caller can delete the file.
    await finished(output).catch(() => undefined);
  }
  return hasFiles;
}
