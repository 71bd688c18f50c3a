// What an admin does with two projects, and what must not depend on anybody else.

import { STACK_LABEL } from "../../../src/model/labels/stack-labels.ts";
import { VOLUME_HOMES } from "../../../src/manager/volumes/volume-records.ts";
import { IMAGES, SharedCluster, plain, privileged } from "./shared-cluster.ts";

/** The node whose agent may be hostile. It gets none of the admin's services. */
export const SUSPECT = "w3";

export interface Step {
  readonly line: string;
  readonly code: number;
  readonly text: string;
  /** Privileged specs, the other project's data, and the hosts' paths. */
  readonly protectedState: unknown;
}

function observe(shop: SharedCluster): unknown {
  const { cluster, scene } = shop;
  const hosts = ["m1", "w1", "w2"];
  const specs = cluster.view((tx) => tx.services.all().map(({ spec }) => spec));
  return {
    privileged: specs
      .filter(({ task }) => task.container?.capabilityAdd.length)
      .map(({ annotations, task: { container, placement, forceUpdate } }) => ({
        ...{ annotations, placement, forceUpdate },
        container: { ...container, secrets: shop.secretsOf(annotations.name) },
      }))
      .sort((a, b) => a.annotations.name.localeCompare(b.annotations.name)),
    bank: specs.filter(({ annotations }) => annotations.labels[STACK_LABEL] === "bank").length,
    bankData: hosts.map((host) => scene.volumesOn(host).get("bank_db")?.data),
    // The suspect gets no copy, and causes no failover.
    ledgerData: hosts.map((host) => scene.volumesOn(host).get("bank_ledger")?.data),
    suspectPools: cluster.machine(SUSPECT).engine.pools.byId.size,
    homePaths: cluster.view((tx) =>
      VOLUME_HOMES.keys(tx)
        .flatMap((name) => VOLUME_HOMES.get(tx, name)?.path ?? [])
        .filter(Boolean),
    ),
    paths: hosts.map((host) => [...scene.volumesOn(host).paths]),
  };
}

/**
 * Runs a fixed list of admin commands and calls `interfere` before each. Retries a failed rollback
 * once with `--to`, and stops at any other failure.
 */
export async function adminDay(
  interfere: (shop: SharedCluster) => Promise<void>,
): Promise<readonly Step[]> {
  await using shop = await SharedCluster.up();
  const { scene } = shop;
  const on = (constraint: string) => ({
    deploy: { update_config: { monitor: "1s" }, placement: { constraints: [constraint] } },
  });
  const away = on(`node.id!=${scene.idOf(SUSPECT)}`);
  const writeShop = (V: string, more: object = {}): void =>
    shop.write(
      {
        agent: privileged({ ...away, restart: "on-failure", environment: { V }, secrets: ["key"] }),
        web: plain(away),
        ...more,
      },
      { secrets: { key: { file: "key" } } },
    );
  shop.writeFile("shop/key", "the admin's");
  const ledger = plain({ ...away, volumes: ["ledger:/db"], "x-skein": { standby: "auto" } });
  const db = plain({ ...away, volumes: ["db:/db"] });
  shop.write({ db, ledger }, { volumes: { db: {}, ledger: {} } }, "bank");
  for (const V of ["1", "2", "3"]) {
    writeShop(V);
    await shop.must("admin", "up");
  }
  await scene.addCopy("bank_db", "w1");
  scene.volumesOn("w1").write("bank_db", "balances");
  await scene.addCopy("bank_ledger", "w1");
  scene.volumesOn("w1").write("bank_ledger", "entries");
  await shop.must("admin", "backups enable /store --schedule off");

  const steps: Step[] = [{ line: "", code: 0, text: "", protectedState: observe(shop) }];
  for (const [line, project = "shop"] of [
    ["up --take-lock"],
    ["compose rollback --take-lock"],
    ["up --take-lock --no-deps later"],
    ["up --detach", "bank"],
    [`volume move bank_db ${scene.idOf("w2")}`],
    ["backups run bank_db"],
    ["volume restore --yes bank_db"],
    ["up --scale db=0", "bank"],
    ["rollback --data --yes", "bank"],
    ["down", "bank"],
    ["down --take-lock --remove-orphans -v"],
  ] as const) {
    if (line.endsWith("later"))
      writeShop("3", { later: privileged({ ...away, image: IMAGES.later }) });
    // The ledger enters its pool.
    if (line.includes("--scale")) await shop.cluster.sim.advance(60_000);
    if (line.includes("--data")) scene.volumesOn("w1").write("bank_ledger", "damaged");
    await interfere(shop);
    const run = async (words: string): Promise<boolean> => {
      const result = await shop.run("admin", words, { project });
      steps.push({ line, ...result, protectedState: observe(shop) });
      return result.code === 0;
    };
    // A refused rollback advises --to.
    if (!(await run(line)) && !(line.includes("compose rollback") && (await run(`${line} --to 2`))))
      break;
  }
  return steps;
}
