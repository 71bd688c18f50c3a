// One test for each key or form that occurs in 696 public Compose files (docker/awesome-compose,
// Dokploy/templates, Haxxnet/Compose-Examples). Each has a service in one project on a real manager.
import test from "ava";
import { parse } from "yaml";
import type { Service } from "../../../../../src/cli/engine-api/service.ts";
import { LABELS } from "../../../../../src/model/labels/table.ts";
import { PathScene } from "../../cli/up/path-scene.ts";
import { web } from "./samples.ts";
import { translate } from "./support.ts";

type Row = readonly [key: string, fields: string, expected: object];

const task = (fields: object): object => ({ TaskTemplate: fields });
const container = (fields: object): object => task({ ContainerSpec: fields });
const mount = (fields: object): object => container({ Mounts: [fields] });
const label = ({ key }: { readonly key: string }, value: string): object => ({
  Labels: { [key]: value },
});
const securityOption = (option: string, value = option): Row => [
  `security_opt=${option}`,
  `security_opt: ["${option}"]`,
  label(LABELS.securityOpt, value),
];

/** The expected values are parts of the stored spec. */
const DEPLOYED: readonly Row[] = [
  ["image", "image: nginx", container({ Image: "nginx:latest" })],
  ["volumes", "volumes: [data:/data]", mount({ Source: "shop_data", Target: "/data" })],
  ["restart", "restart: unless-stopped", task({ RestartPolicy: { Condition: "any" } })],
  ["environment", "environment: {A: 1, B: True}", container({ Env: ["A=1", "B=true"] })],
  [
    "ports",
    "ports: ['80:81', 82]",
    { EndpointSpec: { Ports: [{ TargetPort: 82 }, { PublishedPort: 80 }] } },
  ],
  ["oom_score_adj=0", "oom_score_adj: 0", label(LABELS.composeOomZero, "true")],
  ["expose", "expose: [80, 53/udp]", { EndpointSpec: { Ports: undefined } }],
  [
    "healthcheck",
    "healthcheck: {test: a, interval: 5s}",
    container({ Healthcheck: { Test: ["CMD-SHELL", "a"], Interval: 5e9 } }),
  ],
  ["container_name", "container_name: pg", task({ Networks: [{ Aliases: ["pg"] }] })],
  ["command", `command: sh -c "a && b"`, container({ Args: ["sh", "-c", "a && b"] })],
  ["volumes: a relative path", "volumes: [./uploads:/a]", mount({ Type: "bind", Target: "/a" })],
  ["hostname", "hostname: mail", container({ Hostname: "mail" })],
  [
    "volumes: the Docker socket",
    "volumes: [/var/run/docker.sock:/var/run/docker.sock]",
    mount({ Type: "bind", Source: "/var/run/docker.sock" }),
  ],
  ["entrypoint", "entrypoint: a b", container({ Command: ["a", "b"] })],
  ["user", "user: '1:2'", container({ User: "1:2" })],
  [
    "volumes: a relative path, read-only",
    "volumes: [./site.conf:/a:ro]",
    container({ Mounts: undefined, Configs: [{ File: { Name: "/a" } }] }),
  ],
  ["networks", "networks: {back: {aliases: [api]}}", task({ Networks: [{ Aliases: ["api"] }] })],
  ["deploy", "deploy: {replicas: 2}", { Mode: { Replicated: { Replicas: 2 } } }],
  ["cap_add", "cap_add: [NET_ADMIN]", container({ CapabilityAdd: ["CAP_NET_ADMIN"] })],
  ["env_file", "env_file: app.env", container({ Env: ["A=a b"] })],
  ["security_opt", "security_opt: [apparmor=app]", label(LABELS.securityOpt, "apparmor=app")],
  ["labels", "labels: [a=b]", container({ Labels: { a: "b" } })],
  [
    "ulimits",
    "ulimits: {memlock: -1}",
    container({ Ulimits: [{ Name: "memlock", Soft: -1, Hard: -1 }] }),
  ],
  ["extra_hosts", "extra_hosts: ['h:host-gateway']", container({ Hosts: ["host-gateway h"] })],
  ["read_only", "read_only: true", container({ ReadOnly: true })],
  [
    "secrets",
    "secrets: [key]",
    container({ Secrets: [{ SecretName: "shop_key", File: { Name: "key" } }] }),
  ],
  ["stdin_open", "stdin_open: true", container({ OpenStdin: true })],
  [
    "logging",
    "logging: {options: {max-file: 3}}",
    task({ LogDriver: { Options: { "max-file": "3" } } }),
  ],
  ["shm_size", "shm_size: 1k", label(LABELS.shmSize, "1024")],
  securityOption("no-new-privileges:true"),
  ["tty", "tty: true", container({ TTY: true })],
  ["tmpfs", "tmpfs: '/tmp:size=1k'", mount({ Type: "tmpfs", TmpfsOptions: { SizeBytes: 1024 } })],
  ["network_mode", "network_mode: none, ports: [80]", { EndpointSpec: { Ports: undefined } }],
  ["stop_signal", "stop_signal: SIGINT", container({ StopSignal: "SIGINT" })],
  [
    "network_mode=host",
    "network_mode: host, ports: ['80:80']",
    task({ Networks: [{ Aliases: undefined }] }),
  ],
  [
    "sysctls",
    "sysctls: [net.ipv4.ip_forward=1]",
    container({ Sysctls: { "net.ipv4.ip_forward": "1" } }),
  ],
  ["stop_grace_period", "stop_grace_period: 1m", container({ StopGracePeriod: 60e9 })],
  ["working_dir", "working_dir: /app", container({ Dir: "/app" })],
  ["devices", "devices: ['/dev/fuse:/dev/fuse']", label(LABELS.devices, "/dev/fuse:/dev/fuse")],
  ["cap_drop", "cap_drop: [ALL]", container({ CapabilityDrop: ["ALL"] })],
  ["dns", "dns: 192.0.2.53", container({ DNSConfig: { Nameservers: ["192.0.2.53"] } })],
  ["init", "init: true", container({ Init: true })],
  [
    "ports: a host address",
    "ports: ['127.0.0.1:83:83']",
    label({ key: `${LABELS.publish.key}.83/tcp` }, "127.0.0.1"),
  ],
  [
    "platform",
    "platform: linux/amd64",
    task({ Placement: { Constraints: ["node.platform.os==linux", "node.platform.arch==x86_64"] } }),
  ],
  ["runtime", "runtime: nvidia", label(LABELS.runtime, "nvidia")],
  ["pids_limit", "pids_limit: 9", task({ Resources: { Limits: { Pids: 9 } } })],
  [
    "volumes: option z, Z, cached or delegated",
    "volumes: [/srv/a:/a:z, /srv/b:/b:Z, /srv/c:/c:cached, /srv/d:/d:delegated]",
    container({ Mounts: [{ Target: "/a" }, { Target: "/b" }, { Target: "/c" }, { Target: "/d" }] }),
  ],
  securityOption("apparmor:unconfined"),
  securityOption("seccomp:unconfined"),
  securityOption("label=disable"),
  ["group_add", "group_add: [video]", container({ Groups: ["video"] })],
  ["pid", "pid: host", label(LABELS.pid, "host")],
  ["privileged", "privileged: true", label(LABELS.privileged, "true")],
  ["configs", "configs: [site]", container({ Configs: [{ ConfigName: "shop_site" }] })],
  ["mem_limit", "mem_limit: 1g", task({ Resources: { Limits: { MemoryBytes: 2 ** 30 } } })],
  [
    "memswap_limit",
    "mem_limit: 1g, memswap_limit: 3g",
    task({ Resources: { SwapBytes: 2 ** 31 } }),
  ],
  securityOption("no-new-privileges"),
];

const FILES = {
  "compose.override.yaml": `version: "3.8"
volumes: {data: }
networks: {back: {driver: bridge}}
secrets: {key: {file: app.env}}
configs: {site: {file: site.conf}}`,
  "app.env": 'A="a b"',
  "site.conf": "a",
  "uploads/a": "a",
};

let scene: PathScene;

test.before(async () => {
  scene = await PathScene.open(FILES);
  const services = DEPLOYED.map(
    ([, fields], at) => [`s${at}`, parse(`{${fields}}`) as object] as const,
  );
  await scene.up(Object.fromEntries(services));
});

test.after.always(() => scene[Symbol.asyncDispose]());

for (const [at, [key, , expected]] of DEPLOYED.entries()) {
  test(`public key services.*.${key}: reaches the service's spec`, async (t) => {
    const { Spec: spec } = (await scene.api.get(`/services/shop_s${at}`)).json() as Service;

    t.like(spec, expected);
  });
}

for (const [key, path, expected] of [
  ["services", "/services/shop_s0", { Spec: { Labels: { "com.docker.stack.namespace": "shop" } } }],
  ["networks", "/networks/shop_back", { Driver: "overlay" }],
  ["secrets", "/secrets/shop_key", { Spec: { Name: "shop_key" } }],
  ["configs", "/configs/shop_site", { Spec: { Data: btoa("a") } }],
] as const) {
  test(`public key ${key}: creates the stack's objects`, async (t) => {
    t.like((await scene.api.get(path)).json(), expected);
  });
}

test("public key volumes: keeps the name and options that Compose gives a volume", async (t) => {
  const { spec } = await translate(
    web("volumes: [data:/a]", "volumes: {data: {driver_opts: {a: b}}}"),
  );

  t.like(
    spec(),
    mount({ Source: "shop_data", VolumeOptions: { DriverConfig: { Options: { a: "b" } } } }),
  );
});

test("public key version: is accepted without a warning", async (t) => {
  t.is((await translate(web("", "version: '2.4'"))).stderr, "");
});

test("public key name: names the stack", async (t) => {
  t.is((await translate(web("", "name: blog"))).spec().Name, "blog_web");
});

test("public key services.*.network_mode=container:NAME: is refused with an alternative", async (t) => {
  await t.throwsAsync(translate(web("network_mode: container:vpn")), {
    message: /^compose.yaml:2:21: .*connect by service name/,
  });
});

const condition = (name: string): Row => [
  `depends_on.*.condition=${name}`,
  `depends_on: {db: {condition: ${name}}}`,
  { db: { condition: name, required: true } },
];

/** `up` acts on these itself. The expected values are parts of the service and of its dependencies. */
const READ: readonly Row[] = [
  ["depends_on", "depends_on: [db]", { db: { condition: "service_started" } }],
  condition("service_healthy"),
  condition("service_started"),
  condition("service_completed_successfully"),
  [
    "depends_on.*.required=true",
    "depends_on: {db: {condition: service_started, required: true}}",
    { db: { required: true } },
  ],
  ["links", "links: [db]", { db: { condition: "service_started" } }],
  ["pull_policy", "pull_policy: always", { pull_policy: "always" }],
  ["build", "build: app", { build: { context: "app" } }],
  ["build.context", "build: {context: ./app}", { build: { context: "./app" } }],
  ["build.target", "build: {target: dev}", { build: { context: ".", target: "dev" } }],
  ["build.dockerfile", "build: {dockerfile: a}", { build: { dockerfile: "a" } }],
  ["build.args", "build: {args: [A=1, HOME]}", { args: { A: "1", HOME: "/home/anna" } }],
];

for (const [key, fields, expected] of READ) {
  test(`public key services.*.${key}: reaches the project's model`, async (t) => {
    const { project, stderr } = await translate(web(fields, "  db: {image: db}"));

    const service = project.model.services.get("web");
    const args = Object.fromEntries(service?.build?.args ?? []);
    t.like({ ...service, args, db: service?.depends_on?.get("db") }, expected);
    t.is(stderr, "");
  });
}
