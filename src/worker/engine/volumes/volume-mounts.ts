import { messageOf } from "../../../base/errors.ts";
import { isInside } from "../../../model/task/directories.ts";
import { pathOf, type DockerHttp } from "../docker/docker-http.ts";
import type { JsonView } from "../json-view.ts";
import { refusal } from "./directories.ts";
import { isPruneGuard } from "./prune-guard.ts";
import { nameOf } from "./volume-fields.ts";
import type { SavedLogs } from "../saved-logs.ts";

const TASK_LABEL = "com.docker.swarm.task.id";

/** Finds the containers that mount a volume or a path. */
export class VolumeMounts {
  readonly #http: DockerHttp;
  readonly #logs: SavedLogs | undefined;

  constructor(http: DockerHttp, logs?: SavedLogs) {
    this.#logs = logs;
    this.#http = http;
  }

  /** Ignores mounts of a parent, such as a monitor's `/`. The fingerprint detects their writes. */
  async binding(
    path: string,
    signal: AbortSignal,
    counts: (mount: JsonView) => boolean = () => true,
  ): Promise<readonly JsonView[]> {
    const volumes = (await this.#http.call({ path: "/volumes" }, signal)).at("Volumes").items();
    const devices = new Map(
      volumes.map((each) => [
        nameOf(each),
        each.at("Options", "device").text() || each.at("Mountpoint").text(),
      ]),
    );
    const isPart = (mount: JsonView): boolean =>
      counts(mount) &&
      isInside(devices.get(mount.at("Name").text()) ?? mount.at("Source").text(), path);
    const containers = await this.#http.call({ path: "/containers/json" }, signal);
    return containers.items().filter((each) => each.at("Mounts").items().some(isPart));
  }

  async containers(
    name: string,
    { all }: { readonly all: boolean },
    signal: AbortSignal,
  ): Promise<readonly JsonView[]> {
    const query = { filters: JSON.stringify({ volume: [name] }), all: String(all) };
    const containers = await this.#http.call({ path: pathOf("/containers/json", query) }, signal);
    return containers.items().filter((each) => !isPruneGuard(each));
  }

  /** Removes the stopped tasks' containers that mount the volume. Throws if any other container does. */
  async removeUsers(name: string, signal: AbortSignal): Promise<void> {
    checkNone(await this.containers(name, { all: false }, signal), `volume ${name}`);
    const users = await this.checkOnlyTasks(name, signal);
    const saveLogs = async (each: JsonView): Promise<void> =>
      this.#logs?.save(each.at("Labels", TASK_LABEL).text(), each.at("Id").text(), signal);
    await Promise.all(users.map(saveLogs));
    for (const each of users) await this.#removeContainer(each.at("Id").text(), signal);
  }

  /** Returns the containers that mount the volume, running or not. Throws if one of them is not a task's. */
  async checkOnlyTasks(name: string, signal: AbortSignal): Promise<readonly JsonView[]> {
    const containers = await this.containers(name, { all: true }, signal);
    const other = containers.find((each) => !each.at("Labels", TASK_LABEL).exists);
    if (other) throw refusal(`container ${containerName(other)} mounts volume ${name}: remove it`);
    return containers;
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
}

export function checkNone([user]: readonly JsonView[], used: string): void {
  if (user) throw refusal(`container ${containerName(user)} uses ${used}: stop it`);
}

export function containerName(container: JsonView): string {
  return container.at("Names").items()[0]?.text().slice(1) ?? container.at("Id").text();
}
