import test from "ava";
import { Prng } from "../../../src/base/prng.ts";
import { describeService } from "../../../src/manager/assignment/describe-networks.ts";
import { featureProblems } from "../../../src/manager/board/problems/cluster-problems.ts";
import type { Situation } from "../../../src/manager/board/situation.ts";
import { PortConfig_PublishMode, type Node } from "../../../src/model/generated/types.ts";
import { node } from "../../support/build.ts";
import { publishing, withRelease } from "../../support/restricted.ts";
import { forSeeds } from "../../support/seeds.ts";
import { unallocatedNetwork } from "../allocator/scene.ts";
import { TestCluster, webService } from "../support/cluster.ts";

const LOOPBACK = { "skein.publish": "127.0.0.1" };
const HOST_PORT = { publishedPort: 80, publishMode: PortConfig_PublishMode.HOST };

async function newCluster(seed: number, ...others: readonly Node[]): Promise<TestCluster> {
  const cluster = new TestCluster(seed, [withRelease(node("n1"), "current"), ...others]);
  const mesh = unallocatedNetwork("mesh", ["10.0.0.0/24"], { ingress: true });
  await cluster.sim.finish(cluster.store.update((tx) => tx.create("network", mesh)));
  return cluster;
}

test.serial(
  "restricted ports: no commit between two specs opens one on all addresses",
  async (t) => {
    // Only target 443 is ever unrestricted.
    const specs = [
      publishing({ "skein.publish.8080": "127.0.0.1" }, { publishedPort: 8080 }),
      publishing({ "skein.publish.8081": "127.0.0.1" }, { publishedPort: 8081 }),
      publishing({ "skein.publish.target-80": "127.0.0.1" }, {}),
      publishing({}, { publishedPort: 8080, targetPort: 443 }),
      publishing({}, { publishedPort: 8082, targetPort: 443 }),
    ];
    await forSeeds(t, 5, async (seed) => {
      const [cluster, prng] = [await newCluster(seed), new Prng(seed)];
      const seen = new Set<string>();
      cluster.store.onCommit(() => {
        const service = cluster.store.view((tx) => describeService(tx, "mesh", "web"));
        for (const { target } of service?.ports ?? []) seen.add(`${target} on all`);
        for (const { target, addresses } of service?.restrictedPorts ?? [])
          seen.add(`${target} on ${addresses.join()}`);
      });
      await cluster.createService(webService(1, { spec: prng.pick(specs) }));
      for (let step = 0; step < 30; step++) {
        const next = prng.pick(specs);
        await cluster.updateService("web", (spec) => ({ ...spec, ...next }));
        await cluster.sim.advance(prng.pick([0, 1, 100]));
      }
      t.deepEqual([...seen].sort(), ["443 on all", "80 on 127.0.0.1/32"]);
    });
  },
);

test.serial("restricted ports: a change of only the label replaces the tasks", async (t) => {
  const cluster = await newCluster(1);
  const idsAfter = async (labels: Record<string, string>): Promise<string> => {
    await cluster.updateService("web", (spec) => ({ ...spec, ...publishing(labels, HOST_PORT) }));
    await cluster.sim.advance(20_000);
    await cluster.waitForRunning("web", 1);
    return cluster.running("web")[0]?.id ?? "";
  };
  await cluster.createService(webService(1, { spec: publishing({}, HOST_PORT) }));

  const open = await idsAfter({});
  const restricted = await idsAfter(LOOPBACK);

  t.not(restricted, open);
  t.is(await idsAfter({ "skein.publish": "127.0.0.1/32", other: "label" }), restricted);
});

test.serial(
  "restricted ports: a node that ignores addresses gets no tasks until its upgrade",
  async (t) => {
    const cluster = await newCluster(1, withRelease(node("n2"), "earlier"));
    const problems = (): readonly string[] =>
      cluster.store.view((tx) => featureProblems({ tx } as Situation).map(({ title }) => title));
    await cluster.createService(webService(2, { spec: publishing(LOOPBACK, HOST_PORT) }));
    await cluster.sim.advance(5_000);

    t.deepEqual(
      cluster.running("web").map(({ nodeId }) => nodeId),
      ["n1"],
    );
    t.regex(
      cluster
        .tasks("web")
        .map(({ status }) => status?.err)
        .join(),
      /ports on chosen addresses, needs skeind 0.2.0 or newer \(host-n2: not supported\)/,
    );
    t.deepEqual(problems(), ["1 node without support for ports on chosen addresses"]);

    await cluster.setNode("n2", (each) => withRelease(each, "current"));
    await cluster.waitForRunning("web", 2);
    t.deepEqual(problems(), []);
  },
);
