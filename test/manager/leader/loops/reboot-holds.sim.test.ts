import test from "ava";
import { cancellationOf, withHold } from "../../../../src/features/hosts/core/reboot.ts";
import { NodeSpec_Availability } from "../../../../src/model/generated/types.ts";
import { node } from "../../../support/build.ts";
import { TestCluster, webService } from "../../support/cluster.ts";

/** Holds n1 as `node reboot` does, and returns the reason if the leader cancels that. */
async function holdForReboot({ sim, store }: TestCluster): Promise<string | undefined> {
  const read = () => store.view((tx) => tx.nodes.get("n1")!);
  const { spec } = read();
  const labels = withHold({ Labels: spec.annotations.labels }, "boot", 0, ["web"]).Labels!;
  const held = {
    ...spec,
    availability: NodeSpec_Availability.PAUSE,
    annotations: { ...spec.annotations, labels },
  };
  await sim.finish(store.update((tx) => tx.update("node", { ...tx.nodes.get("n1")!, spec: held })));
  await sim.advance(20_000);
  return cancellationOf({ Labels: read().spec.annotations.labels });
}

test.serial(
  "reboot: a failed stand-in cancels the hold, and the next hold tries again",
  async (t) => {
    const cluster = new TestCluster(1, [node("n1")]);
    await cluster.createService(webService(2));
    await cluster.sim.advance(1000);
    await cluster.sim.finish(cluster.store.update((tx) => tx.create("node", node("n2"))));
    const before = cluster.running("web");
    cluster.agents.shouldReject = ({ nodeId }) => nodeId === "n2";

    t.regex((await holdForReboot(cluster)) ?? "", /^web does not start on another node[^]*--force/);
    t.deepEqual(cluster.running("web"), before);
    t.is(
      cluster.store.view((tx) => tx.nodes.get("n1")!.spec.availability),
      NodeSpec_Availability.ACTIVE,
    );

    cluster.agents.shouldReject = () => false;
    t.is(await holdForReboot(cluster), undefined);
    t.is(cluster.placements("web"), "1@n2");
  },
);
