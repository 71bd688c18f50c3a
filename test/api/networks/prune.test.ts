import test from "ava";
import {
  makeAnnotations,
  makeNetwork,
  makeNetworkSpec,
} from "../../../src/model/generated/types.ts";
import { bridgeLabels } from "../../../src/model/host-bridge.ts";
import { ApiScene } from "../support/api-scene.ts";
import { StandInEngine } from "../support/stand-in-engine.ts";

const NETWORKS = Object.entries({
  ingress: { Labels: { "io.skein.network": "n1" } },
  busy: {},
  config: { ConfigOnly: true },
  plain: { Labels: null },
  kept: { Labels: { x: "1" } },
  recent: { Labels: { y: "2" }, Created: "2999-01-01T00:00:00.123456789Z" },
}).map(([Name, fields]) => ({ Id: Name, Name, Created: "2020-01-01T00:00:00Z", ...fields }));

test("network prune: label! spares the bridges of overlays, and the other filters still apply", async (t) => {
  await using engine = await StandInEngine.open("1.47");
  engine.handler = ({ method, url = "" }, response) => {
    if (method === "GET") response.end(JSON.stringify(NETWORKS));
    else response.writeHead(url.endsWith("/busy") ? 403 : 204).end();
  };
  await using scene = await ApiScene.open(engine.socket);
  const prune = (filters: object): ReturnType<ApiScene["post"]> =>
    scene.request({
      method: "POST",
      path: `/networks/prune?filters=${encodeURIComponent(JSON.stringify({ "label!": ["x"], ...filters }))}`,
    });

  for (const filters of [{ until: ["soon"] }, { until: ["1h", "2h"] }, { name: ["plain"] }])
    t.is((await prune(filters)).status, 400);
  for (const until of ["24h", "1700000000", "2024-01-02", "2024-01-02T15:04:05.5+02:00"])
    t.deepEqual((await prune({ until: [until] })).json(), { NetworksDeleted: ["plain"] }, until);
  for (const [filters, NetworksDeleted] of [
    [{}, ["plain", "recent"]],
    [{ label: ["y=2"] }, ["recent"]],
    [{ "label!": ["x=2"] }, ["plain", "kept", "recent"]],
    [{ "label!": ["x", "y"] }, ["plain", "kept", "recent"]],
  ] as const)
    t.deepEqual((await prune(filters)).json(), { NetworksDeleted });
});

test("network prune: spares a host bridge that a swarm network stands for", async (t) => {
  await using engine = await StandInEngine.open("1.47");
  engine.handler = ({ method }, response) => {
    if (method === "GET") response.end(JSON.stringify(NETWORKS.slice(3, 5)));
    else response.writeHead(204).end();
  };
  await using scene = await ApiScene.managing(engine.socket);
  const labels = bridgeLabels({ name: "plain", nodeId: "n1" });
  const spec = makeNetworkSpec({ annotations: makeAnnotations({ name: "shop_bridge", labels }) });
  await scene.node.write((tx) => tx.create("network", makeNetwork({ id: "record", spec })));

  const response = await scene.request({ method: "POST", path: "/networks/prune" });

  t.deepEqual(response.json(), { NetworksDeleted: ["kept", "shop_bridge"] });
});
