import test from "ava";
import { isTemporary } from "../../../../src/worker/engine/engine.ts";
import { containerConfig } from "../../../../src/worker/engine/docker/container-config.ts";
import {
  ContainerSpec_Isolation,
  Mount_Type,
  PortConfig_Protocol,
  PortConfig_PublishMode,
  makeAnnotations,
  makeContainerSpec,
  makeDriver,
  makeEndpoint,
  makeMount,
  makeNetwork,
  makeNetworkAttachment,
  makeNetworkSpec,
  makePortConfig,
  makePrivileges,
  makePrivileges_CredentialSpec,
  makeResourceRequirements,
  makeResources,
  makeTask,
  makeTaskSpec,
} from "../../../../src/model/generated/types.ts";
import type { Task } from "../../../../src/model/generated/types.ts";
import { BARE, ofContainer, ofHost, task } from "./fixtures.ts";

const TASKS: readonly [what: string, fields: Partial<Task>, expected: object][] = [
  [
    "limits, and not reservations, which are the scheduler's",
    {
      spec: makeTaskSpec({
        container: makeContainerSpec({ image: "busybox:1" }),
        resources: makeResourceRequirements({
          limits: makeResources({ nanoCpus: 5, memoryBytes: 100 }),
          reservations: makeResources({ nanoCpus: 7, memoryBytes: 8 }),
          swapBytes: 50,
          memorySwappiness: 0,
        }),
      }),
    },
    ofHost({ NanoCpus: 5, Memory: 100, MemorySwap: 150, MemorySwappiness: 0 }),
  ],
  [
    "assigned generic resources as environment",
    {
      assignedGenericResources: [
        { namedResourceSpec: { kind: "gpu", value: "a" } },
        { namedResourceSpec: { kind: "gpu", value: "b" } },
        { discreteResourceSpec: { kind: "ssd", value: 3 } },
      ],
    },
    ofContainer({ Env: ["DOCKER_RESOURCE_GPU=a,b", "DOCKER_RESOURCE_SSD=3"] }),
  ],
  [
    "the log driver that the cluster or the service chose",
    { logDriver: makeDriver({ name: "syslog", options: { tag: "x" } }) },
    ofHost({ LogConfig: { Type: "syslog", Config: { tag: "x" } } }),
  ],
  [
    "host ports, chosen or left to the engine, and none of the routing mesh",
    {
      endpoint: makeEndpoint({
        ports: [
          makePortConfig({
            targetPort: 80,
            publishedPort: 8080,
            publishMode: PortConfig_PublishMode.HOST,
          }),
          makePortConfig({
            targetPort: 53,
            protocol: PortConfig_Protocol.UDP,
            publishMode: PortConfig_PublishMode.HOST,
          }),
          makePortConfig({ targetPort: 81, publishedPort: 8081 }),
        ],
      }),
    },
    {
      ...BARE,
      ExposedPorts: { "80/tcp": {}, "53/udp": {} },
      HostConfig: {
        ...BARE.HostConfig,
        PortBindings: { "80/tcp": [{ HostPort: "8080" }], "53/udp": [{}] },
      },
    },
  ],
  [
    "the host's own network by its name",
    {
      networks: [
        makeNetworkAttachment({
          network: makeNetwork({
            spec: makeNetworkSpec({
              annotations: makeAnnotations({
                name: "host",
                labels: { "com.docker.swarm.predefined": "true" },
              }),
            }),
          }),
        }),
      ],
    },
    ofHost({ NetworkMode: "host" }),
  ],
];

for (const [what, fields, expected] of TASKS) {
  test(`containerConfig: ${what}`, (t) => {
    t.deepEqual(containerConfig(task({}, fields), "daemon"), expected);
  });
}

test("containerConfig: a task without a container spec is a permanent error", (t) => {
  const error = t.throws(() => containerConfig(makeTask({ id: "t1" }), "daemon"), {
    message: 'Cannot run task "t1": its spec has no container',
  });

  t.false(isTemporary(error));
});

test("containerConfig: rejects a cluster volume", (t) => {
  const mounts = [makeMount({ type: Mount_Type.CLUSTER, source: "v", target: "/v" })];

  t.throws(() => containerConfig(task({ mounts }), "daemon"), {
    message: /^Cannot mount cluster volume "v" at "\/v"/,
  });
});

test("containerConfig: secrets and configs become read-only bind mounts", (t) => {
  const files = [{ source: "/memory/t1/0", target: "/run/secrets/key" }];

  t.deepEqual(
    containerConfig(task({}), "daemon", files),
    ofHost({
      Mounts: [
        { Type: "bind", Source: "/memory/t1/0", Target: "/run/secrets/key", ReadOnly: true },
      ],
    }),
  );
});

const UNSUPPORTED: readonly [what: string, task: Task, message: RegExp][] = [
  [
    "isolation",
    task({ isolation: ContainerSpec_Isolation.ISOLATION_HYPERV }),
    /^Cannot run task "t1": isolation .* is for Windows/,
  ],
  [
    "a credential spec",
    task({
      privileges: makePrivileges({
        credentialSpec: makePrivileges_CredentialSpec({ file: "x" }),
      }),
    }),
    /^Cannot run task "t1": credential specs are for Windows/,
  ],
  [
    "a named pipe",
    task({ mounts: [makeMount({ type: Mount_Type.NPIPE, source: "p", target: "/p" })] }),
    /^Cannot mount named pipe "p" at "\/p": they are for Windows/,
  ],
  ["an overlay network", task({}, { networks: [overlay("ov", false)] }), /overlay network "ov"/],
];

for (const [what, refused, message] of UNSUPPORTED) {
  test(`containerConfig: refuses ${what} rather than leave it out`, (t) => {
    t.throws(() => containerConfig(refused, "daemon"), { message });
  });
}

test("containerConfig: ignores an ingress network that the node has not joined", (t) => {
  t.deepEqual(containerConfig(task({}, { networks: [overlay("ingress", true)] }), "daemon"), BARE);
});

function overlay(name: string, ingress: boolean): Task["networks"][number] {
  const spec = makeNetworkSpec({
    annotations: makeAnnotations({ name }),
    driverConfig: makeDriver({ name: "overlay" }),
    ingress,
  });
  return makeNetworkAttachment({ network: makeNetwork({ spec }) });
}
