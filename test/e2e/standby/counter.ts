import type { ExecutionContext } from "ava";
import { ProjectFolder } from "../projects/project-folder.ts";
import { useRestic } from "../rig/backup-programs.ts";
import { rigTests } from "../rig/guard.ts";
import { Cluster } from "../skein/cluster.ts";
import { IMAGE } from "../rig/engine-image.ts";
import { until } from "../rig/shell.ts";
import type { Daemon } from "../skein/daemon.ts";
import { PATIENCE, StandbyScene } from "./scene.ts";

/** Appends the next number to a file on each of two volumes, and prints it. */
const SCRIPT =
  "trap exit TERM; n=$$(tail -n 1 /data/log); " +
  "while n=$$((n+1)); echo $$n >> /data/log && echo $$n >> /more/log && sync /data/log /more/log; do echo $$n; sleep 0.1; done";

/** Returns the Compose file of the service `shop_db`, with the volumes `shop_data` and `shop_more`. "off" ends their pool. */
export function counterProject(
  standby: string | undefined,
  constraint = "node.hostname!=h1",
): string {
  return `services:
  db:
    image: ${IMAGE}
    pull_policy: never
    restart: always
    command: [sh, -c, '${SCRIPT}']
    volumes: ["data:/data", "more:/more"]
    deploy: { placement: { constraints: [${constraint}] }, update_config: { monitor: 100ms } }
    ${standby === undefined ? "" : `x-skein: { ${standby === "off" ? "history" : "standby"}: ${standby} }`}
volumes:
  data:
  more:
`;
}

/** Returns the ID of the counter's container, once it runs on that host. */
export async function counterOn(daemon: Daemon): Promise<string> {
  let id: string | undefined;
  const label = ["com.docker.swarm.service.name=shop_db"];
  const isRunning = async (): Promise<boolean> =>
    ([id] = await daemon.host.containerIds({ label })).length > 0;
  await until(`the counter runs on ${daemon.name}`, isRunning, PATIENCE);
  return id!;
}

export async function inCounter(scene: StandbyScene, script: string): Promise<string> {
  const home = await scene.home("shop_data");
  return home.host.docker("exec", await counterOn(home), "sh", "-ec", script);
}

/** Returns the last number. Throws if one is missing or repeated. */
export async function countOf(scene: StandbyScene): Promise<number> {
  const numbers = (
    await inCounter(scene, "until [ -s /data/log ]; do sleep 0.1; done; cat /data/log")
  )
    .split("\n")
    .map(Number);
  const wrong = numbers.findIndex((number, at) => number !== at + 1);
  if (wrong >= 0) throw new Error(`Line ${wrong + 1} of the log is ${numbers[wrong]}`);
  return numbers.length;
}

export async function untilCounting(scene: StandbyScene): Promise<void> {
  const before = await countOf(scene);
  await until("the counter advances", async () => (await countOf(scene)) > before, PATIENCE);
}

type CounterTest = (
  title: string,
  standby: string | undefined,
  body: (t: ExecutionContext, scene: StandbyScene, folder: ProjectFolder) => Promise<void>,
  prepare?: (scene: StandbyScene) => Promise<void>,
) => void;

/** Registers tests that start with the counter deployed. The manager h1 gets no tasks, so the home and standby are h2 and h3. */
export async function counterTests(): Promise<CounterTest> {
  const rigTest = await rigTests();
  return (title, standby, body, prepare) =>
    rigTest(`standby: ${title}`, async (t) => {
      await useRestic();
      await using cluster = await Cluster.up({ hosts: 3 }, { managers: 1, nodes: 3 });
      const scene = new StandbyScene(cluster, 1);
      const folder = await ProjectFolder.create(scene.manager, "shop");
      await folder.write("compose.yaml", counterProject(standby));
      await scene.explain(t, async () => {
        await prepare?.(scene);
        await folder.run("skein up");
        await body(t, scene, folder);
      });
    });
}
