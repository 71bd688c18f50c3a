import test from "ava";
import { withSeccompProfiles } from "../../../../../src/features/compose/cli/project/seccomp-profiles.ts";
import { inProcessCli } from "../../../../cli/run-in-process.ts";
import { translate } from "./support.ts";

const web = (keys: string): string => `services:\n  web:\n    image: app\n    ${keys}\n`;
const reserving = (request: string): string =>
  `deploy: { resources: { reservations: { devices: [${request}] } } }`;

for (const [keys, labels] of [
  [
    "devices: [/dev/fuse, '/dev/sda:/dev/xvda:r', { source: /dev/kvm, permissions: rw }, nvidia.com/gpu=all]",
    { device: "/dev/fuse,/dev/sda:/dev/xvda:r,/dev/kvm:rw,nvidia.com/gpu=all" },
  ],
  ["gpus: all", { gpus: "all,capabilities=gpu" }],
  ["gpus: [{ driver: amd, count: 2 }]", { gpus: "2,driver=amd,capabilities=gpu" }],
  [
    reserving("{ driver: nvidia, capabilities: [gpu] }"),
    { gpus: "all,driver=nvidia,capabilities=gpu" },
  ],
  [
    reserving("{ device_ids: ['0', '3'], capabilities: [tpu] }"),
    { gpus: "device=0,device=3,capabilities=tpu" },
  ],
  [reserving("{ count: 0, capabilities: [gpu] }"), {}],
  ["privileged: true", { privileged: "true" }],
  ["privileged: false", {}],
  ["shm_size: 128mb", { "shm-size": "134217728" }],
  [
    "security_opt: ['no-new-privileges:true', 'seccomp:unconfined', label=disable]",
    { "security-opt": "no-new-privileges:true,seccomp:unconfined,label=disable" },
  ],
  ["pid: host", { pid: "host" }],
  ["ipc: shareable", { ipc: "shareable" }],
  ["runtime: nvidia", { runtime: "nvidia" }],
  ["runtime: ''", {}],
  ["userns_mode: host", { userns: "host" }],
  ["cgroup_parent: batch.slice", { "cgroup-parent": "batch.slice" }],
] as const) {
  test(`container options: ${keys} becomes labels`, async (t) => {
    const entries = Object.entries((await translate(web(keys))).spec().Labels ?? {});

    t.deepEqual(
      entries.filter(([key]) => key.startsWith("skein.")),
      Object.entries(labels).map(([key, value]) => [`skein.${key}`, value]),
    );
  });
}

for (const [keys, message] of [
  [
    "pid: service:db",
    /^compose.yaml:4:5: services.web.pid: service:db cannot work on a cluster.*write host/,
  ],
  ["ipc: container:db", /services.web.ipc: container:db cannot work on a cluster/],
  ["devices: [fuse]", /^compose.yaml:4:5: services.web.devices: "fuse" is not a device/],
  ["security_opt: [no-new-privilege]", /"no-new-privilege" is not a security option/],
  [
    reserving("{ count: 1, device_ids: [a] }"),
    /^compose.yaml:4:\d+: services.web.deploy.*both a count and devices/,
  ],
] as const) {
  test(`container options: ${keys} is refused with its line`, async (t) => {
    await t.throwsAsync(translate(web(keys)), { message });
  });
}

test("container options: z and Z of bind mounts become a label of the container", async (t) => {
  const { spec } = await translate(web("volumes: ['/a:/a:z', '/b:/b:ro,Z', '/c:/c']"));

  t.like(spec().TaskTemplate.ContainerSpec?.Labels, { "skein.relabel": "/a:z,/b:Z" });
});

test("container options: a seccomp profile is read without rounding its numbers", async (t) => {
  const { project } = await translate(
    web("security_opt: ['seccomp:./profile.json', label=disable]"),
  );
  const read = (text?: string) =>
    withSeccompProfiles(
      inProcessCli({ files: text ? { "/shop/profile.json": text } : {} }),
      project,
    );

  t.like((await read('{ "a b":\n 18446744073709551615 }')).model.services.get("web"), {
    "x-skein": { "skein.security-opt": 'label=disable,seccomp={"a b":18446744073709551615}' },
  });
  await t.throwsAsync(read(), {
    message: /^compose.yaml:4:5: .*profile.json: the profile cannot be read/,
  });
  await t.throwsAsync(read("{"), { message: /is not a JSON object/ });
  await t.throwsAsync(read(`{"a":"${"b".repeat(70_000)}"}`), {
    message: /at most 65536 characters/,
  });
});
