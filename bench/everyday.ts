/** `npm run bench -- everyday [--parts lone,idle,dns,create,update,crowded] [--variants skein,skein-vip,docker]` */
import { parseArgs } from "node:util";
import { NODE_VERSION } from "../tools/release/node-binary.ts";
import { cachedNode } from "../tools/test/cached-node.ts";
import { measureLoneManagers, measureRoles } from "./everyday/idle.ts";
import { measureLookups } from "./everyday/lookups.ts";
import { Results } from "./everyday/results.ts";
import { VARIANTS, Workload, type Variant } from "./everyday/workload.ts";
import { select } from "./select.ts";
import { upDocker, upSkein, withClusters, type Contender } from "./swarm/contender.ts";

const PARTS = ["lone", "idle", "dns", "create", "update", "crowded"] as const;
type Part = (typeof PARTS)[number];

const REPLICAS = 40;
const OTHER_SERVICES = 20;

/**
 * Measures the everyday work of a small cluster on an overlay network. Skein and Docker take turns,
 * and both clusters stay up, so that they share the same idle load.
 */
export async function benchEveryday(
  rounds: number,
  print: (text: string) => void,
): Promise<unknown> {
  const options = {
    rounds: { type: "string" },
    parts: { type: "string" },
    variants: { type: "string" },
  } as const;
  const { values } = parseArgs({ options, allowPositionals: true });
  const parts = select("--parts", PARTS, values.parts);
  const variants = select("--variants", VARIANTS, values.variants);
  const node = process.env["TEST_NODE"] ?? cachedNode(NODE_VERSION);
  const results = new Results(print);
  const names = [...new Set(variants.map(contenderOf))];
  const up = (hosts: number): Promise<Contender>[] =>
    names.map((name) => (name === "skein" ? upSkein([], { hosts, node }) : upDocker({ hosts })));

  if (parts.includes("lone"))
    await withClusters(up(1), (clusters) => measureLoneManagers(clusters, rounds, results));
  if (parts.some((part) => part !== "lone")) {
    await withClusters(up(5), async (clusters) => {
      if (parts.includes("idle")) await measureRoles(clusters, rounds, results);
      if (parts.every((part) => part === "lone" || part === "idle")) return;
      const turns = clusters.flatMap((cluster) =>
        variants
          .filter((variant) => contenderOf(variant) === cluster.name)
          .map((variant) => ({ cluster, variant })),
      );
      for (let round = 0; round < rounds; round++) {
        for (const { cluster, variant } of round % 2 === 0 ? turns : turns.toReversed())
          await takeTurn(await Workload.on(cluster, variant), parts, node, results);
      }
    });
  }
  print(results.table());
  return {
    bench: "everyday",
    rounds,
    node: process.env["TEST_NODE"] ?? NODE_VERSION,
    rows: results.rows(),
  };
}

async function takeTurn(
  workload: Workload,
  parts: readonly Part[],
  node: string,
  results: Results,
): Promise<void> {
  const time = async (row: string, work: () => Promise<void>): Promise<void> => {
    const { wallMs, cpuMs } = await workload.time(work);
    results.add(`${row} (s)`, workload.variant, wallMs / 1000);
    results.add(`${row}, CPU time (s)`, workload.variant, cpuMs / 1000);
  };
  const create = (): Promise<void> => workload.create(["web"], REPLICAS);

  // The crowded overlay is compared with the empty one, so it needs that row too.
  if (parts.includes("create") || parts.includes("crowded"))
    await time("create 40 replicas", create);
  else await create();
  if (parts.includes("dns")) await measureLookups(workload, node, results);
  if (parts.includes("update"))
    await time("rolling update, 10 at a time", () => workload.update("web"));
  await workload.removeServices();
  if (!parts.includes("crowded")) return;
  await workload.create(
    Array.from({ length: OTHER_SERVICES }, (_, index) => `other${index}`),
    1,
  );
  await time("create 40 replicas beside 20 services", create);
  await workload.removeServices();
}

function contenderOf(variant: Variant): Contender["name"] {
  return variant === "docker" ? "docker" : "skein";
}
