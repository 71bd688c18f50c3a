import { OperationalError } from "../../src/base/errors.ts";
import { makeConversion, type Conversion, type Task } from "../../src/model/generated/types.ts";
import type { Directory } from "../../src/model/labels/schema/volume-types.ts";
import {
  convertedName,
  convertedNames,
  MOVED_LINK,
  originsOf,
} from "../../src/model/task/origins.ts";
import { replacedName } from "../../src/model/task/replaced-name.ts";
import type {
  ConversionCall,
  EngineOrigins,
  OldFiles,
  PoolEntry,
} from "../../src/worker/engine/origins/engine-origins.ts";
import type { Copier } from "./copier.ts";
import { refuse } from "./refuse.ts";
import type { Request, SimVolumes } from "./volumes.ts";

const COPY_MS = 2_000;

/** Converts between a simulated host's paths and volumes. A link is a path whose text is its target. */
export class SimOrigins implements EngineOrigins {
  readonly oldFiles: OldFiles = {
    list: (_names, signal) => this.#request(signal, () => this.#originals()),
    measure: async (path) => this.#volumes.measure(path, this.#volumes.paths.get(path) ?? ""),
    remove: (path, signal) =>
      this.#request(signal, () => {
        this.#volumes.checkUnused(path);
        this.#volumes.setPath(path);
      }),
  };
  readonly #volumes: SimVolumes;
  readonly #request: Request;
  readonly #copier: Copier;

  constructor(volumes: SimVolumes, request: Request, copier: Copier) {
    this.#volumes = volumes;
    this.#request = request;
    this.#copier = copier;
  }

  checkConvert(
    { name, path }: Directory,
    pathHasData: boolean,
    signal: AbortSignal,
    checksRoom = true,
  ): Promise<Conversion> {
    return this.#request(signal, () => {
      const data = this.#volumes.paths.get(path);
      for (const volume of convertedNames(name)) {
        if (this.#volumes.get(volume)?.isSuperseded !== false) continue;
        const isPathNewer = pathHasData || this.#returned(volume, path) !== undefined;
        if (data === MOVED_LINK + volume || !isPathNewer)
          return makeConversion({ step: "done", volume });
      }
      if (data?.startsWith(MOVED_LINK))
        refuse(`its data has moved to volume ${data.slice(MOVED_LINK.length)}`);
      const volume = convertedName(name, false);
      if (data === undefined) return makeConversion({ step: "missing", volume });
      return this.#possible(volume, this.#volumes.measure(path, data), checksRoom);
    });
  }

  async convert({ name, path, staging, onProgress, signal }: ConversionCall): Promise<string> {
    const volumes = this.#volumes;
    const read = (): string => {
      volumes.checkUnused(path);
      return volumes.paths.get(path) ?? "";
    };
    const data = await this.#request(signal, read, COPY_MS);
    volumes.sizes.link(name, path);
    await this.#copier.copy(volumes.sizes.of(name, data), signal, onProgress);
    const publish = (): void => {
      signal.throwIfAborted();
      checkSame(data, read());
      if (volumes.has(name)) volumes.rename(name, replacedName(name, staging));
      volumes.create(name, true, data);
    };
    const uncancelled = new AbortController().signal;
    await this.#request(uncancelled, publish, COPY_MS);
    return this.#request(uncancelled, () => this.#replaceByLink(name, path, staging));
  }

  async convertInto(
    { name, path, staging, onProgress, signal }: ConversionCall,
    entry: PoolEntry,
  ): Promise<string> {
    const volumes = this.#volumes;
    const readLive = (): string => volumes.paths.get(path) ?? "";
    const read = (): string => {
      volumes.checkUnused(path);
      return readLive();
    };
    const first = await this.#request(signal, readLive, COPY_MS);
    volumes.sizes.link(name, path);
    const totalBytes = volumes.sizes.of(name, first);
    let copiedBytes = 0;
    for await (const _ of entry.paced(this.#copier.stream(totalBytes, signal))) {
      const stepBytes = Math.min(volumes.bytesPerSecond, totalBytes - copiedBytes);
      volumes.onStaged(entry.target?.path ?? "", stepBytes);
      onProgress((copiedBytes += stepBytes));
    }
    await entry.untilStopped();
    const data = await this.#request(signal, read);
    await this.#copier.copy(volumes.sizes.ofFiles({ [name]: data }, { [name]: first }), signal);
    const stage = (): void => {
      signal.throwIfAborted();
      checkSame(data, read());
      volumes.create(staging, true, data);
    };
    await this.#request(signal, stage, COPY_MS);
    await entry.publish();
    return this.#request(new AbortController().signal, () =>
      this.#replaceByLink(name, path, staging),
    );
  }

  checkPutBack({ name: volume, path }: Directory, signal: AbortSignal): Promise<Conversion> {
    return this.#request(signal, () => {
      const returned = this.#returned(volume, path);
      if (returned === undefined) {
        this.#checkVacant(volume, path);
        return this.#possible(volume, this.#volumes.measure(volume));
      }
      if (returned !== this.#volumes.get(volume)?.data)
        refuse(`volume ${volume} has changed since it was copied to ${path}`);
      const hasDiverged = returned !== this.#volumes.paths.get(path);
      return makeConversion({ step: "done", volume, hasDiverged });
    });
  }

  async putBack({ name, path, onProgress, signal }: ConversionCall): Promise<void> {
    const volumes = this.#volumes;
    const read = (): string => {
      volumes.checkUnused(name);
      return volumes.get(name)?.data ?? refuse(`it has no local volume ${name}`);
    };
    const data = read();
    await this.#copier.copy(volumes.sizes.of(name, data), signal, onProgress);
    const publish = (): void => {
      checkSame(data, read());
      this.#checkVacant(name, path);
      volumes.change(name, { returned: data });
      volumes.setPath(path, data);
    };
    await this.#request(signal, publish, COPY_MS);
  }

  async prepare(task: Task): Promise<Task> {
    for (const { name, path } of originsOf(task.spec)) {
      const returned = this.#returned(name, path);
      if (returned === undefined) continue;
      this.#volumes.checkUnused(path);
      if (returned !== this.#volumes.paths.get(path))
        refuse(`${path} has changed since volume ${name} was copied there`);
      this.#replaceByLink(name, path, task.id);
    }
    return task;
  }

  #originals(): readonly Directory[] {
    const { paths } = this.#volumes;
    return [...paths.keys()].flatMap((path) => {
      const link = paths.get(/^(.*)\.original-/.exec(path)?.[1] ?? "");
      return link?.startsWith(MOVED_LINK) ? { name: link.slice(MOVED_LINK.length), path } : [];
    });
  }

  /** Returns the text that was put back, unless a task has started on the volume since. */
  #returned(name: string, path: string): string | undefined {
    const data = this.#volumes.paths.get(path);
    return data === undefined || data.startsWith(MOVED_LINK)
      ? undefined
      : this.#volumes.get(name)?.returned;
  }

  #replaceByLink(name: string, path: string, id: string): string {
    const data = this.#volumes.paths.get(path) ?? "";
    const kept = data === "" ? "" : `${path}.original-${id.slice(-8)}`;
    if (kept !== "") this.#volumes.setPath(kept, data);
    this.#volumes.setPath(path, MOVED_LINK + name);
    // A test that overwrites the link stands for `putBack` and a later write. A real node would refuse those files.
    if (this.#volumes.has(name)) this.#volumes.change(name, { returned: data });
    return kept;
  }

  #checkVacant(name: string, path: string): void {
    const data = this.#volumes.paths.get(path) ?? "";
    if (data !== "" && data !== MOVED_LINK + name) refuse(`${path} has other files there`);
  }

  #possible(volume: string, totalBytes: number, checksRoom = true): Conversion {
    if (checksRoom && totalBytes >= this.#volumes.leftBytes) refuse("there is no room for a copy");
    return makeConversion({ step: "possible", volume, totalBytes });
  }
}

function checkSame(copy: string, source: string): void {
  if (copy !== source) throw new OperationalError("dataLoss", "the copy differs from the source");
}
