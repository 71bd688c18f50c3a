import test from "ava";
import {
  Mount_Type,
  makeContainerSpec,
  makeMount,
  makeMount_BindOptions,
  type Mount,
} from "../../../src/model/generated/types.ts";
import { bindEntryOf } from "../../../src/worker/engine/docker/container-mounts.ts";
import { findLabelError } from "../../../src/model/labels/schema/checks.ts";
import { LABELS, usesContainerOptions } from "../../../src/model/labels/table.ts";
import { optionsConfig } from "../../../src/worker/engine/create/container-options.ts";

const gpu = (request: object): object => ({ Capabilities: [["gpu"]], ...request });

for (const [key, value, expected] of [
  [
    "device",
    "/dev/fuse, /dev/sda:/dev/xvda:r,/dev/kvm:rw,vendor.com/class=one",
    {
      Devices: [
        { PathOnHost: "/dev/fuse", PathInContainer: "/dev/fuse", CgroupPermissions: "rwm" },
        { PathOnHost: "/dev/sda", PathInContainer: "/dev/xvda", CgroupPermissions: "r" },
        { PathOnHost: "/dev/kvm", PathInContainer: "/dev/kvm", CgroupPermissions: "rw" },
      ],
      DeviceRequests: [{ Driver: "cdi", DeviceIDs: ["vendor.com/class=one"] }],
    },
  ],
  ["gpus", "all", { DeviceRequests: [gpu({ Count: -1 })] }],
  ["gpus", '"device=0,2"', { DeviceRequests: [gpu({ DeviceIDs: ["0", "2"] })] }],
  [
    "gpus",
    "driver=nvidia,2;capabilities=tpu,fast,options=a=b",
    {
      DeviceRequests: [
        gpu({ Driver: "nvidia", Count: 2 }),
        { Count: 1, Capabilities: [["tpu", "fast"]], Options: { a: "b" } },
      ],
    },
  ],
  ["privileged", "1", { Privileged: true }],
  ["privileged", "false", {}],
  ["shm-size", "1.5gb", { ShmSize: 1.5 * 2 ** 30 }],
  [
    "security-opt",
    "no-new-privileges:true,label:level:s0:c1,c2,apparmor=mine",
    { SecurityOpt: ["no-new-privileges=true", "label=level:s0:c1,c2", "apparmor=mine"] },
  ],
  ["security-opt", "systempaths=unconfined", { MaskedPaths: [], ReadonlyPaths: [] }],
  [
    "security-opt",
    'apparmor=a,seccomp={"a":1,"b":2}',
    { SecurityOpt: ["apparmor=a", 'seccomp={"a":1,"b":2}'] },
  ],
  ["pid", "host", { PidMode: "host" }],
  ["ipc", "none", { IpcMode: "none" }],
  ["runtime", "runsc", { Runtime: "runsc" }],
  ["userns", "host", { UsernsMode: "host" }],
  ["cgroup-parent", "/batch", { CgroupParent: "/batch" }],
] as const) {
  test(`container options: converts skein.${key}=${value} for the engine`, (t) => {
    t.deepEqual(optionsConfig({ [`skein.${key}`]: value }, []), expected);
  });
}

for (const [key, value, expected] of [
  ["device", "fuse", /"fuse" is not a device: write PATH/],
  ["device", "/dev/fuse,", /"" is not a device/],
  ["device", "/dev/fuse:rr", /is not a device/],
  ["device", "/dev/a,".repeat(600), /at most 4096 characters/],
  ["gpus", "0", /is not a GPU request/],
  ["gpus", "devise=1", /is not a GPU request/],
  ["gpus", "2,device=1", /both a count and devices/],
  ["privileged", "maybe", /true or false/],
  ["shm-size", "-1", /a size such as 256m/],
  ["security-opt", "seccomp=profile.json", /is not a security option/],
  ["security-opt", "seccomp={},apparmor=a", /must come last/],
  ["pid", "container:db", /it must be host/],
  ["runtime", "", /1 to 255 letters/],
] as const) {
  test(`container options: rejects skein.${key}=${value.slice(0, 30)}`, (t) => {
    t.regex(findLabelError("service", { [`skein.${key}`]: value }) ?? "", expected);
  });
}

test("container options: the security options of the spec and the label add up", (t) => {
  t.deepEqual(optionsConfig({ [LABELS.securityOpt.key]: "apparmor=a" }, ["label=disable"]), {
    SecurityOpt: ["label=disable", "apparmor=a"],
  });
});

test("container options: privileged=false needs nothing of a node", (t) => {
  t.false(usesContainerOptions({ [LABELS.privileged.key]: "false" }));
  t.true(usesContainerOptions({ [LABELS.privileged.key]: "true" }));
});

test("container options: a bind mount goes into Binds only to be relabelled or created", (t) => {
  const spec = makeContainerSpec({ labels: { [LABELS.relabel.key]: "/a:Z,/b:z" } });
  const bindOf = (mount: Partial<Mount>): string | undefined =>
    bindEntryOf(makeMount({ type: Mount_Type.BIND, source: "/srv", ...mount }), spec);

  t.is(bindOf({ target: "/a", readonly: true }), "/srv:/a:ro,Z");
  t.is(bindOf({ target: "/b", type: Mount_Type.VOLUME }), undefined);
  t.is(bindOf({ target: "/c" }), undefined);
  const bindOptions = makeMount_BindOptions({ createmountpoint: true });
  t.is(bindOf({ target: "/c", bindOptions }), "/srv:/c:rw");
});
