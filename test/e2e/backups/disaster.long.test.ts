import { cp } from "node:fs/promises";
import { backUp, deployShop, loseAllHosts, shopCluster, startLoad } from "./shop.ts";
import { s3Storage, sftpStorage } from "./storage.ts";
import { rigTests } from "../rig/guard.ts";
import { importImages } from "../projects/debian-images.ts";
import { installBuildx, skeinIn } from "../images/support.ts";

const rigTest = await rigTests();

const SERVERS = [
  { name: "SFTP", serve: sftpStorage, count: 2 },
  { name: "S3", serve: s3Storage, count: Number(process.env["BACKUPS"] ?? 5) },
];

for (const { name, serve, count } of SERVERS) {
  rigTest(
    `${name}: after the loss of all hosts, each of ${count} backups under load restores`,
    async (t) => {
      await using cluster = await shopCluster();
      const { rig } = cluster;
      const shop = await deployShop(cluster, await serve(rig.host(4)), ["postgres", "mariadb"]);
      const ledgers = shop.ledgers(rig.host(1), rig.host(2));
      const stopLoad = await startLoad(ledgers);
      const backups = [];
      while (backups.length < count)
        backups.push({
          checkRows: await backUp(t, cluster.daemon(1), ledgers),
          at: new Date().toISOString(),
        });
      await stopLoad();
      const spare = await loseAllHosts(cluster, shop);
      const orderCount = shop.pebble.count("Added order");

      const output = await spare.must(...shop.restore, "--adopt");

      t.log(output);
      const restored = shop.ledgers(spare.host, spare.host);
      await backups.pop()!.checkRows(restored);
      t.is(shop.pebble.count("Added order"), orderCount);
      const names = output.match(/(?<=^Restored )\S+(?= on h3)/gm) ?? [];
      for (const { at, checkRows } of backups) {
        await spare.must("volume", "restore", "--yes", "--at", at, ...names);
        await checkRows(restored);
      }
      const checkRows = await backUp(t, spare, restored);

      // A new checkout deploys onto the restored data.
      await cp("test/fixtures/backup-shop", shop.folder.path, { recursive: true });
      await importImages([spare.host], ["python", "postgres", "mariadb"]);
      await installBuildx(spare.host);
      const up = await skeinIn(spare, shop.folder.path, ["up"], { COMPOSE_PROFILES: "mariadb" });
      t.is(up.code, 0, up.stderr);
      await checkRows(restored);
    },
  );
}
