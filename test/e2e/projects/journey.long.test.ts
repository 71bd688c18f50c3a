// Load: alone. It asserts the length of an outage.
import { setTimeout as sleep } from "node:timers/promises";
import { send } from "../proxy/client.ts";
import { rigTests } from "../rig/guard.ts";
import { until } from "../rig/shell.ts";
import { Cluster } from "../skein/cluster.ts";
import { PATIENCE, StandbyScene } from "../standby/scene.ts";
import { importImages } from "./debian-images.ts";
import { ProjectFolder } from "./project-folder.ts";

const rigTest = await rigTests();

const MEBIBYTES = Number(process.env["MEBIBYTES"] ?? 1024);
const MORE_THAN_RESTART_MS = 15_000;
/** A longer time between two confirmed orders is an interruption, even if no order has failed. */
const PAUSE_MS = 3000;

/** Orders one after another, and never repeats an order. */
class Buyer {
  address: string;
  readonly confirmed: number[] = [];
  #gaps: number[] = [];
  #lastMs = 0;
  #isBuying = false;
  #buying = Promise.resolve();
  #number = 0;

  constructor(address: string) {
    this.address = address;
  }

  /** Buys during `work`, until the site is steady again. Returns the length of each interruption. */
  async during(work: () => Promise<unknown>): Promise<readonly number[]> {
    this.#isBuying = true;
    this.#buying = this.#buy();
    try {
      await this.#untilOrders(5);
      this.#gaps = [];
      await work();
      await this.#untilOrders(30);
      return this.#gaps;
    } finally {
      this.#isBuying = false;
      await this.#buying;
    }
  }

  async missing(): Promise<readonly number[]> {
    const { text } = await send({ address: this.address, host: "shop.internal" });
    const { rows, files } = JSON.parse(text) as Record<"rows" | "files", number[]>;
    return this.confirmed.filter((each) => !rows.includes(each) || !files.includes(each));
  }

  #untilOrders(count: number): Promise<void> {
    const wanted = this.confirmed.length + count;
    return until("orders are confirmed", () => this.confirmed.length >= wanted, PATIENCE);
  }

  async #buy(): Promise<void> {
    let hasFailed = false;
    while (this.#isBuying) {
      await sleep(100);
      const number = ++this.#number;
      const order = { address: this.address, host: "shop.internal", path: `/${number}`, body: "" };
      const answer = await send({ ...order, timeoutMs: 10_000 }).catch(() => undefined);
      if (answer?.status !== 200) {
        hasFailed = true;
        continue;
      }
      const gapMs = Date.now() - this.#lastMs;
      if (hasFailed || gapMs > PAUSE_MS) this.#gaps.push(gapMs);
      this.confirmed.push(number);
      this.#lastMs = Date.now();
      hasFailed = false;
    }
  }
}

rigTest("journey: from Compose to three hosts, through a failover, and back", async (t) => {
  await using cluster = await Cluster.up({ hosts: 3 }, { managers: 1, nodes: 1 });
  const h1 = cluster.daemon(1);
  await importImages([h1.host], ["nginx", "python-sql", "postgres"]);
  const folder = await ProjectFolder.create(h1, "shop", "test/fixtures/visited/moving");
  await folder.runShell(
    `mkdir data; head -c ${MEBIBYTES}M /dev/urandom | split -b 4M - data/file-`,
  );
  await folder.runShell("sha1sum data/file-* >sums");
  await folder.run("docker compose up -d");
  const buyer = new Buyer(h1.host.address);
  const restart = await buyer.during(() => folder.run("docker compose restart"));
  const limitMs = restart.reduce((sum, each) => sum + each, MORE_THAN_RESTART_MS);
  const expectOneStop = async (what: string, work: () => Promise<unknown>): Promise<void> => {
    const gaps = await buyer.during(work);
    t.log(`${what}: ${gaps.join(" + ")} ms, a restart: ${restart.join(" + ")} ms`);
    t.deepEqual(await buyer.missing(), []);
    t.deepEqual(
      gaps.map((each) => each <= limitMs),
      [true],
    );
  };

  await folder.replace("compose.yaml", "services:", "x-skein: { standby: auto }\nservices:");
  await expectOneStop("moving in", async () => t.log(await folder.run("skein up --adopt --yes")));

  for (const daemon of [await cluster.add(), await cluster.add()])
    await h1.must("node", "promote", daemon.name);
  const scene = new StandbyScene(cluster);
  await scene.explain(t, async () => {
    await scene.untilCopied("shop_db");
    await scene.switchOff(h1);
    buyer.address = scene.manager.host.address;
    await buyer.during(() => Promise.resolve());
    await scene.switchOn(h1);
    await scene.untilCopied("shop_db");
    t.not(await scene.home("shop_db"), h1);

    buyer.address = h1.host.address;
    await expectOneStop("moving out", async () => {
      t.log(await folder.run("skein down --to-compose h1 --yes"));
      await folder.run("docker compose up -d");
    });
  });
  await folder.runShell("sha1sum --quiet -c sums");
});
