import type { Page } from "playwright-core";
import { SimulatedCluster } from "../../../bench/board/simulated-cluster.ts";
import { startShop } from "../../../bench/board/simulated-shop.ts";
import { find } from "../skein/browser.ts";
import { see } from "./page.ts";

/** Opens each view of a project with a database, before and after the loss of its host. */
export async function visitShop(page: Page, visit: (name: string) => Promise<void>): Promise<void> {
  using cluster = new SimulatedCluster();
  await page.goto(await startShop(cluster));
  const show = async (key: string, name: string, selector: string, text: RegExp): Promise<void> => {
    await (key.length === 1 ? page.keyboard.press(key) : find(page, key));
    await see(page, selector, text);
    await visit(name);
  };
  await see(page, "h1", "Nothing is wrong");
  await show("5", "data", ".volumes tr", /shop_data.*shop_db.*4\.2 GiB.*host3.*none.*7 h ago/);
  await show("6", "sites", ".sites", /8080.tcp.*shop_admin:80.*Entry addresses.*10\.0\.9\.4/);
  await show("7", "risks", ".failure", /If host3 fails.*shop_db stays away.*the last 7\sh/);
  await show(
    "shop_db",
    "database",
    ".words",
    /db in the network shop_default.*is healthy.*Home: host3/s,
  );
  await show("host3", "host", ".failure", /shop_db stays away/);

  await cluster.takeDown("m3");
  await page.keyboard.press("1");
  await see(page, ".lead", "24 tasks run on 3 of 4 nodes");
  await show(
    "1",
    "incident",
    ".words",
    /One thing is wrong.*host3 is down.*volume restore shop_data/,
  );
  await show("5", "incident-data", ".volumes .warning", /host3, down/);
  await show("shop_db", "incident-database", ".words", /If it is lost.*Home: host3, down/s);
}
