import { readFileSync } from "node:fs";
import test from "ava";
import { keysOf } from "../../../../../src/features/compose/core/fields/read.ts";
import { projectService } from "../../../../../src/features/compose/core/project/project-service.ts";
import { UNSUPPORTED_KEYS } from "../../../../../src/features/compose/core/project/unsupported-keys.ts";
import { executeTemplate } from "../../../../../src/base/template/execute.ts";
import { parseTemplate } from "../../../../../src/base/template/parse.ts";
import { TASK_FUNCTIONS } from "../../../../../src/base/template/task-functions.ts";
import { web } from "./samples.ts";
import { translate } from "./support.ts";

const DB = "  db: {image: db}\n";
const container = (fields: object): object => ({ TaskTemplate: { ContainerSpec: fields } });
const resources = (fields: object): object => ({ TaskTemplate: { Resources: fields } });
const constraints = (...all: string[]): object => ({
  TaskTemplate: { Placement: { Constraints: all } },
});

const TRANSLATIONS: readonly (readonly [fields: string, expected: object])[] = [
  ["cpus: 0.5, mem_limit: 1g", resources({ Limits: { NanoCPUs: 5e8, MemoryBytes: 2 ** 30 } })],
  ["cpu_quota: 25000", resources({ Limits: { NanoCPUs: 25e7 } })],
  ["cpu_quota: 25000, cpu_period: 50000", resources({ Limits: { NanoCPUs: 5e8 } })],
  ["mem_reservation: 64m", resources({ Reservations: { MemoryBytes: 2 ** 26 } })],
  [
    "mem_limit: 1g, deploy: {resources: {limits: {cpus: 1, memory: 1024m}}}",
    resources({ Limits: { NanoCPUs: 1e9, MemoryBytes: 2 ** 30 } }),
  ],
  [
    "mem_limit: 1g, memswap_limit: 1g, mem_swappiness: 0",
    resources({ SwapBytes: 0, MemorySwappiness: 0 }),
  ],
  ["mem_limit: 1g, memswap_limit: -1", resources({ SwapBytes: -1 })],
  [
    "mem_limit: 0, memswap_limit: -1, cpus: 0, pids_limit: -1",
    resources({ Limits: undefined, SwapBytes: undefined }),
  ],
  [
    "deploy: {restart_policy: {condition: unless-stopped}}",
    { TaskTemplate: { RestartPolicy: { Condition: "any" } } },
  ],
  [
    "tmpfs: '/a:uid=7,exec'",
    container({
      Mounts: [
        {
          Source: undefined,
          VolumeOptions: {
            DriverConfig: { Options: { type: "tmpfs", o: "noexec,nosuid,nodev,uid=7,exec" } },
          },
        },
      ],
    }),
  ],
  ["scale: 0", { Mode: { Replicated: { Replicas: 0 } } }],
  [
    "platform: linux/arm64/v8",
    constraints("node.platform.os==linux", "node.platform.arch==aarch64"),
  ],
  [
    "platform: arm/v6, deploy: {placement: {constraints: [node.id!=a]}}",
    constraints("node.id!=a", "node.platform.arch==armv6l"),
  ],
  [
    "ports: ['8000-8010:80']",
    { EndpointSpec: { Ports: [{ PublishedPort: 8000, TargetPort: 80 }] } },
  ],
  ["ports: [{target: 80, app_protocol: http}]", { EndpointSpec: { Ports: [{ TargetPort: 80 }] } }],
  ["network_mode: bridge", { TaskTemplate: { Networks: [{ Target: "shop_default" }] } }],
  ["network_mode: host, expose: [80]", { UpdateConfig: undefined }],
  ["entrypoint: [], command: a", container({ Command: [""], Args: ["a"] })],
  ["command: echo 10\u00A0km#1", container({ Args: ["echo", "10\u00A0km#1"] })],
  ["healthcheck: {test: a, disable: true}", container({ Healthcheck: { Test: ["NONE"] } })],
  [
    "volumes: [/var/my.db/]",
    container({ Mounts: [{ Source: "shop_web.var.my_2e_db.{{.Task.Slot}}" }] }),
  ],
  [
    "tmpfs: '/a:ro,noexec,size=1k'",
    container({ Mounts: [{ Target: "/a", ReadOnly: true, TmpfsOptions: { SizeBytes: 1024 } }] }),
  ],
  [
    "volumes: [{type: bind, source: /a, target: /a, bind: {create_host_path: true, selinux: Z}}]",
    container({ Mounts: [{ BindOptions: { CreateMountpoint: true } }] }),
  ],
  ["attach: false, develop: {watch: []}, user: '', restart: ''", container({ User: undefined })],
];

for (const [fields, expected] of TRANSLATIONS) {
  test(`translateService: translates ${fields}`, async (t) => {
    const { spec, stderr } = await translate(web(fields));

    t.like(spec(), expected);
    t.is(stderr, "");
  });
}

test("translateService: links and container names are aliases on the networks that share them", async (t) => {
  const { spec, project } = await translate(
    web(
      "links: ['db:database']",
      "  db: {image: db, container_name: pg, networks: [default, back]}\nnetworks: {back: }",
    ),
  );

  t.deepEqual(spec().TaskTemplate.Networks, [
    { Target: "shop_default", Aliases: ["shop-web-1", "web"] },
  ]);
  t.deepEqual(spec("db").TaskTemplate.Networks, [
    { Target: "shop_back", Aliases: ["pg", "db"] },
    { Target: "shop_default", Aliases: ["pg", "database", "db"] },
  ]);
  t.like(project.model.services.get("web")?.depends_on?.get("db"), { required: true });
});

test("translateService: network_mode none is an internal network of one service, without ports", async (t) => {
  const { spec, project } = await translate(web("network_mode: none, ports: [80]", DB));

  t.deepEqual(
    spec().TaskTemplate.Networks?.map(({ Target }) => Target),
    ["shop_web_none"],
  );
  t.is(spec().EndpointSpec?.Ports, undefined);
  t.true(
    [...project.model.networks.values()].find(({ name }) => name === "shop_web_none")?.internal,
  );
});

test("translateService: braces in the environment reach the container as they are", async (t) => {
  const value = '{{ user }} {{{a}}} {"b":{"c":1}}';

  const { spec } = await translate(web("env_file: a"), { a: `A='${value}'` });

  const template = parseTemplate(spec().TaskTemplate.ContainerSpec?.Env?.[0] ?? "");
  t.deepEqual(
    template.ok && executeTemplate(template.value, {}, { strict: true, functions: TASK_FUNCTIONS }),
    {
      ok: true,
      value: `A=${value}`,
    },
  );
});

test("loadProject: a secret that only a build uses is not deployed", async (t) => {
  const { project } = await translate(
    web("build: {secrets: [token]}", "secrets: {token: {environment: HOME}, unused: {file: gone}}"),
  );

  t.deepEqual([...project.model.secrets.keys()], []);
  t.deepEqual([...project.model.buildSecrets.keys()], ["token"]);
});

test("readProject: empty secrets and configs become templates, and others do not", async (t) => {
  const { project } = await translate(
    web(
      "secrets: [a, b, c], configs: [d]",
      "secrets: {a: {file: a}, b: {environment: B}, c: {file: c}}\nconfigs: {d: {content: ''}}",
    ),
    { a: "", c: "c", ".env": "B=" },
  );

  const objects = [...project.model.secrets.values(), ...project.model.configs.values()];
  t.deepEqual(
    objects.map((each) => each.template_driver),
    ["golang", "golang", undefined, "golang"],
  );
});

const REFUSALS: readonly (readonly [file: string, message: RegExp])[] = [
  [
    web("network_mode: service:db", DB),
    /2:21: services.web.network_mode: .*connect by service name/,
  ],
  [web("network_mode: back"), /must be host, none or bridge/],
  [web("network_mode: host, networks: [default]"), /cannot be set with networks/],
  [web("links: ['db:web']", DB), /2:21: services.web.links: web would name both db and web/],
  [
    web("links: ['db:a']", `${DB}  b: {image: b, links: ['web:a']}`),
    /a would name both db and web/,
  ],
  [
    web("networks: {default: {ipv4_address: 10.0.0.2}}"),
    /ipv4_address: is in no subnet of its network: add one to networks.default.ipam.config/,
  ],
  [web("networks: {default: {ipv6_address: 10.0.0.2}}"), /ipv6_address: must be an IPv6 address/],
  [
    web("networks: {default: {ipv4_address: 10.0.0.2}}", "networks: {default: {driver: macvlan}}"),
    /ipv4_address: needs an overlay/,
  ],
  [
    web("", "networks: {default: {driver_opts: {com.docker.network.bridge.enable_icc: 'false'}}}"),
    /3:22: networks.default.driver_opts: is not supported: .*enable_icc/,
  ],
  [web("entrypoint: ''"), /entrypoint: is not supported: .*Set command/],
  [web("scale: 2, deploy: {replicas: 3}"), /scale: differs from deploy.replicas/],
  [web("cpus: 1, cpu_quota: 50000"), /cpu_quota: differs from cpus/],
  [web("memswap_limit: 1g"), /memswap_limit: .*set mem_limit/],
  [web("volumes: ['d:/data']", "volumes: {d: }"), /give the volume a longer name/],
  [web("volumes: ['d:/data:ro']", "volumes: {d: }"), /give the volume a longer name/],
  [web("platform: a/b/c"), /platform: is not a platform/],
  ...Object.keys(UNSUPPORTED_KEYS).map(
    (key) =>
      [web(`${key}: a`), new RegExp(`2:21: services.web.${key}: is not supported: \\w`)] as const,
  ),
];

for (const [file, message] of REFUSALS) {
  test(`loadProject: refuses ${JSON.stringify(file)} with its line`, async (t) => {
    await t.throwsAsync(translate(file), { message });
  });
}

test("docs/reference/compose-keys.md: documents every service key", (t) => {
  const [page = ""] = readFileSync("docs/reference/compose-keys.md", "utf8").split(
    "## Differences in stacks",
  );

  t.deepEqual(
    keysOf(projectService).filter((key) => !new RegExp(`\`${key}[\`:]`).test(page)),
    [],
  );
});

test("loadProject: routes and redirects take international names", async (t) => {
  const route = "Bücher.example.org:8080/a, www.bücher.example.org";
  const settings = `{route: "${route}", route_redirect: www.bücher.example.org=bücher.example.org}`;

  const { spec } = await translate(`services: {web: {image: web, x-skein: ${settings}}}`);

  t.like(spec().Labels, {
    "skein.route": "xn--bcher-kva.example.org:8080/a, www.xn--bcher-kva.example.org",
    "skein.route.redirect": "www.xn--bcher-kva.example.org=xn--bcher-kva.example.org",
  });
});
