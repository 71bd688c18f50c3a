// Restores containers without Compose, whose files may have changed, or be on another machine.

import { ignoreNotFound } from "../../../base/errors.ts";
import type { AdoptedContainer } from "../../../model/generated/types.ts";
import { LABELS } from "../../../model/labels/table.ts";
import { isAnonymousVolume } from "../../../model/task/named-volumes.ts";
import { SerialQueue } from "../../../system/async/serial-queue.ts";
import type { Clock } from "../../../system/clock.ts";
import { pathOf, type DockerHttp } from "../docker/docker-http.ts";
import type { AdoptedContainers } from "../engine-compose.ts";
import { JsonView } from "../json-view.ts";
import type { ContainerFiles } from "./container-files.ts";
import { refusal } from "./directories.ts";

/** After this, a container's dependents start although it is not healthy yet. */
const HEALTHY_MS = 60_000;
const POLL_MS = 200;
const NETWORK_FIELDS = [
  "Name",
  "Driver",
  "EnableIPv6",
  "IPAM",
  "Internal",
  "Attachable",
  "Options",
  "Labels",
];

export class DockerAdoptedContainers implements AdoptedContainers {
  readonly #http: DockerHttp;
  readonly #clock: Clock;
  readonly #files: ContainerFiles;
  readonly #orders = new SerialQueue();

  constructor(http: DockerHttp, clock: Clock, files: ContainerFiles) {
    this.#http = http;
    this.#clock = clock;
    this.#files = files;
  }

  inTurn<T>(work: () => Promise<T>, signal: AbortSignal): Promise<T> {
    return this.#orders.run(work, signal);
  }

  async stop({ id, details }: AdoptedContainer, signal: AbortSignal): Promise<void> {
    if (!(await this.#find(`/containers/${id}/json`, signal))) return;
    await this.#post(`/containers/${id}/update`, { RestartPolicy: { Name: "no" } }, signal);
    const extraMs = 1000 * Math.max(0, parse(details).at("Config", "StopTimeout").number());
    await this.#http.change({ method: "POST", path: `/containers/${id}/stop`, extraMs }, signal);
  }

  async remove(container: AdoptedContainer, signal: AbortSignal): Promise<string> {
    const path = `/containers/${container.id}`;
    const present = await this.#find(`${path}/json`, signal);
    if (present) {
      await this.#files.save(container, present, signal);
      await this.#http.change({ method: "DELETE", path }, signal);
    }
    return this.#files.find(container, signal);
  }

  async restore(
    container: AdoptedContainer,
    copies: Readonly<Record<string, string>>,
    signal: AbortSignal,
  ): Promise<void> {
    const details = parse(container.details);
    const path = `/containers/${encodeURIComponent(container.name)}`;
    const current = new Map<string, string>();
    for (const [name, copy] of Object.entries(copies))
      if (container.volumes.includes(name) && (await this.#find(`/volumes/${copy}`, signal)))
        current.set(name, copy);
    if (current.size > 0) await this.remove(container, signal);
    const present = await this.#find(`${path}/json`, signal);
    if (!present) await this.#create(container.name, details, current, signal);
    const RestartPolicy = details.at("HostConfig", "RestartPolicy").fields();
    await this.#post(`${path}/update`, { RestartPolicy }, signal);
    if (present?.at("State", "Running").isTrue()) return;
    if (present?.at("Id").text() !== container.id) await this.#files.putBack(container, signal);
    await this.#connect(container.name, details, signal);
    if (container.wasRunning) await this.#post(`${path}/start`, undefined, signal);
  }

  async untilChecked({ name }: AdoptedContainer, signal: AbortSignal): Promise<void> {
    const endMs = this.#clock.monotonicMs() + HEALTHY_MS;
    while (this.#clock.monotonicMs() < endMs) {
      const found = await this.#find(`/containers/${encodeURIComponent(name)}/json`, signal);
      if (found?.at("State", "Health", "Status").text() !== "starting") return;
      await this.#clock.sleep(POLL_MS, signal);
    }
  }

  async removeNetwork(details: string, signal: AbortSignal): Promise<void> {
    const path = `/networks/${encodeURIComponent(parse(details).at("Id").text())}`;
    await this.#http.change({ method: "DELETE", path }, signal).catch(ignoreNotFound);
  }

  async restoreNetwork(details: string, signal: AbortSignal): Promise<void> {
    const network = parse(details);
    const name = network.at("Name").text();
    const present = await this.#find(`/networks/${encodeURIComponent(name)}`, signal);
    if (present?.at("Labels", LABELS.swarmNetwork.key).exists)
      throw refusal(`it still has the overlay ${name}: remove the containers that use it`);
    const fields = Object.entries(network.fields()).filter(([key]) => NETWORK_FIELDS.includes(key));
    if (!present) await this.#post("/networks/create", Object.fromEntries(fields), signal);
  }

  async #create(
    name: string,
    details: JsonView,
    copies: ReadonlyMap<string, string>,
    signal: AbortSignal,
  ): Promise<void> {
    const anonymous = details
      .at("Mounts")
      .items()
      .map((each) => ({ Source: each.at("Name").text(), Target: each.at("Destination").text() }))
      .filter(({ Source }) => isAnonymousVolume(Source))
      .map(({ Source, Target }) => ({
        Type: "volume",
        Source: copies.get(Source) ?? Source,
        Target,
      }));
    const isOther = (target: string | undefined): boolean =>
      anonymous.every(({ Target }) => Target !== target);
    const host = details.at("HostConfig");
    const others = host
      .at("Mounts")
      .items()
      .filter((each) => isOther(each.at("Target").text()));
    // Compose 1 passes an anonymous volume on to the next container in this list.
    const Binds = host
      .at("Binds")
      .items()
      .map((each) => each.text())
      .filter((each) => isOther(each.split(":")[1]));
    const Mounts = [...others.map((each) => each.fields()), ...anonymous];
    const body = {
      ...details.at("Config").fields(),
      Image: details.at("Image").text(),
      HostConfig: { ...host.fields(), Binds, Mounts },
    };
    await this.#post(pathOf("/containers/create", { name }), body, signal);
  }

  /** Disconnects first: a kept container still refers to the IDs of the removed networks. */
  async #connect(Container: string, details: JsonView, signal: AbortSignal): Promise<void> {
    for (const [name, endpoint] of details.at("NetworkSettings", "Networks").entries()) {
      if (["host", "none"].includes(name)) continue;
      const path = `/networks/${encodeURIComponent(name)}`;
      const { Aliases, IPAMConfig, Links } = endpoint.fields();
      const EndpointConfig = { Aliases, IPAMConfig, Links };
      await this.#post(`${path}/disconnect`, { Container, Force: true }, signal).catch(
        () => undefined,
      );
      await this.#post(`${path}/connect`, { Container, EndpointConfig }, signal);
    }
  }

  #find(path: string, signal: AbortSignal): Promise<JsonView | undefined> {
    return this.#http.call({ path }, signal).catch(ignoreNotFound);
  }

  async #post(path: string, body: unknown, signal: AbortSignal): Promise<void> {
    await this.#http.change({ method: "POST", path, body }, signal);
  }
}

function parse(details: string): JsonView {
  return JsonView.parseStrict(details, "the stored description of a container or network");
}
