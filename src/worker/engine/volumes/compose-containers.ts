import { type ComposeContainer, makeComposeContainer } from "../../../model/generated/types.ts";
import { splitReference } from "../../../model/images/reference.ts";
import { pathOf, type DockerHttp } from "../docker/docker-http.ts";
import type { Clock } from "../../../system/clock.ts";
import { DockerAdoptedContainers } from "./adopted-containers.ts";
import { ContainerFiles } from "./container-files.ts";
import { importEmptyImage } from "./bare-container.ts";
import { LABELS } from "../../../model/labels/table.ts";
import type { AdoptedContainers, EngineCompose } from "../engine-compose.ts";
import { STACK_LABEL } from "../../../model/labels/stack-labels.ts";
import { COMPOSE_LABELS, STAND_IN_HASH } from "../../../model/labels/compose-labels.ts";
import { isAnonymousVolume } from "../../../model/task/named-volumes.ts";
import type { JsonView } from "../json-view.ts";
import { checkNone, containerName } from "./volume-mounts.ts";

/** From this version of the API, Compose 1 cannot replace any container. */
const WITHOUT_CONTAINER_CONFIG = "1.45";
const LIVE_STATES = ["running", "paused", "restarting"];

export class ComposeContainers implements EngineCompose {
  readonly adopted: AdoptedContainers;
  readonly files: ContainerFiles;
  readonly #http: DockerHttp;

  constructor(
    http: DockerHttp,
    clock: Clock,
    volumesRoot: (signal: AbortSignal) => Promise<string>,
  ) {
    this.#http = http;
    this.files = new ContainerFiles(http, volumesRoot);
    this.adopted = new DockerAdoptedContainers(http, clock, this.files);
  }

  async running(
    project: string,
    of: "compose" | "services",
    signal: AbortSignal,
  ): Promise<readonly string[]> {
    const found =
      of === "compose"
        ? await this.#list(project, signal)
        : await this.#labelled([`${STACK_LABEL}=${project}`, LABELS.owner.key], signal);
    return found.filter(isLive).map(containerName);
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
    checkNone(present.filter(isLive), "the project's name");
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
    const listed = await this.#labelled(label, signal);
    return listed.filter((each) => !each.at("Labels", LABELS.owner.key).exists);
  }

  async #labelled(label: readonly string[], signal: AbortSignal): Promise<readonly JsonView[]> {
    const query = { all: "true", filters: JSON.stringify({ label }) };
    return (await this.#http.call({ path: pathOf("/containers/json", query) }, signal)).items();
  }

  /** Compose 1 finds the paths of anonymous volumes in the image's `ContainerConfig`, which only a commit fills. */
  async #imageWith(paths: readonly string[], signal: AbortSignal): Promise<string> {
    const Image = await importEmptyImage(this.#http, "", signal);
    if (await this.#http.supports(WITHOUT_CONTAINER_CONFIG)) return Image;
    const post = async (path: string, body: object): Promise<string> =>
      (await this.#http.change({ method: "POST", path, body }, signal)).at("Id").text();
    const Volumes = Object.fromEntries(paths.map((path) => [path, {}]));
    const body = { Image, Cmd: ["none"], Volumes, HostConfig: { NetworkMode: "none" } };
    const container = await post("/containers/create", body);
    return post(pathOf("/commit", { container }), {}).finally(() =>
      this.#http.change({ method: "DELETE", path: `/containers/${container}?v=1` }, signal),
    );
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
      Image: await this.#imageWith(Object.keys(volumes), signal),
      Cmd: ["run docker compose up"],
      Labels: {
        ...labels,
        [COMPOSE_LABELS.project]: project,
        [COMPOSE_LABELS.oneOff]: "False",
        [COMPOSE_LABELS.configHash]: STAND_IN_HASH,
        // Compose 1 fails without one.
        [COMPOSE_LABELS.version]: "2.0.0",
      },
      HostConfig: { Mounts, NetworkMode: "none" },
    };
    await this.#http.change(
      { method: "POST", path: pathOf("/containers/create", { name }), body },
      signal,
    );
  }
}

function isLive(container: JsonView): boolean {
  return LIVE_STATES.includes(container.at("State").text());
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
