import test from "ava";
import { OperationalError } from "../../../src/base/errors.ts";
import { LOCK_KEY } from "../../../src/model/access/caller.ts";
import {
  NodeRole,
  makeCreateServiceRequest,
  makeCreateServiceResponse,
  makeListNodesRequest,
  makeListNodesResponse,
  makeListServicesRequest,
  makeListServicesResponse,
  makeManagerStatus,
  makeNode,
  makeService,
} from "../../../src/model/generated/types.ts";
import { withFollowerReads } from "../../../src/node/manager/follower-reads.ts";
import { localChannel } from "../../../src/node/manager/local-channel.ts";
import { realClock } from "../../../src/system/real/clock.ts";
import { serve, type Channel } from "../../../src/system/rpc.ts";
import { ControlService } from "../../../src/wire/generated/services.ts";
import { Simulation } from "../../simulator/simulation.ts";

const NEVER = new AbortController().signal;

/** Fake manager that responds with a service whose id is `id`. */
function managerNamed(id: string): Channel {
  const service = makeService({ id });
  return localChannel(
    [
      serve(ControlService.ListServices, async () =>
        makeListServicesResponse({ services: [service] }),
      ),
      serve(ControlService.CreateService, async () => makeCreateServiceResponse({ service })),
    ],
    { nodeId: "m1", role: NodeRole.MANAGER, organization: "c" },
  );
}

function follower(barrier: (signal: AbortSignal) => Promise<void>): Channel {
  const [leader, local] = [managerNamed("leader"), managerNamed("here")];
  return withFollowerReads({ clock: realClock, leader, local, barrier });
}

async function listedBy(channel: Channel, signal = NEVER): Promise<string | undefined> {
  const request = makeListServicesRequest();
  const { services } = await channel.unary(ControlService.ListServices, request, { signal });
  return services[0]?.id;
}

test("withFollowerReads: serves a read locally after the read barrier", async (t) => {
  let passBarrier: () => void = () => undefined;
  const channel = follower(() => new Promise((resolve) => (passBarrier = resolve)));
  let answer: string | undefined;
  const read = listedBy(channel).then((id) => (answer = id));
  await new Promise((done) => setImmediate(done));
  t.is(answer, undefined);

  passBarrier();
  await read;
  t.is(answer, "here");
});

test("withFollowerReads: a lock's holder passes one barrier until a write, another holder or a timeout", async (t) => {
  let [barrierCount, nowMs] = [0, 0];
  const channel = withFollowerReads({
    clock: { ...realClock, monotonicMs: () => nowMs },
    leader: managerNamed("leader"),
    local: managerNamed("here"),
    barrier: async () => {
      barrierCount++;
    },
  });
  const barriersOfTwoReads = async (lock?: string): Promise<number> => {
    const options = { signal: NEVER, metadata: lock === undefined ? {} : { [LOCK_KEY]: lock } };
    barrierCount = 0;
    await channel.unary(ControlService.ListServices, makeListServicesRequest(), options);
    await channel.unary(ControlService.ListServices, makeListServicesRequest(), options);
    return barrierCount;
  };
  t.is(await barriersOfTwoReads("shop 1"), 1);
  t.is(await barriersOfTwoReads(), 2);
  t.is(await barriersOfTwoReads("shop 1"), 0);

  await channel.unary(ControlService.CreateService, makeCreateServiceRequest(), { signal: NEVER });
  t.is(await barriersOfTwoReads("shop 1"), 1);
  t.is(await barriersOfTwoReads("shop 2"), 1);
  nowMs += 2000;
  t.is(await barriersOfTwoReads("shop 2"), 1);
});

test("withFollowerReads: forwards writes to the leader", async (t) => {
  const channel = follower(() => Promise.resolve());
  const request = makeCreateServiceRequest();
  const { service } = await channel.unary(ControlService.CreateService, request, { signal: NEVER });
  t.is(service?.id, "leader");
});

test("withFollowerReads: forwards a read if the barrier fails or times out", async (t) => {
  const refused = follower(() => Promise.reject(new OperationalError("unavailable", "stopping")));
  t.is(await listedBy(refused), "leader");

  const silent = follower(
    (signal) =>
      new Promise((_, reject) => {
        signal.addEventListener("abort", () => reject(new Error("too late")));
      }),
  );
  t.is(await listedBy(silent), "leader");
});

test("withFollowerReads: retries a read locally if the leader is lost, but never a write", async (t) => {
  let barriers = 0;
  const calls: string[] = [];
  const lost = async (): Promise<never> => {
    throw new OperationalError("unavailable", "The leader was lost");
  };
  const leader: Channel = {
    ...localChannel([], { nodeId: "m1", role: NodeRole.MANAGER, organization: "c" }),
    unary: ({ path }) => {
      calls.push(path);
      return lost();
    },
  };
  const channel = withFollowerReads({
    clock: realClock,
    leader,
    local: managerNamed("here"),
    barrier: () => (++barriers === 1 ? lost() : Promise.resolve()),
  });

  t.is(await listedBy(channel), "here");

  const request = makeCreateServiceRequest();
  await t.throwsAsync(channel.unary(ControlService.CreateService, request, { signal: NEVER }), {
    message: "The leader was lost",
  });
  t.deepEqual(calls, [ControlService.ListServices.path, ControlService.CreateService.path]);
});

test("withFollowerReads: in a large cluster, asks the leader only for the managers' nodes", async (t) => {
  const requested: unknown[] = [];
  const manager = (addr: string): Channel => {
    const nodes = [
      makeNode({ id: "m1", managerStatus: makeManagerStatus({ addr }) }),
      makeNode({ id: "w1" }),
    ];
    const route = serve(ControlService.ListNodes, async ({ filters }) => {
      if (addr === "leader") requested.push(filters?.idPrefixes);
      return makeListNodesResponse({ nodes: filters ? nodes.slice(0, 1) : nodes });
    });
    return localChannel([route], { nodeId: "m1", role: NodeRole.MANAGER, organization: "c" });
  };
  const channel = withFollowerReads({
    clock: realClock,
    leader: manager("leader"),
    local: manager("here"),
    barrier: () => Promise.resolve(),
    isLarge: () => true,
  });

  const { nodes } = await channel.unary(ControlService.ListNodes, makeListNodesRequest(), {
    signal: NEVER,
  });

  t.deepEqual(
    nodes.map(({ id, managerStatus }) => managerStatus?.addr ?? id),
    ["leader", "w1"],
  );
  t.deepEqual(requested, [["m1"]]);
});

test.serial(
  "withFollowerReads: a large list of nodes waits for a follower that catches up",
  async (t) => {
    const sim = new Simulation(1);
    const { clock } = sim.process("follower");
    const manager = (id: string): Channel => {
      const list = async () => makeListNodesResponse({ nodes: [makeNode({ id })] });
      const caller = { nodeId: "m1", role: NodeRole.MANAGER, organization: "c" };
      return localChannel([serve(ControlService.ListNodes, list)], caller);
    };
    const channel = withFollowerReads({
      clock,
      leader: manager("leader"),
      local: manager("here"),
      async barrier(signal) {
        await clock.sleep(10_000, signal);
        signal.throwIfAborted();
      },
      isLarge: () => true,
    });

    const list = channel.unary(ControlService.ListNodes, makeListNodesRequest(), { signal: NEVER });

    t.is((await sim.finish(list, 20_000)).nodes[0]?.id, "here");
  },
);
