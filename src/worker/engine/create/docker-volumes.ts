import { ignoreNotFound } from "../../../base/errors.ts";
import { isAnonymousVolume } from "../../../model/task/named-volumes.ts";
import { childController } from "../../../system/async/deadline.ts";
import { pathOf, type DockerHttp } from "../docker/docker-http.ts";
import type { EngineVolume, EngineVolumes } from "../engine.ts";

const EVENT_FILTERS = JSON.stringify({ type: ["volume"], event: ["create", "destroy", "prune"] });

export class DockerVolumes implements EngineVolumes {
  readonly #http: DockerHttp;

  constructor(http: DockerHttp) {
    this.#http = http;
  }

  async exists(name: string, signal: AbortSignal): Promise<boolean> {
    const path = `/volumes/${encodeURIComponent(name)}`;
    return (await this.#http.call({ path }, signal).catch(ignoreNotFound)) !== undefined;
  }

  async *watch(signal: AbortSignal): AsyncGenerator<readonly EngineVolume[]> {
    const { controller, release } = childController(signal);
    try {
      // Subscribe first, so that no change is missed after the list.
      const path = pathOf("/events", { filters: EVENT_FILTERS });
      const events = await this.#http.stream({ path }, controller.signal);
      yield await this.#list(signal);
      for await (const event of events) {
        if (!isAnonymousVolume(event.at("Actor", "ID").text())) yield await this.#list(signal);
      }
    } finally {
      controller.abort();
      release();
    }
  }

  async #list(signal: AbortSignal): Promise<readonly EngineVolume[]> {
    const response = await this.#http.call({ path: "/volumes" }, signal);
    return response
      .at("Volumes")
      .items()
      .map((volume) => ({
        name: volume.at("Name").text(),
        isPlain:
          volume.at("Driver").text() === "local" && volume.at("Options").entries().length === 0,
      }))
      .filter(({ name }) => !isAnonymousVolume(name));
  }
}
