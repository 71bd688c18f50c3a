import { type ComposeContainer, makeComposeContainer } from "../../../model/generated/types.ts";
import { splitReference } from "../../../model/images/reference.ts";
import { pathOf, type DockerHttp } from "../docker/docker-http.ts";
import { importEmptyImage } from "./bare-container.ts";
import { LABELS } from "../../../model/labels/table.ts";
import type { EngineCompose } from "../engine.ts";
import { COMPOSE_LABELS, STAND_IN_HASH } from "../../../model/labels/compose-labels.ts";
import { isAnonymousVolume } from "../../../model/task/named-volumes.ts";
import type { JsonView } from "../json-view.ts";
import { checkNone, containerName } from "./volume-mounts.ts";

const LIVE_STATES = ["running", "paused", "restarting"];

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

  async leave(
    project: string,
    wanted: readonly ComposeContainer[],
    signal: AbortSignal,
  ): Promise<void> {
    const present = await this.#list(project, signal);
    checkNone(
      present.filter((each) => LIVE_STATES.includes(each.at("State").text())),
      "the project's name",
    );
    const standIns = new Map<string, ComposeContainer>();
    for (const each of [...present.map(standInOf), ...wanted]) {
      const key = [COMPOSE_LABELS.service, COMPOSE_LABELS.number]
        .map((label) => each.labels[label])
        .join();
      standIns.set(key, { ...each, volumes: { ...standIns.get(key)?.volumes, ...each.volumes } });
    }
    for (const each of present)
      await this.#http.change(
        { method: "DELETE", path: `/containers/${each.at("Id").text()}` },
        signal,
      );
    for (const each of standIns.values())
      if (Object.keys(each.volumes).length > 0) await this.#create(project, each, signal);
  }

  async #list(project: string, signal: AbortSignal): Promise<readonly JsonView[]> {
    // A task inherits only the project's label from an image that Compose has built.
    const label = [`${COMPOSE_LABELS.project}=${project}`, `${COMPOSE_LABELS.oneOff}=False`];
    const query = { all: "true", filters: JSON.stringify({ label }) };
    const listed = await this.#http.call({ path: pathOf("/containers/json", query) }, signal);
    return listed.items().filter((each) => !each.at("Labels", LABELS.owner.key).exists);
  }

  async #create(
    project: string,
    { name, labels, volumes }: ComposeContainer,
    signal: AbortSignal,
  ): Promise<void> {
    const Mounts = Object.entries(volumes).map(([Target, Source]) => ({
      Type: "volume",
      Source,
      Target,
    }));
    const body = {
      Image: await importEmptyImage(this.#http, "", signal),
      Cmd: ["run docker compose up"],
      Labels: {
        ...labels,
        [COMPOSE_LABELS.project]: project,
        [COMPOSE_LABELS.oneOff]: "False",
        [COMPOSE_LABELS.configHash]: STAND_IN_HASH,
      },
      HostConfig: { Mounts, NetworkMode: "none" },
    };
    await this.#http.change(
      { method: "POST", path: pathOf("/containers/create", { name }), body },
      signal,
    );
  }
}

function standInOf(container: JsonView): ComposeContainer {
  const labels = [COMPOSE_LABELS.service, COMPOSE_LABELS.number].map(
    (label) => [label, container.at("Labels", label).text()] as const,
  );
  const volumes = container
    .at("Mounts")
    .items()
    .map((each) => [each.at("Destination").text(), each.at("Name").text()] as const)
    .filter(([, name]) => isAnonymousVolume(name));
  return makeComposeContainer({
    name: containerName(container),
    labels: Object.fromEntries(labels),
    volumes: Object.fromEntries(volumes),
  });
}
