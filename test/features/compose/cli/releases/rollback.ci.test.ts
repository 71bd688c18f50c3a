import { execFileSync } from "node:child_process";
import { rmSync } from "node:fs";
import test from "ava";
import { Machine, until } from "../../../../node/machines.ts";
import { COMPLETED, ProjectScene, script, server } from "./scene.ts";
import { ApiScene } from "../../../../api/support/api-scene.ts";
import { ProjectsService } from "../../../../../src/wire/generated/services.ts";
import { backUp, restore } from "../../../../node/state-backup/support.ts";

/** Its task logs the content of the config `page`. */
function reader(scene: ProjectScene): object {
  const text = `${scene.log("$$(cat $$SKEIN_CONFIGS/page)")}; exec sleep 600`;
  return script(text, { configs: [{ source: "page", target: "page" }] });
}

const page = (content: string): object => ({ configs: { page: { content } } });

test.serial(
  "rollback: restores services and files without the source, and runs no job",
  async (t) => {
    const scene = await ProjectScene.open(t);
    for (const version of ["1", "2", "3"]) {
      const services = {
        db: server(version),
        migrate: script(scene.log(`migrate${version}`), { depends_on: ["db"] }),
        app: server(version, { depends_on: { migrate: COMPLETED } }),
        [`web${version}`]: reader(scene),
      };
      scene.write(services, page(`page${version}`));
      await scene.run("up --remove-orphans");
    }
    for (const name of ["compose.yaml", "events"]) rmSync(scene.path(name));

    const plan = await scene.run("compose rollback -p shop --plan", 2);
    for (const line of [/remove service shop_web3/, /create service shop_web2/])
      t.regex(plan, line);
    const output = await scene.run("compose rollback -p shop");
    t.regex(output, /release 2 undoes no migration.*Not run again: migrate[^]*app +waiting for db/);
    t.is(await scene.versions("db", "app"), "2,2");
    await until("web2 has started", () => scene.events === "page2");

    await scene.run("compose rollback -p shop");
    await until("web1 has started", () => scene.events === "page2 page1");
    t.regex(await scene.run("compose rollback -p shop", 1), /no earlier release/);
    t.regex(await scene.run("compose rollback -p shop --to 9", 1), /use one of 1, 2, 3, 4, 5/);
    await scene.run("compose rollback -p shop --to 3");
    t.is(await scene.versions("db", "app"), "3,3");
    t.regex(await scene.run("compose rollback -p shop --to 3 --plan"), /No changes/);
    t.deepEqual((await scene.run("service ls")).match(/web\d/g), ["web3"]);
  },
);

test.serial("rollback: after down, only a file with the same data stands in", async (t) => {
  const scene = await ProjectScene.open(t);
  const up = async (version: string, content: string): Promise<void> => {
    scene.write({ web: reader(scene), app: server(version) }, page(content));
    await scene.run("up");
  };
  await up("1", "a");
  await up("2", "b");
  await scene.run("down");
  t.notRegex(await scene.run("compose ls"), /shop/);
  t.regex(await scene.run("compose ls --all"), /shop +down +2 +succeeded/);
  await up("3", "b");

  t.regex(await scene.run("compose rollback --to 1", 1), /was removed: config shop_page\./);
  t.regex(await scene.run("compose rollback"), /web +ready, unchanged/);
  t.is(await scene.versions("app"), "2");
});

test.serial(
  "rollback: ends a paused update, and the history names author and commit",
  async (t) => {
    const scene = await ProjectScene.open(t);
    const git = (line: string): string =>
      execFileSync("git", line.split(" "), { cwd: scene.folder, encoding: "utf8", stdio: "pipe" });
    const db = server("1");
    scene.write({ db, app: server("1") });
    git("init");
    git("add .");
    git("-c user.name=a -c user.email=a@a.invalid -c commit.gpgsign=false commit -m a");
    await scene.run("up");
    scene.write({ db, app: script("exit 1", { restart: "always", deploy: {} }) });
    await scene.run("up", 1);
    await scene.run("up db");

    await scene.run("compose rollback");

    const commit = git("rev-parse HEAD").slice(0, 12);
    const rows = (await scene.run("compose history")).match(/(?<=ago +anna@\S+ +)\S.*/g) ?? [];
    t.deepEqual(
      rows.map((row) => row.replace(/ +/g, " ")),
      [
        `${commit} succeeded db, app`,
        `${commit}-dirty failed app`,
        `${commit} succeeded rollback to 1`,
      ],
    );
    t.is(await scene.versions("app"), "1");
    t.regex((await scene.roles.viewer("GET /board/api/projects")).text, /"rollback to 1"/);
  },
);

test.serial("releases: a file stays until its release leaves the history", async (t) => {
  const scene = await ProjectScene.open(t);
  const write = (number: number): void =>
    scene.write({ [`web${number}`]: { ...reader(scene), scale: 0 } }, page(String(number)));
  for (let number = 1; number <= 10; number++) {
    write(number);
    t.notRegex(await scene.run("up --remove-orphans"), /Removing config/);
  }
  write(11);

  t.regex(await scene.run("up --remove-orphans --plan", 2), /remove config shop_page\n/);
  t.regex(await scene.run("up --remove-orphans"), /Removing config shop_page\n/);
  await scene.run("compose rollback --to 2");
  t.regex(await scene.results(), /^3:succeeded .* 12:succeeded$/);
});

test.serial("record: a deployer writes only its own, and others see no variable", async (t) => {
  const scene = await ProjectScene.open(t);
  const { viewer, deployers, machine } = scene.roles;
  const socket = `${machine.path}/shop.sock`;
  for (const version of ["hunter1", "hunter2"]) {
    scene.write({ app: server(version, { scale: 0, network_mode: undefined }) });
    await scene.run("up", 0, socket);
  }
  await scene.run("compose rollback", 0, socket);
  t.is(await scene.versions("app"), "hunter1");

  const body = { LockID: "a", Command: "up", Author: "ben", Clear: true };
  for (const send of [viewer, deployers.shop_x]) {
    for (const verb of ["lock", "update"])
      t.is((await send(`POST /skein/projects/shop/${verb}`, body)).status, 403);
    const release = await send("GET /skein/projects/shop/releases/1");
    t.regex(release.text, /shop_app/);
    t.notRegex(release.text, /hunter/);
    t.notRegex((await send("GET /skein/projects")).text, /State/);
  }
});

test.serial("record: an invalid request names its field, and stores nothing", async (t) => {
  await using api = await ApiScene.managing();
  const claim = { LockID: "a", Command: "up", Author: "ben" };
  for (const [path, body, message] of [
    ["a.b/lock", claim, /name: use lowercase/],
    ["shop/lock", { ...claim, Author: "a".repeat(256) }, /Author: use 1 to 255/],
    ["shop/update", claim, /lost the lock/],
    ["shop/update", { State: { Paths: { a: "a".repeat(300_000) } } }, /State.*at most/],
    ["shop/update", { Release: { Commit: "a".repeat(40_000) } }, /Release: at most/],
    ["shop/update", { Dependencies: [{ Service: "a", On: "a" }] }, /Dependencies: .*cycle/],
  ] as const) {
    const { status, text } = await api.post(`/skein/projects/${path}`, body);
    t.regex(text, message);
    t.is(status, 400);
  }
  t.is((await api.get("/skein/projects")).text.trim(), "[]");
});

test.serial("record: a restored backup has the releases and their specs", async (t) => {
  const scene = await ProjectScene.open(t);
  scene.write({ app: server("1", { scale: 0 }) });
  for (const line of ["up", "down"]) await scene.run(line);
  const [, copy] = (await Machine.boot(t, 2)) as [Machine, Machine];

  await restore(copy, await backUp(scene.roles.machine));

  const { projects } = await copy.control(ProjectsService.List, { name: "" });
  t.like(projects, [{ name: "shop", releases: [{ number: 1 }] }]);
  const { specs } = await copy.control(ProjectsService.GetRelease, { name: "shop", number: 1 });
  t.like(specs, [{ task: { container: { env: ["V=1"] } } }]);
});
