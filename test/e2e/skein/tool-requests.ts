// Runs in a container: `tool-requests.js SOCKET TOOL…` sends each tool's requests, and fails if a
// response lacks something that the tool needs.
import assert from "node:assert/strict";
import { resolve4 } from "node:dns/promises";
import { once } from "node:events";
import { request, type IncomingMessage } from "node:http";
import { isIP, type Socket } from "node:net";
import { hostname } from "node:os";
import { json } from "node:stream/consumers";

interface Network {
  Id: string;
  Scope: string;
  Ingress: boolean;
  Labels: Record<string, string>;
}
interface Container {
  Id: string;
  State: { Pid: number };
  Config: { Labels: Record<string, string> };
  NetworkSettings: { Networks: Record<string, { NetworkID: string; IPAddress: string }> };
}
interface Service {
  ID: string;
  Endpoint: { VirtualIPs?: { NetworkID: string }[] };
}
interface Task {
  NodeID: string;
  NetworksAttachments: { Network: { ID: string }; Addresses: string[] }[];
}
interface Node {
  Status: { Addr: string };
  ManagerStatus?: object;
}
interface Info {
  ServerVersion: string;
  Driver: string;
  Swarm: { NodeID: string; ControlAvailable: boolean };
}

const [socketPath = "", ...tools] = process.argv.slice(2);
assert.notEqual(socketPath, "");
const JSON_TYPE = { "Content-Type": "application/json" };

async function send(method: string, path: string, body?: object): Promise<IncomingMessage> {
  const call = request({ socketPath, method, path, headers: JSON_TYPE }).end(JSON.stringify(body));
  const [response] = (await once(call, "response")) as [IncomingMessage];
  assert.equal(response.statusCode, body ? 201 : 200, path);
  return response;
}

const prefix = `/v${String((await send("HEAD", "/_ping")).resume().headers["api-version"])}`;

async function get<T>(path: string, filters?: object): Promise<T> {
  const query = filters ? `?filters=${encodeURIComponent(JSON.stringify(filters))}` : "";
  return (await json(await send("GET", prefix + path + query))) as T;
}

const ownContainer = (): Promise<Container> => get(`/containers/${hostname()}/json`);

async function ownOverlay(): Promise<Network & { address: string }> {
  const endpoints = Object.values((await ownContainer()).NetworkSettings.Networks);
  const networks = await Promise.all(
    endpoints.map(async ({ NetworkID, IPAddress }) => {
      const network = await get<Network>(`/networks/${NetworkID}`);
      assert.equal(network.Id, NetworkID);
      return { ...network, address: IPAddress };
    }),
  );
  const [overlay, ...others] = networks.filter(
    ({ Scope, Ingress }) => Scope === "swarm" && !Ingress,
  );
  assert.ok(overlay && others.length === 0);
  return overlay;
}

async function traefik(): Promise<void> {
  await get("/version");
  const ids = (await get<Network[]>("/networks", { scope: { swarm: true } })).map(({ Id }) => Id);
  const backends: string[] = [];
  for (const { ID, Endpoint } of await get<Service[]>("/services")) {
    for (const { NetworkID } of Endpoint.VirtualIPs ?? []) assert.ok(ids.includes(NetworkID));
    const filters = { "desired-state": { running: true }, service: { [ID]: true } };
    for (const task of await get<Task[]>("/tasks", filters)) {
      assert.ok(isIP((await get<Node>(`/nodes/${task.NodeID}`)).Status.Addr));
      const known = task.NetworksAttachments.filter((each) => ids.includes(each.Network.ID));
      backends.push(...known.flatMap(({ Addresses }) => Addresses));
    }
  }
  assert.ok(backends.includes(`${(await ownOverlay()).address}/24`));
}

async function portainer(): Promise<void> {
  const { Swarm } = await get<Info>("/info");
  assert.ok(Swarm.NodeID);
  const { Id, Labels, address } = await ownOverlay();
  assert.ok(Labels["com.docker.stack.namespace"]);
  assert.ok((await get<Network[]>("/networks")).some((each) => each.Id === Id));
  const service = (await ownContainer()).Config.Labels["com.docker.swarm.service.name"] ?? "";
  assert.ok((await resolve4(`tasks.${service}.`)).includes(address));
  for (const path of ["/containers/json?all=1", "/images/json", "/volumes"]) await get(path);
  await openTerminal();
  if (!Swarm.ControlAvailable) return;
  assert.ok((await get<Node>(`/nodes/${Swarm.NodeID}`)).ManagerStatus);
  for (const path of ["/swarm", "/services", "/nodes"]) await get(path);
  assert.ok((await get<Task[]>("/tasks", { service: [service] })).length > 0);
}

/** Portainer's agent sends an empty Host header here. */
async function openTerminal(): Promise<void> {
  const exec = { Cmd: ["true"], Tty: true, AttachStdout: true };
  const { Id } = (await json(await send("POST", `/containers/${hostname()}/exec`, exec))) as {
    Id: string;
  };
  const headers = { ...JSON_TYPE, Host: "", Connection: "Upgrade", Upgrade: "tcp" };
  const call = request({
    socketPath,
    method: "POST",
    path: `/exec/${Id}/start`,
    headers,
    setHost: false,
  });
  call.on("response", ({ statusCode }) => assert.equal(statusCode, 101));
  const [, socket] = (await once(call.end('{"Tty":true}'), "upgrade")) as [unknown, Socket];
  socket.destroy();
}

async function caddy(): Promise<void> {
  (await send("GET", `${prefix}/events`)).destroy();
  const { Id } = await ownOverlay();
  const containers = await get<Container[]>("/containers/json");
  const endpoints = containers.flatMap((each) => Object.values(each.NetworkSettings.Networks));
  assert.ok(endpoints.some(({ NetworkID }) => NetworkID === Id));
  for (const path of ["/info", "/configs", "/services"]) await get(path);
}

async function cadvisor(): Promise<void> {
  const { ServerVersion, Driver } = await get<Info>("/info");
  assert.match(ServerVersion, /^[1-9]\d*\.\d+\.\d+/);
  assert.ok(Driver);
  assert.ok((await ownContainer()).State.Pid > 0);
}

for (const name of tools) {
  const tool = [traefik, portainer, caddy, cadvisor].find((each) => each.name === name);
  assert.ok(tool, name);
  await tool();
}
