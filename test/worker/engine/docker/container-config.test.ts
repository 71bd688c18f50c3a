import test from "ava";
import { containerConfig } from "../../../../src/worker/engine/docker/container-config.ts";
import {
  Mount_BindOptions_Propagation,
  Mount_Type,
  Privileges_AppArmorOpts_AppArmorMode,
  Privileges_SeccompOpts_SeccompMode,
  makeContainerSpec_DNSConfig,
  makeDriver,
  makeHealthConfig,
  makeMount,
  makeMount_BindOptions,
  makeMount_TmpfsOptions,
  makeMount_VolumeOptions,
  makePrivileges,
  makePrivileges_AppArmorOpts,
  makePrivileges_SELinuxContext,
  makePrivileges_SeccompOpts,
} from "../../../../src/model/generated/types.ts";
import type { ContainerSpec } from "../../../../src/model/generated/types.ts";
import { durationOf } from "../../../../src/model/time.ts";
import { BARE, LABELS, ofContainer, ofHost, task } from "./fixtures.ts";

const bytes = (text: string): Uint8Array => new TextEncoder().encode(text);

const SPECS: readonly [what: string, spec: Partial<ContainerSpec>, expected: object][] = [
  ["nothing but an image", {}, BARE],
  ["a command as the entrypoint", { command: ["a", "b"] }, ofContainer({ Entrypoint: ["a", "b"] })],
  ["arguments as the command", { args: ["a", "b"] }, ofContainer({ Cmd: ["a", "b"] })],
  [
    "a command and arguments",
    { command: ["a"], args: ["b"] },
    ofContainer({ Entrypoint: ["a"], Cmd: ["b"] }),
  ],
  ["environment", { env: ["A=1", "B="] }, ofContainer({ Env: ["A=1", "B="] })],
  [
    "who, where and under which name it runs",
    { hostname: "h", user: "u:g", dir: "/d", groups: ["g1"] },
    {
      ...BARE,
      Hostname: "h",
      User: "u:g",
      WorkingDir: "/d",
      HostConfig: { ...BARE.HostConfig, GroupAdd: ["g1"] },
    },
  ],
  ["a terminal", { tty: true, openStdin: true }, ofContainer({ Tty: true, OpenStdin: true })],
  [
    "how it stops, in whole seconds upwards",
    { stopSignal: "SIGUSR1", stopGracePeriod: durationOf(1500) },
    ofContainer({ StopSignal: "SIGUSR1", StopTimeout: 2 }),
  ],
  ["no grace at all", { stopGracePeriod: durationOf(0) }, ofContainer({ StopTimeout: 0 })],
  [
    "labels, of which the system's own win",
    { labels: { mine: "1", "com.docker.swarm.task.id": "forged" } },
    ofContainer({ Labels: { ...LABELS, mine: "1" } }),
  ],
  [
    "a health check, in nanoseconds",
    {
      healthcheck: makeHealthConfig({
        test: ["CMD", "true"],
        interval: durationOf(1500),
        timeout: durationOf(2),
        startPeriod: durationOf(0),
        retries: 3,
      }),
    },
    ofContainer({
      Healthcheck: {
        Test: ["CMD", "true"],
        Interval: 1_500_000_000,
        Timeout: 2_000_000,
        StartPeriod: 0,
        Retries: 3,
      },
    }),
  ],
  ["an init process wanted", { init: true }, ofHost({ Init: true })],
  ["an init process refused", { init: false }, ofHost({ Init: false })],
  ["a read-only root", { readOnly: true }, ofHost({ ReadonlyRootfs: true })],
  [
    "capabilities",
    { capabilityAdd: ["CAP_NET_ADMIN"], capabilityDrop: ["ALL"] },
    ofHost({ CapAdd: ["CAP_NET_ADMIN"], CapDrop: ["ALL"] }),
  ],
  [
    "kernel settings and limits",
    {
      sysctls: { "net.core.somaxconn": "10" },
      ulimits: [{ name: "nofile", soft: 10, hard: 20 }],
      pidsLimit: 100,
      oomScoreAdj: -5,
    },
    ofHost({
      Sysctls: { "net.core.somaxconn": "10" },
      Ulimits: [{ Name: "nofile", Soft: 10, Hard: 20 }],
      PidsLimit: 100,
      OomScoreAdj: -5,
    }),
  ],
  [
    "hosts, each name by itself",
    { hosts: ["10.0.0.1 a b", " 10.0.0.2   c "] },
    ofHost({ ExtraHosts: ["a:10.0.0.1", "b:10.0.0.1", "c:10.0.0.2"] }),
  ],
  [
    "name servers",
    {
      dnsConfig: makeContainerSpec_DNSConfig({
        nameservers: ["10.0.0.1"],
        search: ["x"],
        options: ["ndots:1"],
      }),
    },
    ofHost({ Dns: ["10.0.0.1"], DnsSearch: ["x"], DnsOptions: ["ndots:1"] }),
  ],
  [
    "a bind mount",
    {
      mounts: [
        makeMount({
          type: Mount_Type.BIND,
          source: "/a",
          target: "/b",
          readonly: true,
          bindOptions: makeMount_BindOptions({
            propagation: Mount_BindOptions_Propagation.RSLAVE,
            nonrecursive: true,
          }),
        }),
      ],
    },
    ofHost({
      Mounts: [
        {
          Type: "bind",
          Source: "/a",
          Target: "/b",
          ReadOnly: true,
          BindOptions: { Propagation: "rslave", NonRecursive: true },
        },
      ],
    }),
  ],
  [
    "a volume of a driver",
    {
      mounts: [
        makeMount({
          type: Mount_Type.VOLUME,
          source: "data",
          target: "/b",
          volumeOptions: makeMount_VolumeOptions({
            nocopy: true,
            labels: { a: "b" },
            subpath: "sub",
            driverConfig: makeDriver({ name: "nfs", options: { o: "ro" } }),
          }),
        }),
      ],
    },
    ofHost({
      Mounts: [
        {
          Type: "volume",
          Source: "data",
          Target: "/b",
          VolumeOptions: {
            NoCopy: true,
            Labels: { a: "b" },
            DriverConfig: { Name: "nfs", Options: { o: "ro" } },
            Subpath: "sub",
          },
        },
      ],
    }),
  ],
  [
    "an anonymous volume",
    { mounts: [makeMount({ type: Mount_Type.VOLUME, target: "/b" })] },
    ofHost({ Mounts: [{ Type: "volume", Target: "/b" }] }),
  ],
  [
    "a file system in memory",
    {
      mounts: [
        makeMount({
          type: Mount_Type.TMPFS,
          target: "/b",
          tmpfsOptions: makeMount_TmpfsOptions({
            sizeBytes: 4096,
            mode: 0o700,
            options: "noexec,uid=1",
          }),
        }),
      ],
    },
    ofHost({
      Mounts: [
        {
          Type: "tmpfs",
          Target: "/b",
          TmpfsOptions: { SizeBytes: 4096, Mode: 0o700, Options: [["noexec"], ["uid", "1"]] },
        },
      ],
    }),
  ],
  [
    "options of a file system in memory as Docker's managers store them",
    {
      mounts: [
        makeMount({
          type: Mount_Type.TMPFS,
          target: "/b",
          tmpfsOptions: makeMount_TmpfsOptions({ options: '[["noexec"],["context","a=b,c"]]' }),
        }),
      ],
    },
    ofHost({
      Mounts: [
        {
          Type: "tmpfs",
          Target: "/b",
          TmpfsOptions: { Options: [["noexec"], ["context", "a=b,c"]] },
        },
      ],
    }),
  ],
  [
    "privileges",
    {
      privileges: makePrivileges({
        noNewPrivileges: true,
        selinuxContext: makePrivileges_SELinuxContext({ user: "u", level: "s0:c1" }),
        seccomp: makePrivileges_SeccompOpts({
          mode: Privileges_SeccompOpts_SeccompMode.CUSTOM,
          profile: bytes('{"a":1}'),
        }),
        apparmor: makePrivileges_AppArmorOpts({
          mode: Privileges_AppArmorOpts_AppArmorMode.DISABLED,
        }),
      }),
    },
    ofHost({
      SecurityOpt: [
        "no-new-privileges=true",
        "label=user:u",
        "label=level:s0:c1",
        'seccomp={"a":1}',
        "apparmor=unconfined",
      ],
    }),
  ],
];

for (const [what, spec, expected] of SPECS) {
  test(`containerConfig: ${what}`, (t) => {
    t.deepEqual(containerConfig(task(spec), "daemon"), expected);
  });
}
