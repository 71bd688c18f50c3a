import test from "ava";
import { must } from "../../src/base/assert.ts";
import {
  FEATURES_IN_USE,
  featuresInUse,
} from "../../src/manager/replicated-store/features-in-use.ts";
import type { WriteTx } from "../../src/manager/store/store.ts";
import {
  NodeStatus_State,
  PortConfig_PublishMode,
  makeExtension,
  type ServiceSpec,
} from "../../src/model/generated/types.ts";
import {
  FEATURES,
  RELEASE_FEATURES,
  hasFeature,
  type Feature,
} from "../../src/model/node/features.ts";
import { memberStatus } from "../../src/node/membership/phase.ts";
import { GATED_VERSION } from "../../src/node/state/state-file.ts";
import { SimCluster } from "../simulator/cluster.ts";
import type { SimMachine } from "../simulator/machine.ts";
import { featuresOf } from "../simulator/releases.ts";
import { publishing } from "../support/restricted.ts";
import { forSeeds } from "../support/seeds.ts";

const LIMIT_MS = 30_000;
const HOST_PORT = { publishedPort: 80, publishMode: PortConfig_PublishMode.HOST };
const RESTRICTED = publishing({ "skein.publish": "127.0.0.1" }, HOST_PORT);

/** Starts a cluster whose service `web` does not use a gated feature yet. */
async function boot(seed: number, managers: number, workers: number): Promise<SimCluster> {
  const cluster = await SimCluster.boot(seed, { managers, workers });
  await cluster.sim.finish(cluster.operator.create("web", managers + workers));
  await cluster.converge(LIMIT_MS);
  return cluster;
}

function changeWeb({ sim, operator }: SimCluster, change: Partial<ServiceSpec>): Promise<void> {
  return sim.finish(operator.alter("web", (spec) => ({ ...spec, ...change })));
}

/** Restarts the daemon as another release, and waits until the leader knows its features. */
async function install(
  cluster: SimCluster,
  name: string,
  release: "current" | "earlier",
): Promise<void> {
  const machine = cluster.machine(name);
  machine.features = release === "current" ? RELEASE_FEATURES : [];
  machine.kill();
  machine.start();
  const isKnown = (): boolean =>
    cluster.leader !== undefined &&
    cluster.view((tx) =>
      hasFeature(tx.nodes.get(cluster.nodeIdOf(machine)), FEATURES.portAddresses),
    ) ===
      (release === "current");
  await cluster.sim.runUntil(isKnown, LIMIT_MS, `the features of ${name}`);
  await cluster.converge(LIMIT_MS);
}

function faultOf(cluster: SimCluster, machine: SimMachine): string {
  const member = cluster.memberOf(machine);
  return member ? memberStatus(member, "").error : "";
}

/** Commits a write through the leader, whose own manager may stop before it answers. */
function write(cluster: SimCluster, change: (tx: WriteTx) => void): void {
  const { store } = must(cluster.managerOf(must(cluster.leader, "no leader")), "no manager");
  store.update(change).catch(() => undefined);
}

/** The leader applies its own entry without decoding it, as a newer release could. */
function writeUndecodable(tx: WriteTx): void {
  const idAsNumber = Uint8Array.of(0x08, 0x01);
  tx.create("extension", makeExtension({ id: "newer", unknownFields: idAsNumber }));
}

const taskIdsOf = ({ machines }: SimCluster): readonly string[] =>
  machines.flatMap(({ engine }) => engine.running.map(({ task }) => task.id));

test.serial(
  "feature gate: refused until the last old manager is upgraded, also while it is down",
  async (t) => {
    await forSeeds(t, 2, async (seed) => {
      const cluster = await boot(seed, 3, 0);
      const restrict = (): Promise<void> => changeWeb(cluster, RESTRICTED);
      for (const name of ["m2", "m3"]) await install(cluster, name, "earlier");
      await t.throwsAsync(restrict, { message: /not supported by manager m2, manager m3\. Run/ });

      await install(cluster, "m2", "current");
      cluster.machine("m3").kill();
      await cluster.sim.advance(LIMIT_MS);
      await t.throwsAsync(restrict, { message: /not supported by manager m3 \(down\)\. Run/ });

      await install(cluster, "m3", "current");
      cluster.machine("m3").kill();
      await cluster.sim.advance(LIMIT_MS);
      await t.notThrowsAsync(restrict);
    });
  },
);

test.serial(
  "feature gate: a route cannot be protected while a manager would ignore it",
  async (t) => {
    const cluster = await boot(1, 3, 0);
    await install(cluster, "m2", "earlier");

    await t.throwsAsync(changeWeb(cluster, publishing({ "skein.route.allow": "192.0.2.1" })), {
      message: /settings for routes .*: not supported by manager m2/,
    });
  },
);

test.serial("feature gate: an old manager cannot join while a feature is in use", async (t) => {
  await forSeeds(t, 2, async (seed) => {
    const cluster = await boot(seed, 1, 0);
    const { sim } = cluster;
    const memberCount = (): number | undefined => cluster.managers[0]?.status().members.length;
    await changeWeb(cluster, RESTRICTED);
    const [old, current] = [cluster.addMachine("m2"), cluster.addMachine("m3")];
    old.features = [];

    cluster.join(old, "manager", sim.fork("join"));
    await sim.runUntil(() => faultOf(cluster, old) !== "" || memberCount() === 2, LIMIT_MS);
    t.regex(faultOf(cluster, old), /m2 cannot become a manager: .* \(used by web\)/);

    cluster.join(current, "manager", sim.fork("join"));
    await sim.runUntil(() => memberCount() === 2, LIMIT_MS, "the current manager to join");
    t.is(faultOf(cluster, current), "");
    old.features = RELEASE_FEATURES;
    old.kill();
    old.start();
    await sim.runUntil(() => memberCount() === 3, LIMIT_MS, "the upgraded manager to join");
  });
});

test.serial(
  "feature gate: only a manager's state file refuses a downgrade, and only during the use",
  async (t) => {
    const cluster = await boot(1, 3, 1);
    const untilVersions = (...expected: readonly number[]): Promise<void> => {
      const versions = (): unknown[] =>
        cluster.machines.map((each) => cluster.memberOf(each)?.state.version);
      return cluster.sim.runUntil(
        () => versions().join() === expected.join(),
        LIMIT_MS,
        expected.join(),
      );
    };
    t.is(
      cluster.view((tx) => FEATURES_IN_USE.keys(tx).length),
      0,
    );

    await changeWeb(cluster, RESTRICTED);
    await untilVersions(GATED_VERSION, GATED_VERSION, GATED_VERSION, 1);
    t.deepEqual(cluster.view(featuresInUse), [FEATURES.portAddresses.label]);
    await install(cluster, "m2", "current");
    await cluster.changeRole(cluster.machine("m3"));
    await untilVersions(GATED_VERSION, GATED_VERSION, 1, 1);

    await changeWeb(cluster, publishing({}, HOST_PORT));
    await untilVersions(1, 1, 1, 1);
    t.deepEqual(cluster.view(featuresInUse), []);
  },
);

const NEWER_DATA = {
  "an entry that it cannot decode": writeUndecodable,
  "an unknown feature in use": (tx: WriteTx) =>
    FEATURES_IN_USE.put(tx, "cluster", { labels: ["io.skein.newer"] }),
};

for (const [what, change] of Object.entries(NEWER_DATA)) {
  test.serial(
    `manager: ${what} stops it once per start, and containers keep running`,
    async (t) => {
      const cluster = await boot(1, 3, 0);
      const { sim, machines } = cluster;
      const before = taskIdsOf(cluster);
      const stops: string[] = [];
      sim.logBook.onLine(({ message, source }) => {
        if (message.startsWith("this node's manager")) stops.push(`${source}: ${message}`);
      });
      const stopped = (): readonly SimMachine[] =>
        machines.filter((each) => faultOf(cluster, each).endsWith("upgrade skeind on this node"));

      write(cluster, change);
      await sim.advance(LIMIT_MS);

      // The last manager may lose the quorum before it has to stop.
      t.true(stopped().length >= 1);
      t.is(stops.length, stopped().length);
      for (const line of stops) t.regex(line, /stopped until it is upgraded/);
      for (const machine of stopped()) t.is(cluster.managerOf(machine), undefined);
      t.deepEqual(taskIdsOf(cluster), before);
    },
  );
}

test.serial("manager: one that has stopped keeps its node ready, and can be demoted", async (t) => {
  await forSeeds(t, 2, async (seed) => {
    const cluster = await boot(seed, 3, 0);
    const { sim, operator } = cluster;
    const machine = must(
      cluster.machines.find((each) => each !== cluster.leader),
      "no follower",
    );
    // All managers run the same code, so this one's next entry is replaced with unknown data.
    const { store } = must(cluster.managerOf(machine), "no manager");
    const apply = store.apply.bind(store);
    store.apply = (index): void => apply(index, Uint8Array.of(0xff, 0xff), undefined);

    write(cluster, (tx) => tx.create("extension", makeExtension({ id: "newer" })));
    await sim.runUntil(() => faultOf(cluster, machine) !== "", LIMIT_MS, "the manager to stop");
    await sim.advance(LIMIT_MS);

    t.regex(
      faultOf(cluster, machine),
      /^Cannot decode log entry \d+ .*: upgrade skeind on this node$/,
    );
    const node = cluster.view((tx) => tx.nodes.get(cluster.nodeIdOf(machine)));
    t.is(node?.status?.state, NodeStatus_State.READY);
    await sim.finish(operator.scale("web", 6));
    await sim.runUntil(() => machine.engine.running.length === 2, LIMIT_MS, "a new task");
    await cluster.changeRole(machine);
    await sim.runUntil(() => faultOf(cluster, machine) === "", LIMIT_MS, "the demotion");
    await cluster.converge(LIMIT_MS);
  });
});

test.serial(
  "protocol level: it follows a downgrade and an upgrade, which replace no task",
  async (t) => {
    const cluster = await boot(1, 1, 1);
    const [machine, before] = [cluster.machine("w1"), taskIdsOf(cluster)];
    const has = (feature: Feature): boolean =>
      cluster.view((tx) => hasFeature(tx.nodes.get(cluster.nodeIdOf(machine)), feature));

    for (const release of ["0.4.0", "0.5.0"] as const) {
      machine.features = featuresOf(release);
      machine.kill();
      machine.start();
      const isKnown = (): boolean => has(FEATURES.copyMarks) === (release === "0.5.0");
      await cluster.sim.runUntil(isKnown, LIMIT_MS, `the level of ${release}`);
      await cluster.converge(LIMIT_MS);

      t.true(has(FEATURES.standby));
      t.deepEqual(taskIdsOf(cluster), before);
    }
  },
);
