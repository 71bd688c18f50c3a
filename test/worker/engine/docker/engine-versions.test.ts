import { json } from "node:stream/consumers";
import test from "ava";
import {
  makeMount,
  makeMount_VolumeOptions,
  makeSecretReference,
} from "../../../../src/model/generated/types.ts";
import { realClock } from "../../../../src/system/real/clock.ts";
import { DockerEngine } from "../../../../src/worker/engine/docker/docker.ts";
import { JsonView } from "../../../../src/worker/engine/json-view.ts";
import { StandInEngine } from "../../../api/support/stand-in-engine.ts";
import { engineTask } from "../../../conformance/engine-fixture.ts";

const NEVER = new AbortController().signal;
const log = { debug() {}, info() {}, warn() {}, error() {}, child: () => log };

/** Runs `action` against a fake engine without containers, and returns the body of its last POST. */
async function lastPost(
  apiVersion: string,
  action: (engine: DockerEngine, server: StandInEngine) => Promise<void>,
  info: object = {},
): Promise<JsonView> {
  await using server = await StandInEngine.open(apiVersion);
  let body: Promise<unknown> | undefined;
  server.handler = (request, response) => {
    const { method, url = "" } = request;
    if (method === "POST")
      body = json(request)
        .catch(() => undefined)
        .finally(() => response.end("{}"));
    else if (url.includes("/events")) response.flushHeaders();
    else if (url.endsWith("/plugins")) response.writeHead(403).end();
    else if (url.includes("/images/")) response.end(`{"Id":"sha256:${"a".repeat(64)}"}`);
    else response.end(JSON.stringify(url.endsWith("/info") ? info : []));
  };
  const engine = new DockerEngine({
    socketPath: server.socket,
    owner: "owner",
    memoryDirectory: "/memory",
    clock: realClock,
    log,
  });
  await action(engine, server).finally(() => engine.close());
  return new JsonView(await body);
}

for (const [apiVersion, ingress, mode] of [
  ["1.57", true, "nat-unprotected"],
  ["1.57", false, ""],
  ["1.47", true, ""],
] as const) {
  test(`DockerNetworks: API ${apiVersion}, ingress ${ingress}: the gateway mode is "${mode}"`, async (t) => {
    const network = {
      networkId: "n",
      name: "n",
      bridge: "skb1",
      subnets: [],
      gateways: [],
      mtu: 1450,
      internal: false,
    };

    const body = await lastPost(apiVersion, ({ networks }) =>
      networks.create(network, NEVER, { ingress }),
    );

    t.is(body.at("Name").text(), "n");
    t.is(body.at("Options", "com.docker.network.bridge.gateway_mode_ipv4").text(), mode);
  });
}

test("DockerEngine: with SELinux, a secret gets the container's private label", async (t) => {
  const task = engineTask({
    image: "web",
    secrets: [
      makeSecretReference({
        secretId: "s",
        secretName: "key",
        file: { name: "key", uid: "7", gid: "8", mode: 0o400 },
      }),
    ],
  });
  const info = { SecurityOptions: ["name=seccomp,profile=builtin", "name=selinux"] };

  const body = await lastPost("1.57", (engine) => engine.prepare(task, NEVER), info);

  t.is(
    body.at("HostConfig", "Binds").items()[0]?.text(),
    `/memory/${task.id}/0:/run/secrets/key:ro,Z`,
  );
  t.false(body.at("HostConfig", "Mounts").exists);
});

test("DockerEngine: describes a node whose engine denies the plugin list", async (t) => {
  const check = async (engine: DockerEngine): Promise<void> => {
    t.like(await engine.describe(NEVER), { hostname: "h1" });
  };
  await lastPost("1.57", check, { Name: "h1" });
});

test("DockerEngine: pulls a name that looks like an id, but not an abbreviated id", async (t) => {
  await lastPost("1.57", async (engine, { requests }) => {
    for (const image of ["aaaaaaaaaaaa", "sha256:aaaaaaaaaaaa", "bbbbbbbbbbbb"])
      await engine.prepare(engineTask({ image }), NEVER);
    const pulled = requests.flatMap(({ url = "" }) => /fromImage=(\w+)/.exec(url)?.[1] ?? []);
    t.deepEqual(pulled, ["bbbbbbbbbbbb"]);
  });
});

test("DockerEngine: warns about a mount option that the engine is too old for", async (t) => {
  const volumeOptions = makeMount_VolumeOptions({ subpath: "a" });
  const task = engineTask({ mounts: [makeMount({ target: "/data", volumeOptions })] });
  await lastPost("1.44", async (engine) => {
    t.regex((await engine.warnings(task, NEVER)).join(), /volume-subpath of mount \/data: .* 26/);
  });
  await lastPost("1.45", async (engine) => {
    t.deepEqual(await engine.warnings(task, NEVER), []);
  });
});
