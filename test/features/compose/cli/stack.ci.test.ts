import test, { type ExecutionContext } from "ava";
import type { Service } from "../../../../src/cli/engine-api/service.ts";
import type { Secret } from "../../../../src/cli/engine-api/stored-data.ts";
import { ApiScene } from "../../../api/support/api-scene.ts";
import { skein, type Outcome } from "../../../cli/run-in-process.ts";

const COMPOSE = `
services:
  web:
    image: nginx:1
    secrets: [password]
    configs: [site]
  worker:
    image: busybox:1
secrets: {password: {file: ./password}}
configs: {site: {content: "hello \${WHO:-world}"}}
`;

/** A single-node cluster that runs no tasks, and a CLI with in-memory files. */
class StackFixture implements AsyncDisposable {
  files: Record<string, string> = { "compose.yaml": COMPOSE, "/srv/password": "one" };
  env: Record<string, string> = {};
  readonly #scene: ApiScene;

  private constructor(scene: ApiScene) {
    this.#scene = scene;
  }

  static async open(): Promise<StackFixture> {
    return new StackFixture(await ApiScene.managing());
  }

  run(...args: readonly string[]): Promise<Outcome> {
    const { files, env } = this;
    return skein(args, { host: `unix://${this.#scene.socket}`, files, env, folder: "/srv" });
  }

  /** Deploys with --detach and returns the output lines. */
  async deploy(t: ExecutionContext, ...flags: readonly string[]): Promise<readonly string[]> {
    const line = ["stack", "deploy", "-d", "--resolve-image", "never", ...flags, "shop"];
    const { code, stdout, stderr } = await this.run(...line);
    t.is(code, 0, stderr);
    // Other tests cover networks.
    return stdout.split("\n").filter((each) => each !== "" && !each.includes("network"));
  }

  async names(kind: "secret" | "config" | "service"): Promise<readonly string[]> {
    const { stdout } = await this.run(kind, "ls", "--format", "{{.Name}}");
    return stdout.split("\n").filter((name) => name !== "");
  }

  async get<T>(path: string): Promise<T> {
    return (await this.#scene.get(path)).json() as T;
  }

  async secretOf(service: string): Promise<string | undefined> {
    const { Spec: spec } = await this.get<Service>(`/services/${service}`);
    return spec.TaskTemplate.ContainerSpec?.Secrets?.[0]?.SecretName;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#scene[Symbol.asyncDispose]();
  }
}

test("stack deploy: creates all objects, and a second deployment changes nothing", async (t) => {
  await using fixture = await StackFixture.open();

  t.deepEqual(await fixture.deploy(t), [
    "Creating secret shop_password",
    "Creating config shop_site",
    "Creating service shop_web",
    "Creating service shop_worker",
  ]);
  t.deepEqual(await fixture.deploy(t), [
    "Service shop_web is up to date",
    "Service shop_worker is up to date",
  ]);
  const listed = await fixture.run("stack", "ls");
  const services = await fixture.run(
    "stack",
    "services",
    "--format",
    "{{.Name}} {{.Image}}",
    "shop",
  );

  t.is(listed.stdout, "NAME      SERVICES\nshop      2\n");
  t.is(services.stdout, "shop_web nginx:1\nshop_worker busybox:1\n");
});

test("stack deploy: services with many options are up to date on a second deployment", async (t) => {
  await using fixture = await StackFixture.open();
  fixture.files["compose.yaml"] = `
services:
  web:
    image: nginx:1
    command: [a, b]
    environment: {A: 1, B: ""}
    hostname: h
    user: "1:2"
    init: true
    tty: true
    read_only: true
    stop_grace_period: 5s
    stop_signal: SIGINT
    dns: 10.0.0.2
    extra_hosts: ["a:10.0.0.1"]
    cap_add: [NET_ADMIN]
    sysctls: {net.core.somaxconn: 5}
    ulimits: {nofile: 10}
    healthcheck: {test: "true", interval: 5s, retries: 2}
    logging: {driver: json-file, options: {max-size: 1m}}
    ports: [{target: 80, published: 8080, mode: host}]
    volumes: ["data:/data", "/etc:/host:ro", {type: tmpfs, target: /t, tmpfs: {size: 1m}}]
    secrets: [{source: password, mode: 0400}]
    deploy:
      replicas: 0
      labels: {tier: front}
      update_config: {max_failure_ratio: 0.1, delay: 1s}
      rollback_config: {parallelism: 0}
      restart_policy: {condition: on-failure, max_attempts: 3, window: 1m}
      resources:
        limits: {cpus: "0.5", memory: 64M, pids: 5}
        reservations: {memory: 32M, generic_resources: [{discrete_resource_spec: {kind: gpu, value: 1}}]}
      placement: {constraints: [node.role==worker], preferences: [{spread: node.labels.zone}], max_replicas_per_node: 2}
  all: {image: x, deploy: {mode: global, restart_policy: {delay: 1s}}}
  once: {image: x, deploy: {mode: replicated-job, replicas: 3}}
volumes: {data: {driver: local, driver_opts: {type: nfs}}}
secrets: {password: {file: ./password}}
`;
  await fixture.deploy(t);

  t.deepEqual(await fixture.deploy(t), [
    "Service shop_web is up to date",
    "Service shop_all is up to date",
    "Service shop_once is up to date",
  ]);
});

test("stack deploy: updates only the service that changed", async (t) => {
  await using fixture = await StackFixture.open();
  await fixture.deploy(t);
  fixture.files["compose.yaml"] = COMPOSE.replace("busybox:1", "busybox:2");
  const [web, worker] = await fixture.deploy(t);

  t.is(web, "Service shop_web is up to date");
  t.regex(worker ?? "", /^Updating service shop_worker \(id: \w{25}\)$/);
});

test("stack deploy: a changed secret gets a new name, and its service is updated", async (t) => {
  await using fixture = await StackFixture.open();
  await fixture.deploy(t);
  fixture.files["/srv/password"] = "two";
  const lines = await fixture.deploy(t);
  const second = await fixture.secretOf("shop_web");

  t.regex(second ?? "", /^shop_password-[0-9a-f]{8}$/);
  t.is(lines[0], `Creating secret ${second ?? ""}`);
  t.regex(lines[1] ?? "", /^Updating service shop_web/);
  t.is(lines[2], "Service shop_worker is up to date");
  t.deepEqual(await fixture.names("secret"), ["shop_password", second]);

  fixture.files["/srv/password"] = "three";
  const more = await fixture.deploy(t);
  const third = await fixture.secretOf("shop_web");

  t.not(third, second);
  t.false(more.includes("Removing secret shop_password"), "revision 1 needs it");
  t.deepEqual([...(await fixture.names("secret"))].sort(), ["shop_password", second, third].sort());
});

test("stack deploy: reverting a secret reuses the earlier version", async (t) => {
  await using fixture = await StackFixture.open();
  await fixture.deploy(t);
  fixture.files["/srv/password"] = "two";
  await fixture.deploy(t);
  fixture.files["/srv/password"] = "one";
  await fixture.deploy(t);

  t.is(await fixture.secretOf("shop_web"), "shop_password");
});

test("stack deploy: a changed config gets a new name", async (t) => {
  await using fixture = await StackFixture.open();
  await fixture.deploy(t);
  fixture.env["WHO"] = "moon";
  const lines = await fixture.deploy(t);

  t.regex(lines[0] ?? "", /^Creating config shop_site-[0-9a-f]{8}$/);
  t.regex(lines[1] ?? "", /^Updating service shop_web/);
});

test("stack deploy: a secret's digest label is not its plain SHA-256", async (t) => {
  await using fixture = await StackFixture.open();
  await fixture.deploy(t);
  const [secret] = await fixture.get<readonly Secret[]>("/secrets");
  const { Labels: labels = {} } = secret?.Spec ?? {};

  t.regex(labels["skein.stack.digest"] ?? "", /^[0-9a-f]{32}$/);
  // SHA-256 of "one", which a precomputed password table would contain.
  t.false((labels["skein.stack.digest"] ?? "").startsWith("7692c3ad"));
});

test("stack deploy: labels of a secret change in place", async (t) => {
  await using fixture = await StackFixture.open();
  await fixture.deploy(t);
  fixture.files["compose.yaml"] = COMPOSE.replace(
    "./password",
    "./password, labels: {tier: front}",
  );
  const lines = await fixture.deploy(t);
  const [secret] = await fixture.get<readonly Secret[]>("/secrets");

  t.deepEqual(lines, ["Service shop_web is up to date", "Service shop_worker is up to date"]);
  t.is(secret?.Spec.Labels?.["tier"], "front");
});

test("stack deploy --prune: removes objects that are no longer in the file", async (t) => {
  await using fixture = await StackFixture.open();
  await fixture.deploy(t);
  fixture.files["compose.yaml"] = "services: {worker: {image: 'busybox:1'}}";

  t.deepEqual(await fixture.deploy(t), ["Service shop_worker is up to date"]);
  t.deepEqual(await fixture.names("service"), ["shop_web", "shop_worker"]);
  t.deepEqual(await fixture.deploy(t, "--prune"), [
    "Removing service shop_web",
    "Service shop_worker is up to date",
    "Removing secret shop_password",
    "Removing config shop_site",
  ]);
  t.deepEqual(await fixture.names("service"), ["shop_worker"]);
});

test("stack deploy: a later file overrides an earlier file", async (t) => {
  await using fixture = await StackFixture.open();
  fixture.files["over.yaml"] = "services: {web: {image: 'nginx:2'}}";
  await fixture.deploy(t, "-c", "compose.yaml", "-c", "over.yaml");
  const { stdout } = await fixture.run("service", "ls", "--format", "{{.Name}} {{.Image}}");

  t.is(stdout, "shop_web nginx:2\nshop_worker busybox:1\n");
});

test("stack deploy: reads variables from .env, and the environment overrides them", async (t) => {
  await using fixture = await StackFixture.open();
  fixture.files["/srv/.env"] = 'export WHO="the moon" # far\nTAG=3\n';
  fixture.files["compose.yaml"] = "services: {web: {image: 'nginx:${TAG}', hostname: '${WHO}'}}";
  fixture.env["TAG"] = "4";
  await fixture.deploy(t);
  const { Spec: spec } = await fixture.get<Service>("/services/shop_web");

  t.is(spec.TaskTemplate.ContainerSpec?.Image, "nginx:4");
  t.is(spec.TaskTemplate.ContainerSpec?.Hostname, "the moon");
});

const REFUSED: readonly (readonly [title: string, text: string, message: RegExp])[] = [
  [
    "an unknown key",
    "services:\n  web:\n    image: x\n    port: 1",
    /^compose.yaml:4:5: services.web.port: is not a valid key/m,
  ],
  [
    "a missing secret file",
    "services: {web: {image: x}}\nsecrets:\n  s:\n    file: nowhere",
    /^compose.yaml:4:5: secrets.s.file: cannot read nowhere/m,
  ],
  [
    "a config with an unset variable",
    "services: {web: {image: x}}\nconfigs: {c: {environment: NONE}}",
    /^compose.yaml:2:15: configs.c.environment: variable NONE is not set/m,
  ],
  [
    "a missing env_file",
    "services:\n  web:\n    image: x\n    env_file: no.env",
    /^compose.yaml:4:15: services.web.env_file: cannot read no.env/m,
  ],
  [
    "a missing external secret",
    "services: {web: {image: x, secrets: [s]}}\nsecrets: {s: {external: true, name: key}}",
    /^compose.yaml:2:\d+: secrets.s: secret key does not exist: create it with skein secret create key FILE/m,
  ],
  [
    "a name that is too long",
    `services: {${"w".repeat(60)}: {image: x}}`,
    /has 65 characters, 63 are allowed/,
  ],
];

for (const [title, text, message] of REFUSED) {
  test(`stack deploy: refuses ${title}, and changes nothing`, async (t) => {
    await using fixture = await StackFixture.open();
    fixture.files["compose.yaml"] = text;
    const { code, stderr } = await fixture.run("stack", "deploy", "-d", "shop");

    t.is(code, 1);
    t.regex(stderr, message);
    t.deepEqual(await fixture.names("service"), []);
    t.deepEqual(await fixture.names("secret"), []);
  });
}

test("stack deploy: an unchanged job without replicas does not run again", async (t) => {
  await using stack = await StackFixture.open();
  stack.files["compose.yaml"] = "services: {job: {image: a:1, deploy: {mode: replicated-job}}}";
  await stack.deploy(t);

  t.deepEqual(await stack.deploy(t), ["Service shop_job is up to date"]);
});

test("stack rm: removes the stack's objects and keeps other services", async (t) => {
  await using fixture = await StackFixture.open();
  await fixture.deploy(t);
  await fixture.run("service", "create", "-d", "--no-resolve-image", "--name", "other", "nginx");
  const removed = await fixture.run("stack", "rm", "shop");
  const again = await fixture.run("stack", "rm", "shop");

  t.is(removed.code, 0, removed.stderr);
  t.regex(removed.stdout, /Removing service shop_worker\nRemoving service shop_web\n/);
  t.regex(removed.stdout, /Removing config shop_site\nRemoving secret shop_password\n/);
  t.deepEqual(await fixture.names("service"), ["other"]);
  t.deepEqual(await fixture.names("secret"), []);
  t.is(again.code, 0);
  t.is(again.stderr, "Nothing found in stack: shop\n");
});

test("stack services, ps: report an empty stack like Docker", async (t) => {
  await using fixture = await StackFixture.open();
  const services = await fixture.run("stack", "services", "shop");
  const ps = await fixture.run("stack", "ps", "shop");

  t.deepEqual([services.code, services.stderr], [0, "Nothing found in stack: shop\n"]);
  t.deepEqual([ps.code, ps.stderr], [1, "nothing found in stack: shop\n"]);
});

test("stack config: prints the merged, interpolated files without contacting the daemon", async (t) => {
  const files = {
    "a.yaml": "services:\n  web:\n    image: nginx:${TAG:-1}\n    environment: [A=1]\n",
    "b.yaml": "services: {web: {environment: {B: $TAG}}}\n",
  };
  const line = ["stack", "config", "-c", "a.yaml", "-c", "b.yaml"];
  const { code, stdout, daemon } = await skein(line, { files, env: { TAG: "7" } });
  const raw = await skein([...line, "--skip-interpolation", "--format", "json"], { files });

  t.is(code, 0);
  t.is(
    stdout,
    'services:\n  web:\n    image: nginx:7\n    environment:\n      A: "1"\n      B: "7"\n',
  );
  t.deepEqual(JSON.parse(raw.stdout), {
    services: { web: { image: "nginx:${TAG:-1}", environment: { A: "1", B: "$TAG" } } },
  });
  t.deepEqual(daemon.requests, []);
});

test("stack config: fails if the file is invalid, missing or not specified", async (t) => {
  const wrong = await skein(["stack", "config", "-c", "-"], { input: "services: [" });
  const missing = await skein(["stack", "config", "-c", "nowhere.yaml"]);
  const none = await skein(["stack", "config"]);

  t.is(wrong.code, 1);
  t.regex(wrong.stderr, /^stdin:1:\d+: /);
  t.regex(missing.stderr, /cannot read the Compose file nowhere.yaml/);
  t.regex(
    none.stderr,
    /no Compose file found: specify one with --compose-file, or create compose.yaml/,
  );
});
