import test from "ava";
import { messageOf } from "../../src/base/errors.ts";
import {
  makeEndpointSpec,
  makePortConfig,
  PortConfig_PublishMode,
  type ServiceSpec,
} from "../../src/model/generated/types.ts";
import { STACK_LABEL } from "../../src/model/labels/stack-labels.ts";
import { LABELS } from "../../src/model/labels/table.ts";
import type { Routes } from "../cli/recorded-daemon.ts";
import { skein } from "../cli/run-in-process.ts";
import { VolumeScene } from "../features/volumes/scene.ts";
import type { SimCluster } from "../simulator/cluster.ts";
import { mounting } from "../support/volumes.ts";
import { boardOf } from "./cluster-board.ts";
import { never } from "./scene.ts";

async function startShop(standby: string, managers = 1): Promise<VolumeScene> {
  const scene = await VolumeScene.up(managers);
  const labelsOf = (key: string) => ({ [STACK_LABEL]: "shop", [LABELS.composeService.key]: key });
  const db = mounting("shop_db", ["data"], {
    labels: { ...labelsOf("db"), [LABELS.standby.key]: standby },
    constraints: managers === 1 ? ["node.role==worker"] : [],
  });
  const plain = mounting("shop_web", [], { replicas: 2, labels: labelsOf("web") });
  const port = { targetPort: 80, publishedPort: 80, publishMode: PortConfig_PublishMode.HOST };
  const web: ServiceSpec = {
    ...plain,
    endpoint: makeEndpointSpec({ ports: [makePortConfig(port)] }),
    task: { ...plain.task, container: { ...plain.task.container!, env: ["DB_HOST=db"] } },
  };
  for (const spec of [db, web]) await scene.do(() => scene.cluster.operator.declare(spec));
  return scene;
}

/** Runs a command on the board's present answers. */
async function run(
  cluster: SimCluster,
  line: string,
  machine = cluster.leader!,
  more: Routes = {},
) {
  const board = boardOf(cluster, machine);
  const args = line.split(" ");
  const routes = {
    "GET /board/api/overview": { json: await cluster.sim.finish(board.overview(never)) },
    "GET /board/api/volumes": {
      json: args[0] === "explain" && (await cluster.sim.finish(board.volumes(never))),
    },
    "GET /board/api/timeline": { json: board.timeline() },
    [`GET /skein/explain/${args.at(-1)}`]: { status: 404, message: "no such task or service" },
    ...more,
  };
  return skein(args, { routes });
}

test.serial(
  "status: predicts the end of a failover, and asks for nothing until then",
  async (t) => {
    const scene = await startShop("auto");
    const { cluster } = scene;
    t.like(await run(cluster, "status -f {{.state}}"), { code: 0, stdout: "ok\n" });

    cluster.machine(scene.hostOf("shop_db")).losePower();
    await cluster.sim.advance(6000);
    let outcome = await run(cluster, "status");
    t.regex(outcome.stdout, /^shop_web:80 is failing\.\n.*shop +shop_db is down/s);
    const [, target, seconds] = /starts on (\w+) in about (\d+) s/.exec(outcome.stdout) ?? [];
    const { clock } = cluster.leader!.process!;
    const dueMs = clock.monotonicMs() + Number(seconds) * 1000;
    t.regex(await scene.explain("shop_db"), /shop_db\.1 \S+ is down with its node/);
    let lastRest = Infinity;
    while (outcome.code === 3 && clock.monotonicMs() < dueMs + 10_000) {
      t.regex(outcome.stdout, /There is nothing to do\./);
      t.notRegex(outcome.stdout, /skein /);
      const rest = Number(/in about (\d+) s/.exec(outcome.stdout)?.[1] ?? 0);
      t.true(rest <= lastRest, "the countdown never rises");
      lastRest = rest;
      await cluster.sim.advance(500);
      outcome = await run(cluster, "status");
    }

    t.true(Math.abs(clock.monotonicMs() - dueMs) < 6000);
    t.is(scene.hostOf("shop_db"), target!);
    t.is(outcome.code, 2);
    t.regex(
      outcome.stdout,
      /data failed over from.*shop_web:80 +running, not checked.*skein node replace/s,
    );
  },
);

test.serial("explain: every kind names a failover that needs a command", async (t) => {
  const scene = await startShop("manual");
  const { cluster } = scene;
  const home = scene.hostOf("shop_db");
  await scene.lose(home);

  for (const name of [
    "",
    home,
    "shop",
    "data",
    "--type site shop_web:80",
    "http://shop_web:80/a?b",
  ]) {
    const { stdout } = await run(cluster, `explain ${name}`.trim());
    t.regex(stdout, /takes over only on your command.*skein volume failover data/s, name);
    t.notRegex(stdout, /nothing to do/);
  }
  t.regex((await run(cluster, "explain --type node shop")).stderr, /no such node: shop/);
  t.regex((await run(cluster, "explain --type pod shop")).stderr, /--type must be one of/);
});

test.serial("status: without a quorum, it and the errors name the silent managers", async (t) => {
  const { cluster } = await startShop("auto", 3);
  const managers = cluster.machines.filter((each) => cluster.managerOf(each));
  const survivor = managers.find((each) => each !== cluster.leader)!;
  const lost = managers.filter((each) => each !== survivor);
  for (const each of lost) each.losePower();
  await cluster.sim.advance(10_000);

  const { code, stdout } = await run(cluster, "status", survivor);
  const error = messageOf(t.throws(() => cluster.managerOf(survivor)!.control()));
  const names = lost.map(({ name }) => name).join(" and ");
  for (const text of [stdout, error])
    t.regex(text, new RegExp(`${names} do not answer.*skein swarm recover`, "s"));
  t.regex(error, /^The swarm does not have a leader/);
  t.regex(stdout, /shop_db stops answering/);
  t.is(stdout.match(/down +manager/g)?.length, 2);
  t.is(code, 3);
});

test.serial("explain: a node's name comes before the IDs that begin with it", async (t) => {
  const { cluster } = await VolumeScene.up(1);
  const explain = async (name: string, answer: Routes[string]): Promise<string> => {
    const routes = { [`GET /skein/explain/${name}`]: answer };
    return (await run(cluster, `explain ${name}`, undefined, routes)).stdout;
  };
  const service = (ID: string, Name: string) => ({
    json: { Kind: "service", ID, Name, Sentences: [] },
  });

  t.regex(await explain("w1", service("w1abc", "web")), /^node w1/);
  t.regex(await explain("w1", { status: 400, message: "task w1 is ambiguous" }), /^node w1/);
  t.regex(await explain("w1", service("w1abc", "w1")), /^service w1/);
  t.regex(await explain("w1a", service("w1abc", "web")), /^service web/);
});
