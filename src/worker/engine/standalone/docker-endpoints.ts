import type { FSWatcher } from "node:fs";
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { OperationalError, messageOf, ignoreNotFound } from "../../../base/errors.ts";
import { parseRequestedNetworks } from "../../../model/labels/requested-networks.ts";
import { configuredAddresses, usesReservation } from "../../../model/labels/reservation.ts";
import { LABELS } from "../../../model/labels/table.ts";
import { hardwareAddress, preferIpv4 } from "../../overlay/addresses.ts";
import { TASK_ID_LABEL } from "../docker/docker-events.ts";
import { pathOf, type DockerHttp } from "../docker/docker-http.ts";
import type { EngineNetworks } from "../engine-networks.ts";
import type { JsonView } from "../json-view.ts";
import type { ContainerEndpoints, ContainerState, Endpoint } from "./container-endpoints.ts";
import { keepNameservers, restoreNameservers } from "./resolv-conf.ts";

const BUILT_IN = new Set(["default", "bridge", "host", "none"]);
const HOST_RESOLV_CONFS = ["/etc/resolv.conf", "/run/systemd/resolve/resolv.conf"];
const EVENTS = JSON.stringify({
  type: ["container", "network"],
  event: ["start", "die", "destroy", "rename", "disconnect"],
});

/** Relies on the engine accepting unknown networks for a container that is not running. */
export class DockerEndpoints implements ContainerEndpoints {
  readonly #http: DockerHttp;
  readonly #overlays: Pick<EngineNetworks, "list">;
  readonly #watchers = new Map<string, FSWatcher>();
  #dataRoot: string | undefined;

  constructor(http: DockerHttp, overlays: Pick<EngineNetworks, "list">) {
    this.#http = http;
    this.#overlays = overlays;
  }

  async inspect(reference: string, signal: AbortSignal): Promise<ContainerState | undefined> {
    const json = await findContainer(this.#http, reference, signal);
    if (json === undefined) return undefined;
    const policy = json.at("HostConfig", "RestartPolicy", "Name").text();
    return {
      id: json.at("Id").text(),
      name: json.at("Name").text().slice(1),
      hostname: json.at("Config", "Hostname").text(),
      isRunning: json.at("State", "Running").isTrue(),
      startsWithEngine: policy === "always" || policy === "unless-stopped",
      autoRemove: json.at("HostConfig", "AutoRemove").isTrue(),
      networks: Object.keys(json.at("NetworkSettings", "Networks").fields()),
      endpoints: await this.#swarmEndpoints(json, signal),
    };
  }

  async connect(id: string, { network, settings }: Endpoint, signal: AbortSignal): Promise<void> {
    // The other fields describe an earlier run, possibly on a bridge that no longer exists.
    const { IPAMConfig, Aliases, Links, DriverOpts, GwPriority } = settings;
    const MacAddress = hardwareAddress(configuredAddresses(settings));
    const EndpointConfig = { IPAMConfig, Aliases, Links, DriverOpts, GwPriority, MacAddress };
    const path = `/networks/${encodeURIComponent(network)}/connect`;
    await this.#http.change(
      { method: "POST", path, body: { Container: id, EndpointConfig } },
      signal,
    );
  }

  async assignsRandomMacs(): Promise<boolean> {
    return (await this.#http.supports("1.48")) && !(await this.#http.supports("1.54"));
  }

  async disconnect(id: string, network: string, signal: AbortSignal): Promise<void> {
    const path = `/networks/${encodeURIComponent(network)}/disconnect`;
    await this.#http.change({ method: "POST", path, body: { Container: id, Force: true } }, signal);
  }

  async remove(id: string, signal: AbortSignal): Promise<void> {
    await this.#http.change({ method: "DELETE", path: `/containers/${id}?v=true` }, signal);
  }

  async syncResolver(id: string, signal: AbortSignal): Promise<void> {
    const json = await findContainer(this.#http, id, signal);
    if (json === undefined) return;
    const gateways = (await this.#overlays.list(signal))
      .filter(
        ({ name }) => name !== "ingress" && json.at("NetworkSettings", "Networks", name).exists,
      )
      .flatMap((each) => each.gateways);
    await this.#setNameservers(json, preferIpv4(gateways), signal);
  }

  async restoreResolver(id: string, signal: AbortSignal): Promise<void> {
    const json = await findContainer(this.#http, id, signal);
    if (json) await this.#setNameservers(json, [], signal);
  }

  async #setNameservers(
    json: JsonView,
    gateways: readonly string[],
    signal: AbortSignal,
  ): Promise<void> {
    const id = json.at("Id").text();
    // `ResolvConfPath` is empty before the first start, and may name a file that the user mounted.
    this.#dataRoot ??= (await this.#http.call({ path: "/info" }, signal))
      .at("DockerRootDir")
      .text();
    const path = join(this.#dataRoot, "containers", id, "resolv.conf");
    this.releaseResolver(id);
    try {
      if (gateways.length > 0) this.#watchers.set(id, keepNameservers(path, gateways.toSorted()));
      else restoreNameservers(path, await upstreamsOf(json));
    } catch (error) {
      const text = `Cannot set the container's nameservers: ${messageOf(error)}. skeind needs write access to ${path}`;
      throw new OperationalError("internal", text, { cause: error });
    }
  }

  releaseResolver(id: string): void {
    this.#watchers.get(id)?.close();
    this.#watchers.delete(id);
  }

  async follow(
    onOpen: () => void,
    onChange: (id: string, isStart: boolean) => void,
    signal: AbortSignal,
  ): Promise<void> {
    const events = await this.#http.stream(
      { path: pathOf("/events", { filters: EVENTS }) },
      signal,
    );
    this.#dataRoot = undefined;
    onOpen();
    for (const each of (await this.#http.call({ path: "/containers/json" }, signal)).items())
      onChange(each.at("Id").text(), !each.at("Labels", TASK_ID_LABEL).exists);
    for await (const event of events) {
      const attributes = event.at("Actor", "Attributes");
      const id =
        event.at("Type").text() === "network"
          ? attributes.at("container")
          : event.at("Actor", "ID");
      onChange(
        id.text(),
        event.at("Action").text() === "start" && !attributes.at(TASK_ID_LABEL).exists,
      );
    }
  }

  close(): void {
    for (const id of this.#watchers.keys()) this.releaseResolver(id);
  }

  async #swarmEndpoints(json: JsonView, signal: AbortSignal): Promise<readonly Endpoint[]> {
    const endpoints = json
      .at("NetworkSettings", "Networks")
      .entries()
      .filter(([network]) => !BUILT_IN.has(network))
      .map(([network, each]) => ({ network, settings: each.fields() }));
    const reserved = endpoints.filter(({ settings }) => usesReservation(settings));
    const labels = json.at("Config", "Labels");
    const isSettled = json.at("State", "Running").isTrue() || labels.at(TASK_ID_LABEL).exists;
    if (isSettled || reserved.length === endpoints.length) return reserved;
    const labelled = parseRequestedNetworks(labels.at(LABELS.network.key).text());
    const networks = (await this.#http.call({ path: "/networks" }, signal)).items();
    return endpoints.filter(({ network, settings }) => {
      if (usesReservation(settings)) return true;
      const known =
        networks.find((each) => each.at("Name").text() === network) ??
        networks.find((each) => each.at("Id").text().startsWith(network));
      const swarmId = known?.at("Labels", LABELS.swarmNetwork.key).text();
      return swarmId !== "" && !labelled.some((each) => [network, swarmId].includes(each.network));
    });
  }
}

export async function findContainer(
  http: DockerHttp,
  reference: string,
  signal: AbortSignal,
): Promise<JsonView | undefined> {
  const path = `/containers/${encodeURIComponent(reference)}/json`;
  return http.call({ path }, signal).catch(ignoreNotFound);
}

/** Returns the nameservers from `--dns`, or those of the host that a container can reach. */
async function upstreamsOf(json: JsonView): Promise<readonly string[]> {
  const own = json
    .at("HostConfig", "Dns")
    .items()
    .map((each) => each.text());
  if (own.length > 0) return own;
  const texts = await Promise.all(
    HOST_RESOLV_CONFS.map((path) => readFile(path, "utf8").catch(() => "")),
  );
  return [...new Set(texts.join("\n").match(/(?<=^nameserver\s+)(?!127\.|::1$)\S+/gm))];
}
