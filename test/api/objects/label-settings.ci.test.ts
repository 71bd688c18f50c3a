import test from "ava";
import { settingsOf, LABELS } from "../../../src/model/labels/table.ts";
import {
  makeEngineDescription,
  makeNode,
  makeNodeDescription,
  makeNodeSpec,
} from "../../../src/model/generated/types.ts";
import { RELEASE_FEATURES, featureLabels } from "../../../src/model/node/features.ts";
import { skein, type Outcome } from "../../cli/run-in-process.ts";
import { ApiScene } from "../support/api-scene.ts";
import { ENTRY_JOB, storeEntryImage } from "../../support/entry.ts";

const CREATE = "service create -d --no-resolve-image --name web";
const DEPLOY = "stack deploy -d --resolve-image never -c - shop";
/** Data of the secret in the example of `--route-auth`. */
const USERS = `ann:$2y$05$${"a".repeat(53)}`;
const OLD_RELEASE = { [LABELS.version.key]: "0.1.0" };
const CURRENT_RELEASE = {
  ...OLD_RELEASE,
  [LABELS.release.key]: "0.2.0",
  ...featureLabels(RELEASE_FEATURES),
};

/** Starts a swarm whose manager describes itself as a Skein node. */
async function managing(labels: Record<string, string> = CURRENT_RELEASE): Promise<ApiScene> {
  const scene = await ApiScene.managing();
  const description = makeNodeDescription({
    hostname: "m1",
    engine: makeEngineDescription({ labels }),
  });
  await scene.node.write((tx) => {
    tx.update("node", { ...tx.nodes.all()[0]!, description });
  });
  return scene;
}

function run(scene: ApiScene, line: string, input = ""): Promise<Outcome> {
  return skein(line.split(" "), { host: `unix://${scene.socket}`, input });
}

async function labelsAt(scene: ApiScene, path: string): Promise<Record<string, string>> {
  const { Spec } = (await scene.get(path)).json() as { Spec: { Labels: Record<string, string> } };
  return Spec.Labels;
}

/** At-most-one excludes the example of `--drain`. */
const STOP_FIRST = { example: ["stop-first", ""] as const };

type Kind = "service" | "job" | "entry job" | "database" | "cluster";

/**
 * A schedule needs a job, which excludes autoscaling and canaries. An entry job also needs a stored image.
 * A standby needs a volume and a single replica, and confirmed replies need a standby and a route.
 */
function specialKindOf(key: string): Kind | undefined {
  if (key === LABELS.standby.key || key === LABELS.confirm.key) return "database";
  if (key === LABELS.runOn.key || key === LABELS.entryWait.key) return "entry job";
  return key.startsWith(LABELS.schedule.key) ? "job" : undefined;
}

function optionsOf(kind: Kind) {
  const scope = kind === "cluster" ? kind : "service";
  const rows = settingsOf(scope).filter(({ key }) => (specialKindOf(key) ?? scope) === kind);
  const options = rows.flatMap(({ key, setting: { option, title } }) =>
    option ? { key, title, ...option, ...(key === LABELS.drain.key && STOP_FIRST) } : [],
  );
  return {
    options,
    labels: Object.fromEntries(options.map(({ key, example }) => [key, example[0]])),
    set: options.map(({ flag, example }) => `--${flag}=${example[0]}`).join(" "),
    remove: options.map(({ flag }) => `--${flag}=default`).join(" "),
  };
}

test("service settings: each flag sets and removes its label, and inspect --pretty shows it", async (t) => {
  await using scene = await managing();
  const { options, labels, set, remove } = optionsOf("service");
  await run(scene, "network create -d overlay shop"); // A route needs one.
  await run(scene, "secret create staff -", USERS);
  await run(scene, "config create sorry -", "<h1>Sorry</h1>");

  t.like(await run(scene, `${CREATE} --network shop -l team=a ${set} app`), {
    code: 0,
    stderr: 'service web: its routes take effect after "skein proxy enable"\n',
  });
  t.deepEqual(await labelsAt(scene, "/services/web"), { team: "a", ...labels });
  const { stdout } = await run(scene, "service inspect --pretty web");
  for (const { title } of options) t.true(stdout.includes(`\n ${title}:\t`), title);
  t.regex(stdout, /Drain limit:\t15m0s\n/);

  await run(scene, `service update -d ${remove} web`);
  t.deepEqual(await labelsAt(scene, "/services/web"), { team: "a" });
  t.notRegex((await run(scene, "service inspect --pretty web")).stdout, /Skein Settings/);

  await run(scene, `service update -d ${set} web`);
  t.deepEqual(await labelsAt(scene, "/services/web"), { team: "a", ...labels });
  t.regex(
    (await run(scene, "service update --mesh near web")).stderr,
    /--mesh.*must be local-first/,
  );
});

test("service settings: a repeated flag builds a list, and a switch needs no value", async (t) => {
  await using scene = await managing();

  await run(scene, `${CREATE} --device /dev/fuse --device /dev/kvm:r --privileged app`);
  t.deepEqual(await labelsAt(scene, "/services/web"), {
    "skein.device": "/dev/fuse,/dev/kvm:r",
    "skein.privileged": "true",
  });
  await run(scene, "service update -d --device /dev/dri --privileged=false web");
  t.like(await labelsAt(scene, "/services/web"), {
    "skein.device": "/dev/dri",
    "skein.privileged": "false",
  });
});

test("service settings: a container option is refused while a manager would ignore it", async (t) => {
  await using scene = await managing(OLD_RELEASE);
  const { code, stderr } = await run(scene, `${CREATE} --shm-size 1g app`);

  t.is(code, 1);
  t.regex(stderr, /cannot use container options: not supported by manager m1/);
});

test("swarm settings: each flag sets and removes its label, and inspect --pretty shows it", async (t) => {
  await using scene = await ApiScene.open();
  const { options, labels, set, remove } = optionsOf("cluster");

  await run(scene, `init ${set}`);
  t.deepEqual(await labelsAt(scene, "/swarm"), labels);
  const { stdout } = await run(scene, "swarm inspect --pretty");
  for (const { title } of options) t.true(stdout.includes(`\n${title}: `), title);
  t.regex(stdout, /Placement: +binpack\n/);

  const { stderr } = await run(scene, `swarm update ${remove} --label-add skein.placment=a`);
  t.regex(stderr, /did you mean skein.placement\?/);
  await run(scene, "swarm update --label-rm skein.placment --label-add name=Lab");
  t.deepEqual(await labelsAt(scene, "/swarm"), { name: "Lab" });
});

test("entry job settings: the flags create a job, and skein entry lists it", async (t) => {
  await using scene = await managing();
  const { labels, set } = optionsOf("entry job");
  await scene.node.write(storeEntryImage);

  t.like(await run(scene, `${CREATE} ${set} ${ENTRY_JOB.task.container!.image}`), { code: 0 });
  t.deepEqual(await labelsAt(scene, "/services/web"), labels);
  t.regex((await run(scene, "entry")).stdout, /\nweb has not applied the list: /);
  t.regex(
    (await run(scene, "node update --label-add skein.entry=example.org m1")).stderr,
    /label skein.entry=example.org: it must be off, or up to 4 IP addresses/,
  );
});

test("job settings: each flag and each key of x-skein sets its label", async (t) => {
  await using scene = await managing();
  const { options, labels, set, remove } = optionsOf("job");

  t.like(await run(scene, `${CREATE} --mode replicated-job ${set} app`), { code: 0 });
  t.deepEqual(await labelsAt(scene, "/services/web"), labels);
  const { stdout } = await run(scene, "service inspect --pretty web");
  for (const { title } of options) t.true(stdout.includes(`\n ${title}:\t`), title);
  await run(scene, `service update -d ${remove} web`);
  t.deepEqual(await labelsAt(scene, "/services/web"), {});

  const settings = Object.fromEntries(options.map((each) => [each.composeKey!, each.example[0]]));
  const web = { image: "app", deploy: { mode: "replicated-job" }, "x-skein": settings };
  await run(scene, DEPLOY, JSON.stringify({ services: { web } }));
  t.like(await labelsAt(scene, "/services/shop_web"), labels);
});

test("database settings: each flag and each key of x-skein sets its label", async (t) => {
  await using scene = await managing();
  const { options, labels, set, remove } = optionsOf("database");
  const routed = { [LABELS.route.key]: "web.test" };
  await run(scene, "network create -d overlay front");

  const needs = "--mount src=data,dst=/data --network front --route web.test";
  t.like(await run(scene, `${CREATE} ${needs} ${set} app`), { code: 0 });
  t.deepEqual(await labelsAt(scene, "/services/web"), { ...labels, ...routed });
  const { stdout } = await run(scene, "service inspect --pretty web");
  for (const { title } of options) t.true(stdout.includes(`\n ${title}:\t`), title);
  await run(scene, `service update -d ${remove} web`);
  t.deepEqual(await labelsAt(scene, "/services/web"), routed);

  const settings = Object.fromEntries(options.map((each) => [each.composeKey!, each.example[0]]));
  const db = {
    image: "app",
    volumes: ["data:/data"],
    "x-skein": { ...settings, route: "db.test" },
  };
  await run(scene, DEPLOY, JSON.stringify({ services: { db }, volumes: { data: {} } }));
  t.like(await labelsAt(scene, "/services/shop_db"), labels);
});

test("stack deploy: each key of x-skein sets its label, and a mistake names its position", async (t) => {
  await using scene = await managing();
  const { options, labels } = optionsOf("service");
  await run(scene, "secret create staff -", USERS);
  await run(scene, "config create sorry -", "<h1>Sorry</h1>");
  const deploy = (settings: object): Promise<Outcome> =>
    run(
      scene,
      DEPLOY,
      JSON.stringify({
        services: {
          web: { image: "app", secrets: ["staff"], configs: ["sorry"], "x-skein": settings },
        },
        secrets: { staff: { external: true } },
        configs: { sorry: { external: true } },
      }),
    );

  await deploy(Object.fromEntries(options.map((each) => [each.composeKey!, each.example[0]])));
  t.like(await labelsAt(scene, "/services/shop_web"), labels);

  const { code, stderr } = await deploy({ drian: "start-first", patience: "25h" });
  t.is(code, 1);
  t.regex(stderr, /stdin:1:\d+: services.web.x-skein.drian: .*did you mean drain\?/);
  t.regex(stderr, /services.web.x-skein.patience: it must be a duration from 0s to 24h/);
});

test("stack deploy: warns once about each unknown label, also if the service is up to date", async (t) => {
  await using scene = await managing();
  const web = {
    image: "app",
    labels: ["skein.mesh=spread"],
    deploy: { labels: ["skein.drian=a"] },
  };
  const networks = { default: { driver_opts: { "skein.ipv": "auto" } } };

  for (const outcome of [/Creating service/, /is up to date/]) {
    const { stdout, stderr } = await run(
      scene,
      DEPLOY,
      JSON.stringify({ services: { web }, networks }),
    );
    t.regex(stdout, outcome);
    t.deepEqual(stderr.match(/[\w.]+: (container label|a .*no setting) [\w.]+/g), [
      "services.web.labels: container label skein.mesh",
      "services.web.deploy.labels: a service has no setting skein.drian",
      "networks.default.driver_opts: a network's driver has no setting skein.ipv",
    ]);
  }
});

for (const [line, expected] of [
  ["network create --label skein.ipv6=auto back", /network label skein.ipv6 has no effect/],
  ["network create --opt skein.ip6=auto back", /did you mean skein.ipv6\?/],
  ["secret create --label skein.drain=a key -", /secret label skein.drain has no effect/],
  ["config create --label skein.drain=a key -", /config label skein.drain has no effect/],
  [`${CREATE} --container-label skein.network= app`, /it must list networks/],
] as const) {
  test(`${line}: succeeds with a warning`, async (t) => {
    await using scene = await managing();
    const { code, stderr } = await run(scene, line, "data");

    t.is(code, 0);
    t.regex(stderr, expected);
  });
}

async function addDockerEngine(scene: ApiScene): Promise<void> {
  const description = makeNodeDescription({ hostname: "old", engine: makeEngineDescription() });
  await scene.node.write((tx) => {
    tx.create("node", makeNode({ id: "dockerengine", spec: makeNodeSpec(), description }));
  });
}

test("service settings: setting a label that a Docker Engine ignores warns once", async (t) => {
  await using scene = await managing();
  await addDockerEngine(scene);
  const stderrOf = async (line: string): Promise<string> => (await run(scene, line)).stderr;

  t.regex(
    await stderrOf(`${CREATE} --affinity 1m --mesh spread --drain-limit 1m app`),
    /^service web: Docker Engine on old ignores skein.affinity on /,
  );
  t.is(await stderrOf("service scale -d web=2"), "");
  t.regex(await stderrOf("service update -d --mesh local-first web"), /ignores skein.mesh on /);
});

test("node update and info: warn about a setting among the labels of a node", async (t) => {
  await using scene = await managing();
  await addDockerEngine(scene);
  const { stderr } = await run(scene, "node update --label-add skein.patience=1m dockerengine");

  t.regex(stderr, /^node label skein.patience has no effect/);
  t.regex((await run(scene, "info")).stderr, /node old: node label skein.patience has no effect/);
});

test("settings: the patience warns about a manager of 0.1.0, for a service and for the swarm", async (t) => {
  await using scene = await managing(OLD_RELEASE);

  for (const line of [`${CREATE} --patience 5m app`, "swarm update --patience 5m", "info"]) {
    const { code, stderr } = await run(scene, line);
    t.is(code, 0);
    t.regex(stderr, /skeind 0.1.0 on m1 ignores skein.patience while it leads/, line);
  }
  t.is((await run(scene, "service scale -d web=2")).stderr, "");
});

test("settings: flags and x-skein store values that 0.1.0 reads, and a plain label warns", async (t) => {
  await using scene = await managing(OLD_RELEASE);
  const settings = { drain: "Stop-First", affinity: 0, drain_limit: ".5h", update_limit: "500us" };
  const flags = Object.entries(settings).map(
    ([key, value]) => `--${key.replace("_", "-")} ${value}`,
  );
  const file = JSON.stringify({ services: { web: { image: "app", "x-skein": settings } } });

  t.like(await run(scene, `${CREATE} ${flags.join(" ")} app`), { code: 0, stderr: "" });
  t.like(await run(scene, DEPLOY, file), { code: 0, stderr: "" });
  for (const name of ["web", "shop_web"]) {
    t.like(await labelsAt(scene, `/services/${name}`), {
      "skein.drain": "stop-first",
      "skein.affinity": "0s",
      "skein.drain.limit": "1800s",
      "skein.update.limit": "0.5ms",
    });
  }
  const { stderr } = await run(scene, "service update -d --label-add skein.affinity=0 web");
  t.is(stderr, "service web: skeind 0.1.0 on m1 cannot read skein.affinity=0: write 0s\n");
});
