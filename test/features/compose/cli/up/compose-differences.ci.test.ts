import test, { type ExecutionContext } from "ava";
import { makeListener } from "../../../../../src/model/generated/types.ts";
import {
  archiveChangedAt,
  CREATED_MS,
  IMAGE_ID,
  openComposeHost,
  outputOf,
  runUnderCompose,
} from "./compose-host.ts";
import { IMAGES, service, TERMINAL } from "./recorded-scene.ts";

const ON_NODE = { isOnNode: true };
const ROWS = { volumes: { rows: {} } };
const labels = { working_dir: "/srv/shop", config_files: "/srv/shop/a.yaml,/srv/shop/b c.yaml" };
const FLAGS = "-p shop -f /srv/shop/a.yaml -f '/srv/shop/b c.yaml'";

function isRefused(t: ExecutionContext, output: string, ...parts: readonly string[]): void {
  for (const part of parts) t.true(output.includes(part), `${part} is not in:\n${output}`);
  t.regex(output, /^exit {2}1$/m);
  t.notRegex(output, /^write \w+ \/(containers|services|\S+\/cutover)/m);
}

test.serial("adoption: a lost writable mount is refused, with Compose's files", async (t) => {
  await using scene = await openComposeHost();
  runUnderCompose(scene, { labels, mounts: ["shop_rows:/data"] });

  for (const db of [
    service(),
    service({ tmpfs: ["/data"] }),
    service({ volumes: ["rows:/data:ro"] }),
  ]) {
    scene.write({ db }, ROWS);
    isRefused(
      t,
      await outputOf(scene, "up --adopt --yes"),
      "services.db.volumes: /data of shop-db-1 is in volume shop_rows, but the files keep nothing",
      `  skein up --adopt ${FLAGS}\n`,
    );
  }
});

test.serial("adoption: a path that travels is no lost mount", async (t) => {
  await using scene = await openComposeHost();
  runUnderCompose(scene, { mounts: ["/srv/shop/certs:/certs", "/srv/shop/app.conf:/app.conf"] });
  scene.engine["GET /containers/shop-db/archive"] = { text: await archiveChangedAt(0) };
  for (const file of ["certs/site", "app.conf"]) scene.writeFile(`shop/${file}`, "one");
  scene.write({ db: service({ volumes: ["./certs:/certs/:ro", "./app.conf:/app.conf"] }) });

  t.regex(await outputOf(scene, "up --plan"), /^exit {2}2$/m);
});

test.serial("adoption: a changed variable needs consent, and no value is shown", async (t) => {
  await using scene = await openComposeHost();
  const env = ["KEY=real-key", "MODE=live-mode", "PATH=/bin"];
  runUnderCompose(scene, { env, labels: { ...labels, environment_file: "/srv/live.env" } });
  scene.write({ db: service({ environment: { KEY: "${KEY:-test-key}" } }) });
  const command = `  skein up --adopt ${FLAGS} --env-file /srv/live.env\n`;

  const script = await outputOf(scene, "up --adopt");
  const declined = await outputOf(scene, "up", TERMINAL);
  const plan = await outputOf(scene, "up --plan");

  isRefused(t, script, "services.db.environment", "of KEY, MODE\n", "--yes", command);
  isRefused(t, declined, "KEY, MODE of db", command, "[y/N] n");
  t.regex(plan, /changes variables that docker compose has set: KEY, MODE of db[^]*exit {2}2/);
  t.notRegex(script + declined + plan, /real-key|test-key|live-mode/);
  t.regex(await outputOf(scene, "up --adopt --yes"), /WARNING: .*KEY, MODE of db/);
});

test.serial("up: data that Compose writes under another name is refused", async (t) => {
  await using scene = await openComposeHost();
  runUnderCompose(scene, { project: "live", labels, mounts: ["/srv/data:/data"] });
  scene.write({ db: service({ volumes: ["/srv/data:/data"] }) });

  for (const line of ["up", "up --yes", "up --adopt --yes", "up --plan"])
    isRefused(
      t,
      await outputOf(scene, line),
      "services.db.volumes: /srv/data has the data of live-db-1",
      "  skein up --adopt -p live -f /srv/shop/a.yaml",
    );
});

test.serial("up: a volume of another name with the same device is the same data", async (t) => {
  await using scene = await openComposeHost();
  const Options = { type: "none", o: "bind", device: "/srv/data" };
  scene.engine["GET /volumes"] = { json: { Volumes: [{ Name: "live_rows", Options }] } };
  runUnderCompose(scene, { project: "live", mounts: ["live_rows:/data"] });
  scene.write(
    { db: service({ volumes: ["rows:/data"] }) },
    { volumes: { rows: { driver_opts: Options } } },
  );

  isRefused(t, await outputOf(scene, "up --yes"), "/srv/data has the data of live-db-1");
});

test.serial("up: Compose starts under another name while a question waits", async (t) => {
  await using scene = await openComposeHost();
  const route = { "x-skein": { route: "shop.test:80" } };
  scene.write({ db: service({ volumes: ["/srv/data:/data"], ...route }) });
  const meanwhile = async (): Promise<void> =>
    runUnderCompose(scene, { project: "live", mounts: ["/srv/data:/data"] });

  isRefused(t, await outputOf(scene, "up", { agrees: ["Continue"], meanwhile }), "of live-db-1");
});

test.serial(
  "up: uploads are shared with Compose after one --yes, and with a tool at once",
  async (t) => {
    await using scene = await openComposeHost();
    const tool = {
      project: "tools",
      key: "backup",
      image: "app.invalid/backup",
      mounts: ["/srv:/srv"],
    };
    runUnderCompose(scene, tool, {
      project: "blue",
      key: "web",
      mounts: ["/srv/uploads:/uploads"],
    });
    const db = service({ volumes: ["/srv/data:/data"] });
    scene.write({ db, web: service({ volumes: ["/srv/uploads:/uploads"] }) });

    isRefused(
      t,
      await outputOf(scene, "up"),
      "/srv/uploads has the data of blue-web-1",
      "add --yes",
    );
    await scene.prepare("up --yes");
    await scene.prepare("up");
  },
);

test.serial("up: Compose runs the folder under another name, on other volumes", async (t) => {
  await using scene = await openComposeHost();
  const own = { working_dir: scene.path("shop") };
  runUnderCompose(scene, { project: "live", labels: own, mounts: ["live_rows:/data"] });
  scene.write({ db: service({ volumes: ["rows:/data"] }) }, ROWS);

  isRefused(t, await outputOf(scene, "up --adopt"), "as project live, not shop", "--adopt -p live");
  t.regex(await outputOf(scene, "up"), /WARNING: .* as project live, not shop[^]*exit {2}0/);
  t.notRegex(await outputOf(scene, "up --adopt"), /project live/);
});

test.serial(
  "adoption: a read-only directory that has changed stays, or needs consent",
  async (t) => {
    await using scene = await openComposeHost();
    const certs = `${scene.path("shop/certs")}:/certs:ro`;
    runUnderCompose(scene, { mounts: [certs, "shop_rows:/data"] });
    scene.writeFile("shop/certs/live/site", "site");
    const services = { db: service({ volumes: ["./certs:/certs:ro", "rows:/data"] }) };
    scene.write(services, ROWS);
    const changeAt = async (ms: number): Promise<void> => {
      scene.engine["GET /containers/shop-db/archive"] = { text: await archiveChangedAt(ms) };
    };

    await changeAt(CREATED_MS - 1000);
    t.regex(await outputOf(scene, "up --plan", ON_NODE), /create config shop_certs/);
    await changeAt(CREATED_MS + 1000);
    const plan = await outputOf(scene, "up --plan", ON_NODE);
    t.regex(plan, /shop_db.1 +start +m1/);
    t.notRegex(plan, /create config/);

    const problem = "services.db.volumes: ./certs, which has changed";
    isRefused(t, await outputOf(scene, "up --adopt"), problem, "volumes: home }, and run up on");
    scene.write(services, { ...ROWS, "x-skein": { standby: "manual" } });
    isRefused(t, await outputOf(scene, "up --adopt", ON_NODE), problem, "volumes: home }.");
  },
);

test.serial("up --plan: only the ports of other programs are in use", async (t) => {
  await using scene = await openComposeHost();
  const HostConfig = { PortBindings: { "80/tcp": [{ HostPort: "8111" }] } };
  runUnderCompose(scene, { more: { HostConfig } });
  for (const port of [8111, 8112])
    scene.listeners.push(makeListener({ address: "0.0.0.0", port, protocol: "tcp" }));
  scene.write({ db: service({ ports: ["8111:80", "8112:81"] }) });

  const output = await outputOf(scene, "up --plan");

  t.regex(output, /^out .*8112\/tcp is in use/m);
  t.notRegex(output, /8111\/tcp is in use/);
});

test.serial(
  "up: a name of Compose 1 outlasts up and down, and no other service gets one",
  async (t) => {
    await using scene = await openComposeHost();
    scene.write({
      db: service({ networks: { default: { aliases: ["shop_db_1"] } } }),
      web: service(),
    });
    await scene.prepare("up");
    scene.write({ db: service(), web: service() });
    const oldNames = (): readonly string[] =>
      scene.cluster
        .view((tx) => tx.services.all().flatMap(({ spec }) => spec.task.networks))
        .flatMap(({ aliases }) => aliases.filter((each) => each.includes("_")));

    await scene.prepare("up");
    t.deepEqual(oldNames(), ["shop_db_1"]);
    t.notRegex(await outputOf(scene, "up"), /POST \/services/);
    await scene.prepare("down");
    await scene.prepare("up");
    t.deepEqual(oldNames(), ["shop_db_1"]);
  },
);

test.serial("adoption: a dropped image is found by its manifest, or else refused", async (t) => {
  await using scene = await openComposeHost();
  const more = {
    Image: `sha256:${"d".repeat(64)}`,
    ImageManifestDescriptor: { digest: "sha256:1" },
  };
  runUnderCompose(scene, { labels, more, env: ["PATH=/bin"], mounts: ["shop_rows:/data"] });
  scene.write({ db: service({ build: ".", volumes: ["rows:/data"] }) }, ROWS);
  const rebuild = (manifest: string): void => {
    scene.engine[`GET /images/${IMAGES.one}/json`] = ({ query }) => {
      const Manifests = query["manifests"] && [{ ID: manifest, Available: true }];
      return { json: { Id: IMAGE_ID, Manifests, Config: { Env: ["PATH=/bin"] } } };
    };
  };

  rebuild("sha256:2");
  const command = `  docker compose ${FLAGS} up -d --force-recreate --no-deps db\n`;
  isRefused(t, await outputOf(scene, "up --adopt"), "services.db.image", command);
  rebuild("sha256:1");
  t.regex(await outputOf(scene, "up --plan"), /POST \/images\/sha256:e\/tag/);
});

test.serial(
  "adoption: a digest that is the image's ID counts only if a registry has it",
  async (t) => {
    await using scene = await openComposeHost();
    const json = { Id: IMAGE_ID, RepoDigests: [`app.invalid/app@${IMAGE_ID}`] };
    scene.engine[`GET /images/${IMAGE_ID}/json`] = { json };
    runUnderCompose(scene, { mounts: ["shop_rows:/data"] });
    scene.write({ db: service({ volumes: ["rows:/data"] }) }, ROWS);

    t.regex(await outputOf(scene, "up --plan"), /POST \/images\/sha256:e\/tag/);
    scene.publish(`${IMAGES.one}@${IMAGE_ID}`, "e");
    t.regex(await outputOf(scene, "up --plan"), /Image: app.invalid\/app:1@sha256:e/);
  },
);

test.serial("adoption: a volume with another device is refused, whatever its name", async (t) => {
  await using scene = await openComposeHost();
  const bound = (device: string): object => ({ type: "none", o: "bind", device });
  const Volumes = [{ Name: "shop_rows", Options: bound("/srv/live") }];
  scene.engine["GET /volumes"] = { json: { Volumes } };
  const db = service({ volumes: ["rows:/data"] });
  scene.write({ db }, { volumes: { rows: { driver_opts: bound("/srv/seed") } } });

  for (const name of ["shop_rows", "shop_live"]) {
    runUnderCompose(scene, { labels, mounts: [`${name}:/data`] });
    isRefused(t, await outputOf(scene, "up --adopt --yes"), `is in volume ${name}, but`, FLAGS);
  }
  runUnderCompose(scene, { labels, mounts: ["shop_rows:/data"] });
  scene.write({ db }, { volumes: { rows: { driver_opts: bound("/srv/live") } } });
  t.regex(await outputOf(scene, "up --plan"), /^exit {2}2$/m);
});

test.serial("up: a stopped container of another name counts if a boot starts it", async (t) => {
  await using scene = await openComposeHost();
  const stopWith = (Name: string): void => {
    const more = { State: { Running: false }, HostConfig: { RestartPolicy: { Name } } };
    runUnderCompose(scene, { project: "live", labels, mounts: ["/srv/data:/data"], more });
  };
  scene.write({ db: service({ volumes: ["/srv/data:/data"] }) });

  stopWith("always");
  isRefused(t, await outputOf(scene, "up --yes"), "docker update --restart=no live-db-1");
  stopWith("no");
  t.regex(await outputOf(scene, "up --yes"), /^exit {2}0$/m);
});

test.serial("adoption: old stopped containers do not hide a forgotten -p", async (t) => {
  await using scene = await openComposeHost();
  const live = { project: "live", labels: { working_dir: scene.path("shop") } };
  runUnderCompose(scene, live, { more: { State: { Running: false } } });
  scene.write({ db: service() });

  isRefused(t, await outputOf(scene, "up --adopt"), "as project live, not shop");
});

test.serial("up: a deployer leaves a project of Compose to an admin", async (t) => {
  await using scene = await openComposeHost();
  const Labels = { "com.docker.compose.project": "shop" };
  const network = { Id: "old", Name: "shop_old", Scope: "local", Driver: "bridge", Labels };
  scene.engine["GET /networks"] = { json: [network] };
  scene.write({ db: service() });

  isRefused(t, await outputOf(scene, "up", { isDeployer: true }), "an admin must run");
});
