import { existsSync } from "node:fs";
import { OperationalError, ignoreNotFound } from "../../../base/errors.ts";
import { LABELS } from "../../../model/labels/table.ts";
import { pathOf, type DockerHttp } from "../docker/docker-http.ts";
import type { JsonView } from "../json-view.ts";
import { deepEqual } from "../../../base/object/deep-equal.ts";
import { SerialQueue } from "../../../system/async/serial-queue.ts";

/** An empty image, so that no registry is needed. The container runs the host's `sh` and `sleep`. */
const IMAGE = "skein-prune-guard";
const PROGRAM_DIRECTORIES = ["/bin", "/lib", "/lib64", "/usr"];

export function isPruneGuard(container: JsonView): boolean {
  return container.at("Labels", LABELS.pruneGuard.key).exists;
}

/**
 * An idle container that mounts volumes. A prune deletes stopped containers and then all unused
 * volumes, so only a running container protects them.
 */
export class PruneGuard {
  readonly #http: DockerHttp;
  readonly #owner: string;
  /** Each change replaces the container, so concurrent ones would mount each other's volumes again. */
  readonly #changes = new SerialQueue();
  readonly #removals = new Set<{ readonly name: string }>();

  constructor(http: DockerHttp, owner: string) {
    this.#http = http;
    this.#owner = owner;
  }

  async names(signal: AbortSignal): Promise<readonly string[]> {
    return (await this.#containers(signal))
      .filter((each) => each.at("State").text() === "running")
      .flatMap((each) => each.at("Mounts").items())
      .flatMap((mount) => mount.at("Name").text() || []);
  }

  /** `list` must return only volumes that exist, or the engine creates them. */
  protect(list: () => Promise<readonly string[]>, signal: AbortSignal): Promise<void> {
    return this.#changes.run(async () => {
      const leaving = [...this.#removals].map(({ name }) => name);
      const names = (await list()).filter((name) => !leaving.includes(name));
      await this.#set(names, signal);
    }, signal);
  }

  /** Leaves the volume unmounted while `remove` runs. */
  async without(name: string, remove: () => Promise<void>, signal: AbortSignal): Promise<void> {
    const removal = { name };
    this.#removals.add(removal);
    try {
      await this.#changes.run(async () => {
        const names = await this.names(signal);
        const others = names.filter((each) => each !== name);
        if (others.length < names.length) await this.#set(others, signal);
      }, signal);
      await remove();
    } finally {
      this.#removals.delete(removal);
    }
  }

  async #set(names: readonly string[], signal: AbortSignal): Promise<void> {
    if (names.length > 0 && deepEqual(names.toSorted(), (await this.names(signal)).toSorted()))
      return;
    const former = await this.#containers(signal);
    if (names.length > 0) await this.#start(names, signal);
    for (const each of former) await this.#remove(each, signal);
    if (names.length > 0 || former.length === 0) return;
    // Another daemon on this engine may still use the image.
    const request = { method: "DELETE", path: `/images/${IMAGE}` } as const;
    await this.#http.change(request, signal).catch(() => undefined);
  }

  async #start(names: readonly string[], signal: AbortSignal): Promise<void> {
    await this.#importImage(signal);
    const programs = PROGRAM_DIRECTORIES.filter((path) => existsSync(path));
    const body = {
      Image: IMAGE,
      // PID 1 ignores a signal without a handler. With live-restore, systemd would wait 90 s for it.
      Cmd: ["sh", "-c", `trap exit TERM; sleep ${2 ** 31 - 1} & wait`],
      User: "65534:65534",
      StopSignal: "SIGKILL",
      Labels: { [LABELS.pruneGuard.key]: this.#owner },
      HostConfig: {
        Binds: [
          ...programs.map((path) => `${path}:${path}:ro`),
          ...names.map((name) => `${name}:/volumes/${name}:ro,nocopy`),
        ],
        NetworkMode: "none",
        CapDrop: ["ALL"],
        SecurityOpt: ["no-new-privileges"],
        LogConfig: { Type: "none" },
        RestartPolicy: { Name: "always" },
      },
    };
    const request = { method: "POST", path: "/containers/create", body } as const;
    const created = await this.#http.change(request, signal);
    try {
      const path = `/containers/${created.at("Id").text()}/start`;
      await this.#http.change({ method: "POST", path }, signal);
    } catch (error) {
      await this.#remove(created, signal);
      throw error;
    }
  }

  async #importImage(signal: AbortSignal): Promise<void> {
    if (await this.#http.call({ path: `/images/${IMAGE}/json` }, signal).catch(ignoreNotFound))
      return;
    const path = pathOf("/images/create", { fromSrc: "-", repo: IMAGE });
    for await (const line of await this.#http.stream({ method: "POST", path }, signal)) {
      const error = line.at("error").text();
      if (error !== "") throw new OperationalError("failedPrecondition", error);
    }
  }

  async #remove(container: JsonView, signal: AbortSignal): Promise<void> {
    const path = `/containers/${container.at("Id").text()}?force=true`;
    await this.#http.change({ method: "DELETE", path }, signal).catch(ignoreNotFound);
  }

  async #containers(signal: AbortSignal): Promise<readonly JsonView[]> {
    const filters = JSON.stringify({ label: [`${LABELS.pruneGuard.key}=${this.#owner}`] });
    const path = pathOf("/containers/json", { filters, all: "true" });
    return (await this.#http.call({ path }, signal)).items();
  }
}
