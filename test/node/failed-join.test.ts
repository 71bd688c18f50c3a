import test from "ava";
import { NodeSpec_Availability } from "../../src/model/generated/types.ts";
import { Machine, never } from "./machines.ts";

test("join: an unusable address leaves no node behind", async (t) => {
  const [manager, joiner] = (await Machine.boot(t, 2)) as [Machine, Machine];
  await manager.init();
  const request = {
    listenAddress: joiner.address,
    advertiseAddress: joiner.address,
    availability: NodeSpec_Availability.ACTIVE,
    remoteAddresses: [manager.address],
    joinToken: (await manager.tokens()).manager,
  };

  for (const mistake of [
    { advertiseAddress: "no-such-eth0" },
    { listenAddress: "no-such-eth0:2377" },
    { listenAddress: manager.address },
  ]) {
    const error = await t.throwsAsync(joiner.daemon.join({ ...request, ...mistake }, never));
    t.is((await manager.nodes()).length, 1, error.message);
  }
  await t.notThrowsAsync(joiner.join(manager, "manager"));
});
