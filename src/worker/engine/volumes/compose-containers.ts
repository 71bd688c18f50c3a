import { errorCodeOf } from "../../../base/errors.ts";
import type { ComposeContainer } from "../../../model/generated/types.ts";
import { splitReference } from "../../../model/images/reference.ts";
import { pathOf, type DockerHttp } from "../docker/docker-http.ts";
import { importEmptyImage } from "./bare-container.ts";
import { LABELS } from "../../../model/labels/table.ts";
import type { EngineCompose } from "../engine.ts";

export class ComposeContainers implements EngineCompose {
  readonly #http: DockerHttp;

  constructor(http: DockerHttp) {
    this.#http = http;
  }

  async tag({ image, imageName: name }: ComposeContainer, signal: AbortSignal): Promise<void> {
    const { tag } = splitReference(name);
    const repo = name.endsWith(`:${tag}`) ? name.slice(0, -tag.length - 1) : name;
    const path = pathOf(`/images/${encodeURIComponent(image)}/tag`, { repo, tag: tag || "latest" });
    await this.#http.change({ method: "POST", path }, signal);
  }

  async overlays(signal: AbortSignal): Promise<readonly string[]> {
    const filters = JSON.stringify({ label: [LABELS.swarmNetwork.key] });
    const networks = await this.#http.call({ path: pathOf("/networks", { filters }) }, signal);
    return networks.items().map((each) => each.at("Name").text());
  }

  async leave({ name, labels, volumes }: ComposeContainer, signal: AbortSignal): Promise<void> {
    const Mounts = Object.entries(volumes).map(([Target, Source]) => ({
      Type: "volume",
      Source,
      Target,
    }));
    const body = {
      Image: await importEmptyImage(this.#http, "", signal),
      Cmd: ["run docker compose up"],
      Labels: labels,
      HostConfig: { Mounts, NetworkMode: "none" },
    };
    const path = pathOf("/containers/create", { name });
    await this.#http.change({ method: "POST", path, body }, signal).catch((error: unknown) => {
      // An earlier leader's order has made it.
      if (errorCodeOf(error) !== "alreadyExists") throw error;
    });
  }
}
