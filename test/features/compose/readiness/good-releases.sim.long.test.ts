import test from "ava";
import type { Task } from "../../../../src/model/generated/types.ts";
import { plain } from "../../../manager/access/shared-cluster.ts";
import { fateByCommand } from "../../../simulator/fate.ts";
import { DATA, Site, web } from "./site.ts";

const PATIENT = { update_limit: "10m" };

test.serial("readiness: up waits for a start of three minutes, and says for what", async (t) => {
  await using site = await Site.open({ web: web("serve 0") });

  const { code, text } = await site.up({ web: web("serve 180000", {}, PATIENT) });

  t.regex(text, /waiting for it to listen on port 80/);
  t.deepEqual([code, site.failedMs], [0, 0]);
});

test.serial(
  "readiness: a published port, a new replica and a drain wait for the listener",
  async (t) => {
    const served = (ms: number): object =>
      plain({ entrypoint: ["serve", `${ms}`], ports: ["8080:80"] });
    await using site = await Site.open({ web: served(0) });

    await site.up({ web: served(8000) });
    await site.shop.must(
      "admin",
      `node update --availability drain ${site.shop.scene.hostOf("shop_web")}`,
    );
    await site.advance(20);
    await site.shop.must("admin", "service scale shop_web=2");

    t.deepEqual([site.running(), site.failedMs], [["serve 8000", "serve 8000"], 0]);
  },
);

test.serial("readiness: a site that has stopped working holds no release back", async (t) => {
  await using site = await Site.open({ web: web("serve 0") });
  for (const engine of site.engines)
    engine.fateOf = () => ({ server: { port: 80, afterMs: 0, status: 500 } });

  t.is((await site.up({ web: web("next") })).code, 0);
});

test.serial("readiness: a container with data outlasts the limit", async (t) => {
  await using site = await Site.open({ web: web("serve 0", DATA) });
  let starts = 0;
  for (const engine of site.engines) engine.onStart = () => starts++;
  const slow = { web: web("serve 60000", DATA) };

  t.regex((await site.up(slow)).text, /keeps running, because it may be migrating/);
  await site.advance(60);

  t.deepEqual([(await site.up(slow)).code, site.running(), starts], [0, ["serve 60000"], 1]);
});

for (const [symptom, fate] of [
  ["crashes", { runsMs: 8000, exitCode: 1 }],
  ["answers 500", { server: { port: 80, afterMs: 0, status: 500 } }],
] as const) {
  test.serial(
    `readiness: a release that ${symptom} while its database is away stays`,
    async (t) => {
      const needs = {
        depends_on: ["db"],
        deploy: { placement: { constraints: ["node.hostname==w1"] } },
      };
      const db = plain({ ...DATA, deploy: { placement: { constraints: ["node.hostname==w2"] } } });
      await using site = await Site.open({ web: web("serve 0", needs), db });
      const { scene, cluster } = site.shop;
      const { engine } = cluster.machine("w1");
      const isNew = ({ spec }: Task): boolean => spec.container?.command[1] === "1";
      engine.fateOf = (task) => (isNew(task) ? fate : fateByCommand(task));

      await site.upAndLeave({ web: web("serve 1", needs), db });
      await scene.lose("w2");
      await site.advance(60);
      const doomed =
        "runsMs" in fate ? engine.running.map(({ task }) => task).find(isNew) : undefined;
      engine.fateOf = (task) => (task.id === doomed?.id ? fate : fateByCommand(task));
      await scene.recover("w2");
      await site.advance(30);

      t.deepEqual(site.service.spec.task.container?.command, ["serve", "1"]);
      t.deepEqual([site.running(), site.failedMs], [["serve 1"], 0]);
    },
  );
}
