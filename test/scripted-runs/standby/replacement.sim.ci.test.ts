import test from "ava";
import { runLine } from "../../features/volumes/command-line.ts";
import { databaseSpec } from "./ledger.ts";
import { Scene } from "./scene.ts";

/** Drains the standby, and cuts a host off when the home begins to send to the next one. */
async function interruptReplacement(scene: Scene, victim: string): Promise<string[]> {
  const bases: string[] = [];
  const { hostname } = await scene.status();
  scene.machine(scene.home).engine.pools.onSend = (base) => {
    if (base === undefined) scene.isolate(victim);
    bases.push(base ?? "none");
  };
  await runLine(scene.volumes.cluster, `skein node update --availability drain ${hostname}`);
  await scene.advance(60_000);
  return bases;
}

test.serial("standby: a drained one keeps its copy until its successor has one", async (t) => {
  const scene = await Scene.up(databaseSpec("auto"));
  const { hostname } = await scene.status();

  await interruptReplacement(scene, scene.home);

  t.like(await scene.status(), { hostname, state: "current" });
  await runLine(scene.volumes.cluster, `skein node update --availability active ${hostname}`);
  await scene.advance(20_000);
  t.is((await scene.volumes.volume("data"))?.copies[0]?.hostname, hostname);
});

test.serial("standby: it continues with differences if its successor fails", async (t) => {
  const scene = await Scene.up(databaseSpec("manual"));
  const { hostname } = await scene.status();
  const successor = ["w1", "w2", "w3"].find((host) => host !== hostname && host !== scene.home)!;

  const bases = await interruptReplacement(scene, successor);

  t.is(bases.filter((base) => base === "none").length, 1);
  t.not(bases.at(-1), "none");
  const status = await scene.status();
  t.like(status, { hostname, state: "current" });
  t.regex(status.problem, new RegExp(`${hostname}, which is drained`));
});

test.serial("standby: the problem of one that is down does not blame the network", async (t) => {
  const scene = await Scene.up(databaseSpec("manual"));

  for (const host of ["w1", "w2", "w3"]) if (host !== scene.home) scene.machine(host).losePower();
  await scene.advance(90_000);

  t.regex((await scene.status()).problem, / behind: .*is down/);
});

test.serial("standby: one that is down too must be brought back before a failover", async (t) => {
  const scene = await Scene.up(databaseSpec("manual"));
  const { hostname } = await scene.status();

  scene.machine(hostname).losePower();
  await scene.volumes.lose(scene.home);

  const advice = await scene.volumes.explain("db");
  t.regex(advice, new RegExp(`bring back ${hostname}, and then run "skein volume failover`));
  t.notRegex(advice, /or run "skein volume failover/);
});
