import test from "ava";
import { foundCluster } from "../../compat/node/create-cluster.ts";
import { LeaderLink } from "../../compat/node/leader-link.ts";
import { ManagerLife } from "../../compat/node/manager-life.ts";
import { Member } from "../../compat/node/member.ts";
import { statusOf } from "../../compat/node/node-status.ts";
import { DEFAULT_CLUSTER_SPEC } from "../../src/node/manager/initial-objects.ts";
import { StateDirectory } from "../../src/node/state/state-directory.ts";
import { FAST_TIMING } from "../../src/raft/options.ts";
import { grpcTransport } from "../../src/rpc/rpc-transport.ts";
import { x509Certificates } from "../../src/security/certificates.ts";
import { SILENT_LOG } from "../manager/support/test-store.ts";
import { realClock } from "../../src/system/real/clock.ts";
import { realEntropy } from "../../src/system/real/entropy.ts";
import { ProcessEngine } from "../../src/worker/engine/process.ts";
import { makeNodeDescription } from "../../src/model/generated/types.ts";
import { Machine, until } from "../node/machines.ts";

test("compat: Member creates a cluster from a seed, and ManagerLife reopens its log", async (t) => {
  const [machine] = (await Machine.boot(t, 1)) as [Machine];
  await machine.stop();
  const { path, address } = machine;
  const directory = await StateDirectory.open(path);
  t.teardown(() => directory.close());
  const deps = {
    clock: realClock,
    entropy: realEntropy,
    log: SILENT_LOG,
    certificates: x509Certificates(realClock),
    directory,
    carrier: grpcTransport,
    timing: FAST_TIMING,
  };
  const addresses = { listenAddress: address, advertiseAddress: address };
  const { nodeId, clusterId, ...cluster } = await foundCluster(
    {
      ...addresses,
      availability: 0,
      spec: DEFAULT_CLUSTER_SPEC,
      defaultAddressPool: [],
      subnetSize: 24,
      dataPathPort: 4789,
      forceNewCluster: false,
    },
    deps,
  );
  const engine = new ProcessEngine({
    ...deps,
    environment: {},
    directory: `${path}/processes`,
    memoryDirectory: `${path}/memory`,
  });
  const member = new Member(
    { ...deps, engine, describe: async () => makeNodeDescription() },
    {
      ...cluster,
      state: { ...addresses, version: 1, phase: "member", nodeId, clusterId, managers: [address] },
    },
  );
  const controller = new AbortController();
  const running = member.run(controller.signal);
  await until("the cluster exists", () => member.manager?.isInitialized() === true);
  t.like(statusOf(member, "", false), { localState: "active", nodeId });
  controller.abort();
  await running;
  await engine.close();

  const restart = new AbortController();
  const { life, raftId } = await ManagerLife.begin(
    { ...deps, dialer: member.dialer, credentials: () => member.credentials, managers: () => [] },
    member.state,
    restart.signal,
  );
  t.is(String(raftId), member.state.raftId!);
  const outcome = life.run(restart.signal);
  restart.abort();
  t.is(await outcome, "stopped");
});

test("compat: statusOf reports a node without a member", (t) => {
  t.is(statusOf(undefined, "", false).localState, "inactive");
  t.is(statusOf(undefined, "disk full", false).localState, "error");
  t.is(statusOf(undefined, "", true).localState, "locked");
});

test("compat: LeaderLink works without a clock", (t) => {
  const raft = { raftId: 1n, leading: false, leader: undefined };
  const link = new LeaderLink(raft, { certified: () => t.fail("unexpected dial") });
  t.is(link.address(), undefined);
  raft.leading = true;
  t.is(link.address(), "self");
});
