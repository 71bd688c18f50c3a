import test from "ava";
import * as fc from "fast-check";
import { Mount_Type } from "../../../../src/model/generated/types.ts";
import { directoriesOf, hostPathOf, isInside } from "../../../../src/model/task/directories.ts";
import { IMAGES, plain, type SharedCluster } from "../../../manager/access/shared-cluster.ts";
import { commitSeed } from "../../../random-runs/first-seed.ts";
import { awayIn, LINE, openCluster, reportOf } from "./cover-scene.ts";

const VOLUMES = {
  aa: {},
  bb: {},
  nfs: { driver_opts: { type: "nfs", device: ":/export" } },
  bound: { driver_opts: { type: "none", o: "bind", device: "/srv/bound" } },
};
/** "" is an anonymous volume, which is also what an image's VOLUME becomes. */
const SOURCES = [
  ...Object.keys(VOLUMES),
  "",
  "./data",
  "/srv/one",
  "/srv/one/part",
  "/srv/full",
  "/run/app.sock",
  "/tmp",
];
const KINDS = [
  ...Array.from({ length: 6 }, () => ({})),
  { "x-skein": { standby: "off" } },
  { "x-skein": { volumes: "any" } },
  { "x-skein": { schedule: "0 0 29 2 *" }, restart: "no" },
  { deploy: { mode: "global" } },
  { deploy: { replicas: 2 } },
];
/** These concern the cluster, and no service's return. */
const OTHER_RISKS = /^(backups?|entry|alerts|cleanup|rebalancing|image)\b/;

const service = fc
  .tuple(
    fc.uniqueArray(fc.constantFrom(...SOURCES), { minLength: 1, maxLength: 3 }),
    fc.nat(6),
    fc.constantFrom(...KINDS),
    fc.constantFrom(IMAGES.app, IMAGES.tool),
  )
  .map(([sources, readOnlyAt, kind, image]) => {
    const volumes = sources.map((source, at) =>
      source === "" ? `/m${at}` : `${source}:/m${at}${at === readOnlyAt ? ":ro" : ""}`,
    );
    return plain({ image, volumes, ...kind });
  });
const project = fc.dictionary(fc.constantFrom("web", "worker", "db1", "db2"), service, {
  minKeys: 2,
  maxKeys: 4,
});
const seed = commitSeed();

const GLOBAL = { deploy: { mode: "global" } };
/** Rare among the generated ones. */
const EXAMPLES = [
  { worker: plain({ volumes: ["./data:/m0"], ...GLOBAL }) },
  { web: plain({ volumes: ["aa:/m0"] }), worker: plain({ volumes: ["aa:/m0"], ...GLOBAL }) },
];

/** A global service may have created a job's volume on every node before its first run. Follows the advice for that. */
async function chooseAmongCopies(shop: SharedCluster): Promise<void> {
  const { text } = await shop.run("admin", "up --plan");
  const [, nodeName = "m1"] = /has its data on (\w+)/.exec(text) ?? [];
  for (const name of ["shop_aa", "shop_bb"]) {
    const copies = (await shop.scene.volume(name))?.copies ?? [];
    if (text.includes(`${name} has its data on`) && copies.every(({ role }) => role === "other"))
      await shop.must("admin", `volume choose --yes ${name} ${nodeName}`);
  }
}

for (const [at, services] of [
  ...(await fc.sample(project, { seed, numRuns: 30 })),
  ...EXAMPLES,
].entries()) {
  test.serial(
    `cover: all that project ${at} of seed ${seed} writes is copied or named`,
    async (t) => {
      await using shop = await openCluster();
      t.log(JSON.stringify(services));
      shop.scene.volumesOn("m1").setPath("/srv/full", "files");
      shop.write(services, { ...LINE, volumes: VOLUMES });
      const printed = await shop.must("admin", "up --yes");
      const report = await reportOf(shop);
      const reported = JSON.stringify(report);

      for (const { spec } of shop.cluster.view((tx) => tx.services.all())) {
        const key = spec.annotations.name.slice("shop_".length);
        for (const mount of spec.task.container!.mounts) {
          if (mount.readonly || mount.type === Mount_Type.TMPFS) continue;
          const path = hostPathOf(mount);
          const home = directoriesOf(spec.task).find((each) => isInside(path ?? "", each.path));
          const name = home?.name ?? mount.source.replace("{{.Task.Slot}}", "1");
          const volume = path === undefined ? await shop.scene.volume(name) : undefined;
          // A job that has not run has written nothing. A reader's empty copies are no home.
          if (spec.replicatedJob && !volume?.copies.some(({ role }) => role === "home")) continue;
          if (volume?.standby?.state === "current" && !spec.global) continue;
          const isNamedIn = (text: string) =>
            [name, path, mount.target].some((each) => each && text.includes(each));
          const lines = printed
            .split("\n")
            .filter(
              (line) =>
                line.includes(`${key}: no standby or history of`) ||
                line.includes(`WARNING: volume ${name} has no `),
            );
          t.true(lines.some(isNamedIn), `up names ${name} of ${key}: ${printed}`);
          t.true(isNamedIn(reported), `risks names ${name} of ${key}`);
        }
      }
      const risks = report.risks.filter(({ key }) => !OTHER_RISKS.test(key));
      if (risks.length === 0) t.deepEqual(awayIn(report), []);
      if (!printed.includes("no standby or history of"))
        t.deepEqual(awayIn(report), [], JSON.stringify(risks));
      await chooseAmongCopies(shop);
      t.notRegex(await shop.must("admin", "up"), /Updating|Copying/);
    },
  );
}
