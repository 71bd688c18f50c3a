import { ignoreNotFound } from "../../../base/errors.ts";
import { LABELS } from "../../../model/labels/table.ts";
import { pathOf, type DockerHttp } from "../docker/docker-http.ts";
import type { JsonView } from "../json-view.ts";
import { deepEqual } from "../../../base/object/deep-equal.ts";
import { SerialQueue } from "../../../system/async/serial-queue.ts";
import {
  bareConfig,
  bareHostConfig,
  idleScript,
  importEmptyImage,
  removeBareContainer,
} from "./bare-container.ts";

const IMAGE = "skein-prune-guard";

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
    const body = {
      ...bareConfig(idleScript(2 ** 31 - 1)),
      Image: IMAGE,
      Labels: { [LABELS.pruneGuard.key]: this.#owner },
      HostConfig: { ...bareHostConfig(names), RestartPolicy: { Name: "always" } },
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
    await importEmptyImage(this.#http, IMAGE, signal);
  }

  #remove(container: JsonView, signal: AbortSignal): Promise<void> {
    return removeBareContainer(this.#http, container.at("Id").text(), signal);
  }

  async #containers(signal: AbortSignal): Promise<readonly JsonView[]> {
    const filters = JSON.stringify({ label: [`${LABELS.pruneGuard.key}=${this.#owner}`] });
    const path = pathOf("/containers/json", { filters, all: "true" });
    return (await this.#http.call({ path }, signal)).items();
  }
}
