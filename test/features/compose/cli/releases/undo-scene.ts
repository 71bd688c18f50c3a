import { SharedCluster, plain } from "../../../../manager/access/shared-cluster.ts";

/** Each run of `migrate` appends its version to the data. */
export async function openShop(more: object = {}): Promise<SharedCluster> {
  const shop = await SharedCluster.up();
  for (const { engine } of shop.cluster.machines) {
    const { onStart } = engine;
    engine.onStart = (task) => {
      onStart(task);
      if (task.serviceAnnotations.name === "shop_migrate")
        append(
          shop,
          task.spec.container!.env.find((each) => each.startsWith("V="))!,
        );
    };
  }
  write(shop, "1", { more });
  await shop.must("admin", "up");
  await shop.cluster.sim.advance(15_000);
  append(shop, "order");
  return shop;
}

export function write(shop: SharedCluster, V: string, { code = "0", more = {} } = {}): void {
  const migrated = { migrate: { condition: "service_completed_successfully" } };
  const job = { restart: "no", entrypoint: ["sleep", "100", code], depends_on: ["db"] };
  const services = {
    db: plain({ volumes: ["db:/db"], "x-skein": { standby: "auto" } }),
    migrate: plain({ ...job, environment: { V } }),
    web: plain({ environment: { V }, volumes: ["cache:/cache"], depends_on: migrated }),
  };
  shop.write({ ...services, ...more }, { volumes: { db: {}, cache: {} } });
}

export function dataOf({ scene }: SharedCluster): string {
  return scene.volumesOn(scene.hostOf("shop_db")).get("shop_db")!.data;
}

export function append(shop: SharedCluster, text: string): void {
  shop.scene.volumesOn(shop.scene.hostOf("shop_db")).write("shop_db", `${dataOf(shop)}${text};`);
}
