import { setTimeout } from "node:timers/promises";
import { ProjectFolder } from "../projects/project-folder.ts";
import { IMAGE } from "../rig/engine-image.ts";
import { rigTests } from "../rig/guard.ts";
import { until } from "../rig/shell.ts";
import { Cluster } from "../skein/cluster.ts";
import type { Daemon } from "../skein/daemon.ts";
import { PATIENCE, StandbyScene } from "./scene.ts";

const rigTest = await rigTests();
const AUTO = "x-skein: { standby: auto, patience: 8s }";
/** Well beyond the lease. */
const OUTAGE_MS = 15_000;

/** Each service notes its starts in its volume, and depends on the one before it. */
function project(settings: Readonly<Record<string, string>>): string {
  const keys = Object.keys(settings);
  const services = keys.map(
    (key, at) => `  ${key}:
    image: ${IMAGE}
    pull_policy: never
    restart: always
    command: [sh, -c, 'trap exit TERM; echo start >> /data/starts; sync /data/starts; sleep 9999 & wait']
    volumes: ["${key}:/data"]
    depends_on: [${keys[at - 1] ?? ""}]
    deploy: { update_config: { monitor: 100ms } }
    ${settings[key]}
`,
  );
  return `services:\n${services.join("")}volumes: { ${keys.map((key) => `${key}: {}`).join(", ")} }\n`;
}

async function startsOn({ host }: Daemon, keys: readonly string[]): Promise<readonly number[]> {
  const counts = [];
  for (const key of keys) {
    const [id] = await host.containerIds({ label: [`com.docker.swarm.service.name=shop_${key}`] });
    counts.push(
      id ? Number(await host.docker("exec", id, "grep", "-c", "start", "/data/starts")) : 0,
    );
  }
  return counts;
}

rigTest(
  "standby: a project grows from one host to two, in one pool, and fails over as a whole",
  async (t) => {
    await using cluster = await Cluster.up({ hosts: 2 }, { managers: 1, nodes: 1 });
    const [scene, first] = [new StandbyScene(cluster, 1), cluster.daemon(1)];
    const folder = await ProjectFolder.create(first, "shop");
    const up = async (settings: Readonly<Record<string, string>>): Promise<string> => {
      await folder.write("compose.yaml", project(settings));
      const { code, stdout, stderr } = await folder.attempt("skein up");
      t.log(stderr + stdout);
      t.is(code, 0);
      return stderr + stdout;
    };
    const keys = ["db", "files", "cache", "logs"];
    await scene.explain(t, async () => {
      await up({ db: "", logs: "" });
      t.regex(
        await up({ db: AUTO, files: AUTO, logs: "" }),
        /no other node is active[^]*If h1 is lost/,
      );
      t.is((await scene.poolsOn(first)).length, 1);

      await first.kill();
      await setTimeout(OUTAGE_MS);
      t.deepEqual(await startsOn(first, keys), [2, 1, 0, 1]);
      await first.start();
      await cluster.untilReady(1);

      const second = await cluster.add();
      await scene.untilCopied("shop_db");
      t.regex(await up(Object.fromEntries(keys.map((key) => [key, AUTO]))), /If h1 is lost.* h2/);
      t.is((await scene.volume("shop_db")).standby?.volumes.length, keys.length);
      t.deepEqual(await startsOn(first, keys), [2, 1, 1, 2]);

      await scene.skein("volume move shop_db");
      await scene.untilCopied("shop_db");
      t.regex(await folder.run("skein up"), /If h2 is lost.* would fail over to h1 after \d+ s/);
      await scene.switchOff(second);
      await until(
        "all services run on h1",
        async () => (await startsOn(first, keys)).join() === "4,3,3,4",
        PATIENCE,
      );
    });
  },
);
