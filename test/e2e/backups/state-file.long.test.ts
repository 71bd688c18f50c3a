// Load: busy
import { mkdir, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { backUp, deployShop, loseAllHosts, shopCluster, startLoad } from "./shop.ts";
import { s3Storage, sftpStorage } from "./storage.ts";
import { rigTests } from "../rig/guard.ts";
import { onPath } from "../rig/prerequisites.ts";

const rigTest = await rigTests();

rigTest(
  "restore --from: a project returns on one new host, and its backups stay unchanged",
  async (t) => {
    await using cluster = await shopCluster();
    const { rig } = cluster;
    const storage = await ((await onPath("micromamba")) ? s3Storage : sftpStorage)(rig.host(4));
    const shop = await deployShop(cluster, storage, ["postgres"]);
    const ledgers = shop.ledgers(rig.host(1), rig.host(2));
    const stopLoad = await startLoad(ledgers);
    const checkRows = await backUp(t, cluster.daemon(1), ledgers);
    await stopLoad();
    t.regex((await cluster.daemon(1).skein(...shop.restore)).stderr, /already part of a swarm/);
    const spare = await loseAllHosts(cluster, shop);
    const [stored, orderCount] = [await storage.listing(), shop.pebble.count("Added order")];

    // Files at a directory's path stop only its own group, and the command can be repeated.
    const uploads = join(shop.folder.path, "uploads");
    await mkdir(uploads, { recursive: true });
    await writeFile(join(uploads, "newer"), "");
    const first = await spare.skein(...shop.restore);
    t.is(first.code, 1);
    t.regex(first.stdout, /Restored shop_postgres on h3/, first.stderr);
    t.regex(first.stderr, /uploads has files/);
    t.regex(
      await spare.must("explain", "shop_web"),
      /shop_sqlite is \d+ \w+ old.*skein volume restore/,
    );
    await rm(join(uploads, "newer"));
    t.notRegex(await spare.must(...shop.restore), /shop_postgres/);

    const restored = shop.ledgers(spare.host, spare.host);
    await checkRows(restored);
    t.true(orderCount > 0);
    t.is(shop.pebble.count("Added order"), orderCount);
    t.regex(
      await spare.must("volume", "restore", "--yes", "shop_postgres"),
      /kept as shop_postgres\.replaced-/,
    );
    await checkRows(restored);
    t.is((await spare.skein("backups", "run")).code, 1);
    t.is(await storage.listing(), stored);
  },
);
