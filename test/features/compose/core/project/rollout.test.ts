import test from "ava";
import { stopOrder, withDependencies } from "../../../../../src/features/compose/core/up/order.ts";
import { volumeGroups } from "../../../../../src/features/compose/core/up/volume-groups.ts";
import { translate } from "./support.ts";

const COMPLETED = "{condition: service_completed_successfully}";

/** Builds a file with one service per line, from line 2 on. */
function file(services: Readonly<Record<string, string>>, rest = ""): string {
  const lines = Object.entries(services).map(([name, keys]) => `  ${name}: {image: a, ${keys}}`);
  return ["services:", ...lines, rest].join("\n");
}

const REFUSED: readonly (readonly [string, Record<string, string>, RegExp])[] = [
  [
    "a cycle is named with the line of each entry",
    { web: "depends_on: [a]", a: "depends_on: [b]", b: "depends_on: [c]", c: "depends_on: [a]" },
    /cycle a -> b \(compose.yaml:3\) -> c \(compose.yaml:4\) -> a \(compose.yaml:5\)/,
  ],
  [
    "a service cannot wait for a scheduled job",
    { web: `depends_on: {sync: ${COMPLETED}}`, sync: "x-skein: {schedule: '@daily'}" },
    /compose.yaml:2:\d+: .*sync is a scheduled job/,
  ],
  ["a service cannot depend on itself", { web: "depends_on: [web]" }, /cycle web -> web/],
  [
    "a mistyped dependency gets a suggestion",
    { web: "depends_on: [databse]", database: "" },
    /compose.yaml:2:\d+: .*databse is not defined: did you mean database/,
  ],
  [
    "a required dependency must be enabled",
    { web: "depends_on: [db]", db: "profiles: [full]" },
    /db is disabled: enable one of its profiles/,
  ],
  [
    "a step cannot run per replica",
    { web: "pre_start: [{command: a, per_replica: true}]" },
    /pre_start.0.per_replica: a step runs once/,
  ],
  [
    "a step's name is reserved",
    { web: "", "web-pre-start-1": "" },
    /reserved for a pre_start step/,
  ],
];

for (const [title, services, message] of REFUSED) {
  test(`rollout: ${title}`, async (t) => {
    await t.throwsAsync(translate(file(services)), { message });
  });
}

test("rollout: services are selected with their dependencies, and stop before them", async (t) => {
  const { project } = await translate(
    file({
      db: "",
      web: "depends_on: [api, db]",
      api: "depends_on: {db: {condition: service_healthy}, off: {condition: service_started, required: false}}",
      off: "profiles: [debug]",
      other: "",
    }),
  );
  const { services } = project.model;

  t.deepEqual([...withDependencies(services, ["api"])], ["api", "db"]);
  t.deepEqual(
    stopOrder(services).map((names) => names.toSorted()),
    [["other", "web"], ["api"], ["db"]],
  );
});

test("rollout: an awaited service becomes a job without a health check or restarts", async (t) => {
  const { spec } = await translate(
    file({
      web: `depends_on: {migrate: ${COMPLETED}, seed: ${COMPLETED}}`,
      migrate: "restart: always, deploy: {update_config: {order: start-first}}",
      seed: 'restart: "on-failure:3"',
    }),
  );
  const { Mode, UpdateConfig, TaskTemplate } = spec("migrate");

  t.deepEqual(Object.keys(Mode ?? {}), ["ReplicatedJob"]);
  t.is(UpdateConfig, undefined);
  t.deepEqual(TaskTemplate.RestartPolicy, { Condition: "none" });
  t.deepEqual(TaskTemplate.ContainerSpec?.Healthcheck, { Test: ["NONE"] });
  t.like(spec("seed").TaskTemplate.RestartPolicy, { Condition: "on-failure", MaxAttempts: 3 });
});

test("rollout: a step shares its service's data, but gets none of its traffic", async (t) => {
  const web =
    "container_name: front, hostname: front, ports: ['80:80'], labels: {traefik.enable: 'true'}, scale: 3, cap_drop: [ALL], mem_limit: 64m, " +
    "volumes: ['data:/data', /cache], environment: {A: a, B: b}, " +
    "pre_start: [{command: [chown, '1', /data], user: admin, privileged: true, environment: {B: own}}]";
  const { spec } = await translate(file({ web }, "volumes: {data: {}}"));
  const { Mode, EndpointSpec, TaskTemplate } = spec("web-pre-start-1");
  const { Args, User, Env, Labels, Hostname, Mounts = [] } = TaskTemplate.ContainerSpec ?? {};

  t.deepEqual([Args, User, Env], [["chown", "1", "/data"], "admin", ["A=a", "B=own"]]);
  t.deepEqual(Mounts.map(({ Source }) => Source).sort(), ["shop_data", "shop_web.cache.1"]);
  t.deepEqual(Labels, { "com.docker.stack.namespace": "shop" });
  t.like(spec("web-pre-start-1").Labels, { "skein.privileged": "true" });
  t.deepEqual(
    [TaskTemplate.ContainerSpec?.CapabilityDrop, TaskTemplate.Resources],
    [["ALL"], { Limits: { MemoryBytes: 64 << 20 } }],
  );
  t.deepEqual(TaskTemplate.Networks, [{ Target: "shop_default", Aliases: ["web-pre-start-1"] }]);
  t.deepEqual([Mode, EndpointSpec, Hostname], [{ ReplicatedJob: {} }, {}, undefined]);
});

test("rollout: a step inherits its service's settings, and may change them", async (t) => {
  const web =
    "user: '1000', working_dir: /app, entrypoint: [wrap], dns: [10.0.0.1], read_only: true, pre_start: [" +
    "{command: [migrate]}, " +
    "{command: [seed], entrypoint: [env], dns: [10.0.0.2], volumes: ['seeds:/seeds']}, " +
    "{image: tool}]";
  const { spec } = await translate(file({ web }, "volumes: {seeds: {}}"));
  const [plain, own, foreign] = [1, 2, 3].map(
    (step) => spec(`web-pre-start-${step}`).TaskTemplate.ContainerSpec,
  );

  t.like(plain, {
    User: "1000",
    Dir: "/app",
    Command: ["wrap"],
    Args: ["migrate"],
    ReadOnly: true,
  });
  t.like(own, {
    Command: ["env"],
    DNSConfig: { Nameservers: ["10.0.0.1", "10.0.0.2"] },
    Mounts: [{ Source: "shop_seeds" }],
  });
  t.like(foreign, { Image: "tool:latest", User: undefined, Command: undefined, Dir: "/app" });
});

test("rollout: a step that asks for root keeps the capabilities that its service drops", async (t) => {
  const droppedBy = async (step: string): Promise<unknown> => {
    const web = `user: root, cap_drop: [ALL], pre_start: [{${step}}]`;
    const { spec } = await translate(file({ web }));
    t.deepEqual(spec("web").TaskTemplate.ContainerSpec?.CapabilityDrop, ["ALL"]);
    return spec("web-pre-start-1").TaskTemplate.ContainerSpec?.CapabilityDrop;
  };

  t.is(await droppedBy("user: root"), undefined);
  t.deepEqual(await droppedBy("user: '0:0', cap_drop: [NET_RAW]"), ["CAP_NET_RAW"]);
  t.deepEqual(await droppedBy("user: rooter"), ["ALL"]);
  t.deepEqual(await droppedBy("command: [migrate]"), ["ALL"]);
});

test("rollout: a step has its service's backup method, but not its command", async (t) => {
  const labelsWith = async (setting: string): Promise<unknown> => {
    const web = `x-skein: {${setting}}, volumes: ['data:/data'], pre_start: [{command: [migrate]}]`;
    const { spec } = await translate(file({ web }, "volumes: {data: {}}"));
    return Object.entries(spec("web-pre-start-1").Labels ?? {}).filter(([key]) =>
      key.startsWith("skein.backup"),
    );
  };

  t.deepEqual(await labelsWith("backup: live"), [["skein.backup", "live"]]);
  t.deepEqual(await labelsWith("backup: 'off'"), [["skein.backup", "off"]]);
  t.deepEqual(await labelsWith("backup_command: dump"), []);
});

for (const [keys, message] of [
  ["secrets: [key]", /pre_start.0.secrets.*set it on the service/],
  ["volumes: ['./dumps:/dumps']", /pre_start.0.volumes.*top-level volumes/],
] as const) {
  test(`rollout: a step with ${keys} is refused`, async (t) => {
    await t.throwsAsync(translate(file({ web: `pre_start: [{${keys}}]` })), { message });
  });
}

const RESTARTS = [
  ["", "on-failure"],
  ["ports: ['80:80']", "any"],
  ["x-skein: {route: shop.example.org}", "any"],
  ["scale: 3", "on-failure"],
  ["expose: [80]", "on-failure"],
  ['restart: "no"', "none"],
  ["restart: unless-stopped", "any"],
  ['restart: "no", deploy: {restart_policy: {condition: any}}', "any"],
] as const;

for (const [keys, condition] of RESTARTS) {
  test(`rollout: {${keys}} has the restart condition ${condition}`, async (t) => {
    const { spec } = await translate(file({ web: keys }));

    t.is(spec().TaskTemplate.RestartPolicy?.Condition, condition);
  });
}

const ORDERS = [
  ["deploy: {labels: {skein.route: shop.example.org}}", "start-first"],
  ["ports: ['80:80']", "start-first"],
  ["expose: [80], volumes: ['data:/data:ro']", "start-first"],
  ["", undefined],
  ["expose: [80], volumes: ['data:/data']", undefined],
  ["ports: [{target: 80, published: 80, mode: host}]", undefined],
  ["expose: [80], x-skein: {at_most_one: true}", undefined],
  ["expose: [80], network_mode: host", undefined],
  ["expose: [80], devices: [/dev/ttyUSB0]", undefined],
  ["expose: [80], deploy: {placement: {max_replicas_per_node: 1}}", undefined],
  ["expose: [80], deploy: {update_config: {order: stop-first}}", "stop-first"],
] as const;

for (const [keys, order] of ORDERS) {
  test(`rollout: {${keys}} has the update order ${order ?? "of the default"}`, async (t) => {
    const { spec } = await translate(file({ web: keys }, "volumes: {data: {}}"));

    t.is(spec().UpdateConfig?.Order, order);
    t.is(spec().RollbackConfig?.Order === "start-first", order === "start-first");
  });
}

test("rollout: services are grouped by the local volumes that they share", async (t) => {
  const { project } = await translate(
    file(
      {
        a: "volumes: ['one:/1']",
        b: "volumes: ['two:/2', 'nfs:/n']",
        backup: "volumes: ['one:/1:ro', 'two:/2:ro']",
        alone: "volumes: ['own:/o', 'nfs:/n', 'plugin:/p']",
        scaled: "scale: 2, volumes: ['outer:/o', 'plugin:/p', /anonymous]",
        cache: "volumes: ['one:/1'], x-skein: {volumes: any}",
        agent: "volumes: ['one:/1'], deploy: {mode: global}",
      },
      "volumes: {one: {}, two: {}, own: {}, nfs: {driver_opts: {type: nfs}}, outer: {external: true}, plugin: {external: true}}",
    ),
  );

  t.deepEqual(volumeGroups("shop", project.model, new Set(["outer"])), [
    { services: ["a", "b", "backup"], volumes: ["shop_one", "shop_two"] },
    { services: ["alone"], volumes: ["shop_own"] },
    { services: ["scaled"], volumes: ["outer"] },
  ]);
});

test("rollout: a name of the service that its health check connects to becomes its hostname", async (t) => {
  const hostnameWith = async (check: string): Promise<string | undefined> => {
    const { spec } = await translate(
      file({ web: `container_name: front, healthcheck: {test: "${check}"}` }),
    );
    return spec().TaskTemplate.ContainerSpec?.Hostname;
  };
  for (const check of [
    "pg_isready -h web",
    "ping -hweb",
    "curl http://web/",
    "topics --server web:9092",
    "nc -z web 80",
  ]) {
    t.is(await hostnameWith(check), "web", check);
  }
  t.is(await hostnameWith("mongosh --host front"), "front");
  t.is(await hostnameWith("pg_isready -U web -d web"), undefined);
});
