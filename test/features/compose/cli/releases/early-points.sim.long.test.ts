import { text as textOf } from "node:stream/consumers";
import test from "ava";
import { pack } from "tar-stream";
import { OperationalError } from "../../../../../src/base/errors.ts";
import { append, dataOf, openShop, write } from "./undo-scene.ts";
import { SharedCluster, plain } from "../../../../manager/access/shared-cluster.ts";

const ROLLBACK = "rollback --data --yes --take-lock";

/** A simulated volume drops the zeros of an upload, but `up` reads it back as an archive. */
async function keepArchives(
  { cluster }: SharedCluster,
  contents: readonly string[],
): Promise<void> {
  const archives = new Map<string, string>();
  for (const content of contents) {
    const archive = pack();
    archive.entry({ name: "app", mtime: new Date(1000) }, content);
    archive.finalize();
    archives.set(content, await textOf(archive as AsyncIterable<Buffer>));
  }
  for (const { engine } of cluster.machines)
    engine.volumes.corrupt = (chunk) =>
      [...archives].find(([content]) => chunk.includes(content))?.[1] ?? "";
}

test.serial(
  "compose run: rollback --data undoes a migration that ran ahead of its release",
  async (t) => {
    await using shop = await openShop();
    t.notRegex(await shop.must("admin", "compose run -d web"), /point/);
    append(shop, "kept");
    write(shop, "2");
    for (const text of ["first", "second"]) {
      t.regex(await shop.must("admin", "compose run -d migrate"), /Took a point/);
      append(shop, text);
    }
    await shop.must("admin", "up");

    t.notRegex(await shop.must("admin", ROLLBACK), /Unreleased/);

    t.is(dataOf(shop), "V=1;order;kept;");
  },
);

test.serial(
  "compose run: rollback --data keeps the writes since a run of hours ago, and names it",
  async (t) => {
    await using shop = await openShop();
    write(shop, "2");
    await shop.must("admin", "compose run -d migrate");
    for (const { process } of shop.cluster.machines) process!.clock.stepWall(7_200_000);
    await shop.cluster.sim.advance(15_000);
    append(shop, "later");
    await shop.must("admin", "up");

    t.regex(await shop.must("admin", ROLLBACK), /Unreleased .*volume restore shop_db --at /);

    t.is(dataOf(shop), "V=1;order;later;");
  },
);

function sentVersion(shop: SharedCluster): string | undefined {
  const { source } = shop.container("shop_web")!.mounts[0]!;
  const { data } = shop.scene.volumesOn(shop.scene.hostOf("shop_web")).get(source)!;
  return /version \d/.exec(data)?.[0];
}

/** Deploys version 1 of a mounted file, and kills the `up` that has sent version 2. Returns its output. */
async function killAfterFiles(shop: SharedCluster): Promise<string> {
  await shop.must("admin", "node update --availability active m1");
  await keepArchives(shop, ["version 1", "version 2"]);
  shop.write({
    web: plain({ user: "0:0", volumes: ["./conf:/conf"], "x-skein": { history: "1d" } }),
  });
  shop.writeFile("shop/conf/app", "version 1");
  await shop.must("admin", "up");
  shop.writeFile("shop/conf/app", "version 2");
  const onCall = async (): Promise<void> => {
    if (sentVersion(shop) === "version 2")
      throw new OperationalError("failedPrecondition", "killed");
  };
  return (await shop.run("admin", "up", { onCall })).text;
}

test.serial(
  "up: rollback --data returns the files that it has sent, also after a kill",
  async (t) => {
    await using shop = await SharedCluster.up();
    t.regex(await killAfterFiles(shop), /killed/);

    for (let round = 0; round < 2; round++) {
      await shop.must("admin", "up --take-lock");
      t.is(sentVersion(shop), "version 2");
      await shop.must("admin", ROLLBACK);
      t.is(sentVersion(shop), "version 1");
    }
  },
);

test.serial(
  "up: rollback --data keeps the writes since a kill of hours ago, and names its files",
  async (t) => {
    await using shop = await SharedCluster.up();
    t.regex(await killAfterFiles(shop), /killed/);
    for (const { process } of shop.cluster.machines) process!.clock.stepWall(7_200_000);
    await shop.cluster.sim.advance(15_000);
    await shop.must("admin", "up --take-lock");

    t.regex(await shop.must("admin", ROLLBACK), /Unreleased .*volume restore \S+ --at /);

    t.is(sentVersion(shop), "version 2");
  },
);
