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
import { BASE_CONFIG, withConfig, withHostConfig, task } from "./fixtures.ts";

const TASKS: readonly [label: string, fields: Partial<Task>, expected: object][] = [
  [
    "limits and ignores reservations",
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
    withHostConfig({ NanoCpus: 5, Memory: 100, MemorySwap: 150, MemorySwappiness: 0 }),
  ],
  [
    "assigned generic resources to environment variables",
    {
      assignedGenericResources: [
        { namedResourceSpec: { kind: "gpu", value: "a" } },
        { namedResourceSpec: { kind: "gpu", value: "b" } },
        { discreteResourceSpec: { kind: "ssd", value: 3 } },
      ],
    },
    withConfig({ Env: ["DOCKER_RESOURCE_GPU=a,b", "DOCKER_RESOURCE_SSD=3"] }),
  ],
  [
    "the task's log driver",
    { logDriver: makeDriver({ name: "syslog", options: { tag: "x" } }) },
    withHostConfig({ LogConfig: { Type: "syslog", Config: { tag: "x" } } }),
  ],
  [
    "fixed and dynamic host ports and ignores ingress ports",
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
      ...BASE_CONFIG,
      ExposedPorts: { "80/tcp": {}, "53/udp": {} },
      HostConfig: {
        ...BASE_CONFIG.HostConfig,
        PortBindings: { "80/tcp": [{ HostPort: "8080" }], "53/udp": [{}] },
      },
    },
  ],
  [
    "the host network to NetworkMode",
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
    withHostConfig({ NetworkMode: "host" }),
  ],
];

for (const [label, fields, expected] of TASKS) {
  test(`containerConfig: converts ${label}`, (t) => {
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
    withHostConfig({
      Mounts: [
        { Type: "bind", Source: "/memory/t1/0", Target: "/run/secrets/key", ReadOnly: true },
      ],
    }),
  );
});

const UNSUPPORTED: readonly [label: string, task: Task, message: RegExp][] = [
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

for (const [label, refused, message] of UNSUPPORTED) {
  test(`containerConfig: rejects ${label} as unsupported`, (t) => {
    t.throws(() => containerConfig(refused, "daemon"), { message });
  });
}

test("containerConfig: ignores an ingress network that the node has not joined", (t) => {
  t.deepEqual(
    containerConfig(task({}, { networks: [overlay("ingress", true)] }), "daemon"),
    BASE_CONFIG,
  );
});

function overlay(name: string, ingress: boolean): Task["networks"][number] {
  const spec = makeNetworkSpec({
    annotations: makeAnnotations({ name }),
    driverConfig: makeDriver({ name: "overlay" }),
    ingress,
  });
  return makeNetworkAttachment({ network: makeNetwork({ spec }) });
}
