import test from "ava";
import { errorCodeOf, messageOf } from "../../src/base/errors.ts";
import { NodeRole, makeHeartbeatRequest, type RaftEpoch } from "../../src/model/generated/types.ts";
import { newestClusterOnly } from "../../src/node/lifecycle/newest-cluster.ts";
import { serve, type Route } from "../../src/system/rpc.ts";
import { DispatcherService, RaftTransportService } from "../../src/wire/generated/services.ts";
import { SimNetwork } from "../simulator/network.ts";
import { Simulation } from "../simulator/simulation.ts";

const WORKER = { nodeId: "worker", role: NodeRole.WORKER, organization: "swarm" };

/**
 * Sets up a worker and managers m1, m2, … with these epochs. Undefined stands for a Docker manager.
 */
function setUp(epochs: readonly (number | undefined)[]): {
  readonly seen: () => number;
  readonly beat: (manager: string) => Promise<string>;
} {
  const sim = new Simulation(1);
  const network = new SimNetwork(sim);
  epochs.forEach((epoch, index) => {
    const name = `m${index + 1}`;
    const answer = async (): Promise<RaftEpoch> => ({ epoch: epoch ?? 0, address: "" });
    const routes: Route[] = [
      serve(DispatcherService.Heartbeat, async () => ({ period: undefined })),
    ];
    if (epoch !== undefined) routes.push(serve(RaftTransportService.CompareEpochs, answer));
    const identity = { nodeId: name, role: NodeRole.MANAGER, organization: "swarm" };
    network.listen(sim.process(name), `${name}:2377`, { routes, identity: () => identity });
  });
  let seen = 0;
  const dialer = newestClusterOnly({
    dialer: network.dialer(sim.process("worker"), () => WORKER),
    seenEpoch: () => seen,
    onEpoch: async ({ epoch }) => {
      seen = Math.max(seen, epoch);
    },
  });
  const beat = (manager: string): Promise<string> => {
    const channel = dialer.certified(`${manager}:2377`);
    const request = makeHeartbeatRequest({ sessionId: "" });
    const call = channel.unary(DispatcherService.Heartbeat, request, {
      signal: new AbortController().signal,
    });
    const outcome = call.then(
      () => "answered",
      (error: unknown) => `${errorCodeOf(error)}: ${messageOf(error)}`,
    );
    return sim.finish(outcome.finally(() => channel.close()));
  };
  return { seen: () => seen, beat };
}

test.serial("newestClusterOnly: rejects managers below the highest epoch seen", async (t) => {
  const { seen, beat } = setUp([0, 7, 0]);
  t.is(await beat("m1"), "answered");
  t.is(await beat("m2"), "answered");
  t.is(seen(), 7);

  t.regex(
    await beat("m1"),
    /^unavailable: The manager at m1:2377 belongs to a cluster that .* replaced/,
  );
  t.regex(await beat("m3"), /replaced/);
  t.is(await beat("m2"), "answered");
});

test.serial("newestClusterOnly: accepts managers that do not support epochs", async (t) => {
  const { seen, beat } = setUp([undefined, 3]);

  t.is(await beat("m1"), "answered");
  t.is(await beat("m2"), "answered");
  t.is(await beat("m1"), "answered");
  t.is(seen(), 3);
});
