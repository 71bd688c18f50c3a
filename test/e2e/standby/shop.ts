import { setTimeout } from "node:timers/promises";
import type { ExecutionContext } from "ava";
import { importImages } from "../projects/debian-images.ts";
import { ProjectFolder } from "../projects/project-folder.ts";
import { send } from "../proxy/client.ts";
import { ProxyScene } from "../proxy/scene.ts";
import { until } from "../rig/shell.ts";
import { PATIENCE, StandbyScene } from "./scene.ts";

const SITE = "shop.example.org";
const ORDER_PAUSE_MS = 200;
/** Is 0 if pgbench's balances match its history. */
const IMBALANCE = `select ${["accounts", "tellers", "branches"]
  .map(
    (table) =>
      `abs(coalesce(sum(delta), 0) - (select sum(${table.charAt(0)}balance) from pgbench_${table}))`,
  )
  .join(" + ")} from pgbench_history having count(*) > 0`;

/** Undoes a migration of a site under load, then switches its database's host off and on again. */
export async function surviveHost(t: ExecutionContext): Promise<void> {
  const proxy = await ProxyScene.up(3, 3);
  await using cluster = proxy.cluster;
  const scene = new StandbyScene(cluster);
  const visitor = new Visitor(proxy, scene);
  await scene.explain(t, async () => {
    await importImages(proxy.hosts, ["postgres"]);
    const folder = await ProjectFolder.create(scene.manager, "shop", "test/fixtures/standby-shop");
    await folder.run("skein up");
    await visitor.untilServed();
    await folder.replace(
      "compose.yaml",
      "pgbench -h db -iq; psql -h db -c 'create table orders (id integer primary key)'",
      "psql -h db -c 'alter table orders drop id'",
    );
    await folder.run("skein up");
    await folder.run("skein rollback --data --yes");
    t.deepEqual(await visitor.lostOrders(Infinity), []);
    await visitor.untilServed();
    const standby = await visitor.whileOrdering(() => scene.untilCopied("shop_db"));
    const home = await scene.home("shop_db");
    await visitor.whileOrdering(() => setTimeout(3_000).then(() => scene.cut(home)));
    const offMs = Date.now();
    await scene.switchOff(home);
    await visitor.untilServed();

    const { failover, copies } = await scene.volume("shop_db");
    const lostSinceMs = failover!.lostSinceMs;
    t.log(
      `without ${home.name}: away for ${(Date.now() - offMs) / 1000} s, with a copy from ${(offMs - lostSinceMs) / 1000} s before`,
    );
    t.is(copies[0]?.hostname, standby.name);
    t.is(await visitor.read(IMBALANCE), "0");
    t.deepEqual(await visitor.lostOrders(lostSinceMs), []);
    await scene.switchOn(home);
    await scene.untilCopied("shop_db");
    t.like(
      (await scene.volume("shop_db")).copies.find(({ hostname }) => hostname === home.name),
      { role: "superseded" },
    );
  });
}

/** Places orders over HTTPS through the living hosts, and records when each was confirmed. */
class Visitor {
  readonly #proxy: ProxyScene;
  readonly #scene: StandbyScene;
  readonly #confirmedMs = new Map<number, number>();
  #lastId = 0;

  constructor(proxy: ProxyScene, scene: StandbyScene) {
    this.#proxy = proxy;
    this.#scene = scene;
  }

  /** Waits until each living host takes an order. */
  async untilServed(): Promise<void> {
    for (const { name } of this.#scene.living)
      await until(`the site takes an order through ${name}`, () => this.#order(name), PATIENCE);
  }

  async whileOrdering<T>(work: () => Promise<T>): Promise<T> {
    let isDone = false;
    const order = async (): Promise<void> => {
      while (!isDone) {
        await this.#order(this.#scene.manager.name);
        await setTimeout(ORDER_PAUSE_MS);
      }
    };
    const [result] = await Promise.all([work().finally(() => (isDone = true)), order()]);
    return result;
  }

  async read(sql: string): Promise<string> {
    let text = "";
    await until(
      `the site answers ${sql}`,
      async () => (text = await this.#ask(this.#scene.manager.name, sql)) !== "",
      PATIENCE,
    );
    return text;
  }

  /** Returns the missing orders that were confirmed before `sinceMs`, and forgets the other missing ones. */
  async lostOrders(sinceMs: number): Promise<readonly number[]> {
    const stored = new Set((await this.read("select id from orders")).split("\n").map(Number));
    const missing = [...this.#confirmedMs].filter(([id]) => !stored.has(id));
    for (const [id] of missing) this.#confirmedMs.delete(id);
    return missing.flatMap(([id, atMs]) => (atMs < sinceMs ? id : []));
  }

  async #order(host: string): Promise<boolean> {
    const id = ++this.#lastId;
    const isConfirmed =
      (await this.#ask(host, `insert into orders values (${id})`)) === "INSERT 0 1";
    if (isConfirmed) this.#confirmedMs.set(id, Date.now());
    return isConfirmed;
  }

  /** Returns "" after any failure. */
  #ask(host: string, body: string): Promise<string> {
    const target = this.#proxy.target(SITE, Number(host.slice(1)));
    return send({ ...target, path: "/cgi-bin/sql", body, timeoutMs: 6_000 }).then(
      ({ status, text }) => (status === 200 ? text.trim() : ""),
      () => "",
    );
  }
}
