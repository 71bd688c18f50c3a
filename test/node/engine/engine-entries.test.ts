import test from "ava";
import {
  NodeStatus_State,
  TaskState,
  makeAnnotations,
  makeContainerSpec,
  makeContainerStatus,
  makeDriver,
  makeEndpointSpec,
  makePortConfig,
  PortConfig_Protocol,
  type Service,
  makeEndpoint,
  makeEndpoint_VirtualIP,
  makeEngineDescription,
  makeNetwork,
  makeNetworkAttachment,
  makeNetworkAttachmentConfig,
  makeNetworkSpec,
  makeNode,
  makeNodeDescription,
  makeNodeStatus,
  makeService,
  makeServiceSpec,
  makeTask,
  makeTaskSpec,
  makeTaskStatus,
  type Node,
  type Task,
} from "../../../src/model/generated/types.ts";
import { VXLAN_IDS_OPTION } from "../../../src/model/overlay-options.ts";
import { LABELS } from "../../../src/model/labels/table.ts";
import { NetworkUsage } from "../../../src/manager/assignment/network-usage.ts";
import { entriesForEngines } from "../../../src/node/engine/engine-entries.ts";
import {
  LibnetworkEndpointRecordCodec,
  LibnetworkPeerRecordCodec,
} from "../../../src/wire/generated/codecs.ts";
import { Simulation } from "../../simulator/simulation.ts";
import { LocalStore } from "../../support/local-store.ts";

const OPTIONS = { [VXLAN_IDS_OPTION]: "4097" };
const BACK = makeNetwork({
  id: "net",
  spec: makeNetworkSpec({ annotations: makeAnnotations({ name: "back" }) }),
  driverState: makeDriver({ name: "overlay", options: OPTIONS }),
});
const MESH = makeNetwork({
  id: "mesh",
  spec: makeNetworkSpec({ annotations: makeAnnotations({ name: "ingress" }), ingress: true }),
  driverState: makeDriver({ name: "overlay", options: OPTIONS }),
});

function node(id: string, last: number, engine: boolean): Node {
  const labels: Readonly<Record<string, string>> = engine ? {} : { [LABELS.version.key]: "0" };
  const on = (network: typeof BACK, address: string): ReturnType<typeof makeNetworkAttachment> =>
    makeNetworkAttachment({ network, addresses: [address] });
  return makeNode({
    id,
    description: makeNodeDescription({ engine: makeEngineDescription({ labels }) }),
    status: makeNodeStatus({ state: NodeStatus_State.READY, addr: `192.0.2.${last}` }),
    attachments: [on(BACK, `10.0.1.${last}/24`), on(MESH, `10.0.2.${last}/24`)],
  });
}

function task(id: string, nodeId: string, network: typeof BACK, address: string): Task {
  return makeTask({
    id,
    nodeId,
    serviceId: "service",
    slot: 1,
    desiredState: TaskState.RUNNING,
    serviceAnnotations: makeAnnotations({ name: "web" }),
    status: makeTaskStatus({ state: TaskState.RUNNING }),
    spec: makeTaskSpec(),
    networks: [makeNetworkAttachment({ network, addresses: [address] })],
  });
}

const SERVICE = makeService({
  id: "service",
  spec: makeServiceSpec({
    annotations: makeAnnotations({ name: "web" }),
    task: makeTaskSpec({
      networks: [makeNetworkAttachmentConfig({ target: "net", aliases: ["www"] })],
    }),
  }),
  endpoint: makeEndpoint({
    virtualIps: [makeEndpoint_VirtualIP({ networkId: "net", addr: "10.0.1.9/24" })],
  }),
});

/** Returns the entries of each network as readable text. */
async function entries(nodes: readonly Node[], tasks: readonly Task[], service = SERVICE) {
  const store = new LocalStore(new Simulation(1).process("m1"));
  await store.write((tx) => {
    tx.create("network", BACK);
    tx.create("network", MESH);
    tx.create("service", service);
    for (const each of nodes) tx.create("node", each);
    for (const each of tasks) tx.create("task", each);
  });
  return [...store.view((tx) => entriesForEngines(tx, new NetworkUsage(tx)))].map(
    ([networkId, rows]) => [
      networkId,
      ...rows.map(({ table, key, value, isUpdate }) => {
        if (table === "overlay_peer_table") {
          const { endpointIp, endpointMac, tunnelEndpointIp } =
            LibnetworkPeerRecordCodec.decode(value);
          return `${key}: ${endpointIp} ${endpointMac} at ${tunnelEndpointIp}`;
        }
        const record = LibnetworkEndpointRecordCodec.decode(value);
        const { name, serviceName, virtualIp, endpointIp, aliases } = record;
        return [
          `${key}: ${name} of ${serviceName} is ${endpointIp}, ${virtualIp}, ${aliases.join()}`,
          ...record.ingressPorts.map(
            (port) => `${port.publishedPort}:${port.targetPort}/${port.protocol}`,
          ),
          ...record.taskAliases,
          ...(record.serviceDisabled && isUpdate === true ? ["disabled"] : []),
        ].join(" ");
      }),
    ],
  );
}

const SKEIN = node("w1", 1, false);
const ENGINE = node("e1", 2, true);

test.serial(
  "engine entries: list Skein nodes and their tasks on networks shared with a Docker Engine",
  async (t) => {
    const tasks = [task("t1", "w1", BACK, "10.0.1.5/24"), task("t2", "e1", BACK, "10.0.1.6/24")];

    t.deepEqual(await entries([SKEIN, ENGINE], tasks), [
      [
        "net",
        "t1: 10.0.1.5/24 02:42:0a:00:01:05 at 192.0.2.1",
        "t1: web.1.t1 of web is 10.0.1.5, 10.0.1.9, www",
        "w1: 10.0.1.1/24 02:42:0a:00:01:01 at 192.0.2.1",
      ],
    ]);
    t.deepEqual(await entries([SKEIN, node("w2", 2, false)], tasks), []);
  },
);

test.serial(
  "engine entries: a node's address is published while a Docker Engine has a task on the network",
  async (t) => {
    const tasks = [task("t1", "e1", MESH, "10.0.2.5/24")];

    t.deepEqual(await entries([SKEIN, ENGINE], tasks), [
      ["mesh", "w1: 10.0.2.1/24 02:42:0a:00:02:01 at 192.0.2.1"],
    ]);
    t.deepEqual(await entries([SKEIN, ENGINE], []), []);
  },
);

test.serial(
  "engine entries: a task that is starting or on a down node has a peer entry but no name",
  async (t) => {
    const starting = makeTaskStatus({ state: TaskState.STARTING });
    const tasks = [{ ...task("t1", "w1", BACK, "10.0.1.5/24"), status: starting }];
    t.deepEqual((await entries([SKEIN, ENGINE], tasks))[0]?.slice(1), [
      "t1: 10.0.1.5/24 02:42:0a:00:01:05 at 192.0.2.1",
      "w1: 10.0.1.1/24 02:42:0a:00:01:01 at 192.0.2.1",
    ]);

    const down = makeNodeStatus({ state: NodeStatus_State.DOWN, addr: "192.0.2.1" });
    const running = [task("t1", "w1", BACK, "10.0.1.5/24")];
    t.deepEqual((await entries([{ ...SKEIN, status: down }, ENGINE], running))[0]?.slice(1), [
      "t1: 10.0.1.5/24 02:42:0a:00:01:05 at 192.0.2.1",
    ]);
  },
);

/** `SERVICE` with a TCP port and the UDP port 53 on the routing mesh. */
function published(publishedPort: number, labels: Readonly<Record<string, string>> = {}): Service {
  const ports = [
    makePortConfig({ targetPort: 80, publishedPort }),
    makePortConfig({ protocol: PortConfig_Protocol.UDP, targetPort: 53, publishedPort: 53 }),
  ];
  const virtualIps = [makeEndpoint_VirtualIP({ networkId: "mesh", addr: "10.0.2.9/24" })];
  const annotations = makeAnnotations({ name: "web", labels });
  const spec = { ...SERVICE.spec, annotations, endpoint: makeEndpointSpec({ ports }) };
  return { ...SERVICE, spec, endpoint: makeEndpoint({ ports, virtualIps }) };
}

async function ingressRecord(service: Service): Promise<string> {
  const [rows] = await entries([SKEIN, ENGINE], [task("t1", "w1", MESH, "10.0.2.5/24")], service);
  return rows?.find((row) => row.includes(" of web ")) ?? "";
}

test.serial(
  "engine entries: a task on ingress lists its ports, under a key that changes with them",
  async (t) => {
    const [key, record] = (await ingressRecord(published(8080))).split(": ");
    t.is(record, "web.1.t1 of web is 10.0.2.5, 10.0.2.9,  8080:80/0 53:53/1");
    t.not((await ingressRecord(published(8081))).split(": ")[0], key);
  },
);

test.serial(
  "engine entries: ports with chosen addresses or a PROXY header are left out",
  async (t) => {
    t.regex(
      await ingressRecord(published(8080, { "skein.publish.8080": "127.0.0.1" })),
      /, {2}53:53\/1$/,
    );
    t.is(await ingressRecord(published(8080, { "skein.publish": "127.0.0.1" })), "");
    t.is(await ingressRecord(published(8080, { [LABELS.proxyProtocol.key]: "v2" })), "");
  },
);

test.serial(
  "engine entries: a stopping task's record is disabled and keeps its names",
  async (t) => {
    const container = makeContainerStatus({ containerId: "0123456789abcdef" });
    const stopping = {
      ...task("t1", "w1", BACK, "10.0.1.5/24"),
      spec: makeTaskSpec({ container: makeContainerSpec() }),
      status: makeTaskStatus({ state: TaskState.RUNNING, container }),
      desiredState: TaskState.SHUTDOWN,
    };
    t.is(
      (await entries([SKEIN, ENGINE], [stopping]))[0]?.[2],
      "t1: web.1.t1 of web is 10.0.1.5, 10.0.1.9, www 0123456789ab disabled",
    );
  },
);

test.serial("engine entries: a standalone container's names are its task aliases", async (t) => {
  const aliases = ["cache", "redis"];
  const networks = [makeNetworkAttachment({ network: BACK, addresses: ["10.0.1.5/24"], aliases })];
  const standalone = { ...task("t1", "w1", BACK, ""), serviceId: "", networks };
  const [rows = []] = await entries([SKEIN, ENGINE], [standalone]);
  t.regex(rows.join("\n"), / cache redis$/m);
});
