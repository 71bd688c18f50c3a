import type { DockerHttp } from "../docker/docker-http.ts";
import { engineNames } from "./attached-view.ts";
import { findContainer } from "./docker-endpoints.ts";

type AddressesByName = ReadonlyMap<string, readonly string[]>;

/** Resolves container names on the engine's own networks, for containers that bypass its resolver. */
export class LocalNames {
  readonly #http: DockerHttp;
  readonly #byNetwork = new Map<string, Promise<AddressesByName>>();

  constructor(http: DockerHttp) {
    this.#http = http;
  }

  /** Drops the cached names of one network, or of all. */
  invalidate(engineId?: string): void {
    if (engineId === undefined) this.#byNetwork.clear();
    else this.#byNetwork.delete(engineId);
  }

  async resolve(
    engineIds: readonly string[],
    name: string,
    signal: AbortSignal,
  ): Promise<readonly string[] | undefined> {
    for (const id of engineIds) {
      const names = this.#byNetwork.get(id) ?? this.#read(id, signal);
      this.#byNetwork.set(id, names);
      // External names must still resolve while the engine is down.
      const addresses = (await names.catch(() => void this.#byNetwork.delete(id)))?.get(name);
      if (addresses) return addresses;
    }
    return undefined;
  }

  async #read(engineId: string, signal: AbortSignal): Promise<AddressesByName> {
    const json = await this.#http.call({ path: `/networks/${engineId}` }, signal);
    const network = json.at("Name").text();
    const found = new Map<string, readonly string[]>();
    for (const [id] of json.at("Containers").entries()) {
      const container = await findContainer(this.#http, id, signal);
      if (container === undefined) continue;
      const endpoint = container.at("NetworkSettings", "Networks", network);
      const addresses = ["IPAddress", "GlobalIPv6Address"].flatMap(
        (field) => endpoint.at(field).text() || [],
      );
      for (const name of engineNames(container, network))
        found.set(name, [...(found.get(name) ?? []), ...addresses]);
    }
    return found;
  }
}
