import test from "ava";
import { VOLUMES_PATH } from "../../../../src/features/volumes/cli/volume-client.ts";
import { service } from "../../../cli/cluster.ts";
import { skein } from "../../../cli/run-in-process.ts";

const NODE_IDS = ["0k3xq7v1m9c2b8z5w4n6p0r7t", "9h2jf5d8s1a4g7l0e3y6u2i42"];
const OWN = ["shop_agent.state.1", ...NODE_IDS.map((id) => `shop_agent.state.${id}`)];
const OTHERS = ["shop_agent.state.old", `shop_agent.state.x${NODE_IDS[0]}`, "shop_agent.state.a.1"];

const STACK = { "com.docker.stack.namespace": "shop" };
const MOUNT = {
  Type: "volume",
  Source: "shop_agent.state.{{.Task.Slot}}",
  Target: "/state",
  VolumeOptions: { Labels: STACK },
} as const;

for (const [mode, Mode] of [
  ["global", { Global: {} }],
  ["replicated-job", { ReplicatedJob: { TotalCompletions: 1 } }],
] as const) {
  test(`down -v: deletes the anonymous volumes that a ${mode} service has per node`, async (t) => {
    const TaskTemplate = { ContainerSpec: { Image: "a", Mounts: [MOUNT] } };
    let services = [service({ Name: "shop_agent", Labels: STACK, Mode, TaskTemplate })];
    const Copies = [{ NodeID: "n1", Hostname: "h1", Role: "other" }];
    const empty = ["tasks", "networks", "secrets", "configs", "nodes"];
    const text = `services: {agent: {image: a, volumes: [/state], deploy: {mode: ${mode}}}}`;

    const { code, stdout, stderr } = await skein(["down", "-v"], {
      folder: "/shop",
      files: { "/shop/compose.yaml": text },
      routes: {
        ...Object.fromEntries(empty.map((kind) => [`GET /${kind}`, { json: [] }])),
        ...Object.fromEntries(OWN.map((name) => [`DELETE ${VOLUMES_PATH}/${name}`, { json: [] }])),
        "GET /info": { json: { Swarm: { NodeID: "n1" } } },
        "GET /services": () => ({ json: services }),
        "DELETE /services/service1": () => {
          services = [];
          return { json: undefined };
        },
        [`GET ${VOLUMES_PATH}`]: { json: [...OWN, ...OTHERS].map((Name) => ({ Name, Copies })) },
      },
    });

    t.is(code, 0, stderr);
    t.deepEqual(stdout.match(/(?<=Removing volume )\S+/g), OWN);
  });
}
