import { isInside } from "../../../model/task/directories.ts";
import { pathOf, type DockerHttp } from "../docker/docker-http.ts";
import type { JsonView } from "../json-view.ts";
import { refusal } from "./directories.ts";
import { isPruneGuard } from "./prune-guard.ts";
import { nameOf } from "./volume-fields.ts";

/** Finds the containers that mount a volume or a path. */
export class VolumeMounts {
  readonly #http: DockerHttp;

  constructor(http: DockerHttp) {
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
}

export function checkNone([user]: readonly JsonView[], used: string): void {
  if (user) throw refusal(`container ${containerName(user)} uses ${used}: stop it`);
}

export function containerName(container: JsonView): string {
  return container.at("Names").items()[0]?.text().slice(1) ?? container.at("Id").text();
}
