import test from "ava";
import { Prng } from "../../../src/base/prng.ts";
import type { Symptom } from "../../../src/model/node/symptoms.ts";
import { untilAborted } from "../../../src/system/async/deadline.ts";
import { PathMonitor, type PathProber } from "../../../src/worker/network/paths/path-monitor.ts";
import type { Path } from "../../../src/worker/overlay/failures/paths.ts";
import { Simulation } from "../../simulator/simulation.ts";

const HEALTHY = {
  /** Share of the packets in each direction. */
  loss: 0,
  delayMs: 1,
  maxBytes: 1450,
  peerMtu: 1450,
  isStalled: false,
  canSend: true,
};

/** One node's monitor, and its links to the peers p0, p1 and so on. */
class Scene {
  readonly sim = new Simulation(1);
  readonly links: (typeof HEALTHY)[];
  readonly monitor: PathMonitor;
  /** Each distinct report, and each loss of a peer. */
  readonly events: string[] = [];
  paths: readonly Path[];
  echoCount = 0;
  changeCount = 0;
  #report = "";
  readonly #prng = new Prng(1);
  readonly #process = this.sim.process("w1");

  constructor(count = 2) {
    this.links = Array.from({ length: count }, () => ({ ...HEALTHY }));
    this.paths = this.links.map((_, at) => ({
      nodeId: `p${at}`,
      port: 4789,
      source: "",
      address: `${at}`,
      mtu: 1450,
      targets: [9, 53].map((port) => ({ address: `${at}`, port })),
      hasTasks: true,
      isDown: false,
      isTrusted: false,
    }));
    this.monitor = new PathMonitor({
      clock: this.#process.clock,
      log: this.#process.log,
      prober: this.#prober,
      paths: () => this.paths,
      symptoms: { set: (_, symptoms) => this.#onReport(symptoms) },
      onChange: () => this.changeCount++,
      onLost: (nodeId) => void this.events.push(`lost ${nodeId}`),
    });
    void this.monitor.run(new AbortController().signal);
  }

  get avoided(): string {
    return [...this.monitor.avoided.keys()].sort().join();
  }

  async run(
    seconds: number,
    fault: Partial<typeof HEALTHY> = {},
    links = this.links,
  ): Promise<void> {
    for (const link of links) Object.assign(link, HEALTHY, fault);
    await this.sim.advance(seconds * 1000);
  }

  describe(change: Partial<Path>): void {
    this.paths = this.paths.map((each) => ({ ...each, ...change }));
    this.monitor.refresh();
  }

  readonly #prober: PathProber = {
    echo: async ({ address }, fullBytes, signal) => {
      const { loss, delayMs, maxBytes, peerMtu, isStalled, canSend } = this.links[Number(address)]!;
      if (!canSend) return undefined;
      this.echoCount++;
      await this.#process.clock.sleep(2 * delayMs, signal);
      const returns = (): boolean => !isStalled && !signal.aborted && this.#returns(loss);
      const echo = { small: returns(), full: fullBytes <= maxBytes && returns(), mtu: peerMtu };
      if (!echo.small || !echo.full) await untilAborted(signal);
      return echo;
    },
    isReachable: async ({ address }, signal) => {
      if (this.#returns(this.links[Number(address)]!.loss)) return true;
      await untilAborted(signal);
      return false;
    },
  };

  #returns(loss: number): boolean {
    return this.#prng.unit() < (1 - loss) ** 2;
  }

  #onReport(symptoms: readonly Symptom[]): void {
    const report = symptoms.map(({ kind, peerIds = [] }) => `${kind} ${peerIds.join()}`).join("; ");
    if (report !== this.#report) this.events.push(report || "well");
    this.#report = report;
  }
}

async function newScene(count?: number): Promise<Scene> {
  const scene = new Scene(count);
  await scene.run(60);
  return scene;
}

const FAULTS = {
  pathBlocked: { loss: 1 },
  pathSmall: { maxBytes: 1400 },
  pathLossy: { loss: 0.25 },
};

for (const [kind, fault] of Object.entries(FAULTS)) {
  test.serial(
    `PathMonitor: ${kind} is reported once for all peers, until its repair`,
    async (t) => {
      const scene = await newScene();
      await scene.run(16, fault);
      t.deepEqual(scene.events, [`${kind} p0,p1`]);
      await scene.run(60, fault);
      t.is(scene.avoided, "p0,p1");

      await scene.run(10);
      t.is(scene.avoided, "");
      t.deepEqual(
        scene.events.filter((each) => !each.startsWith("lost")),
        [`${kind} p0,p1`, "well"],
      );
    },
  );
}

test.serial("PathMonitor: loss is reported although it keeps interrupting sessions", async (t) => {
  const scene = await newScene(1);
  for (let step = 0; step < 12; step++) {
    scene.describe({ isDown: step % 2 === 1 });
    scene.monitor.setHasLeader(step % 2 === 0);
    await scene.run(5, FAULTS.pathLossy);
  }
  t.deepEqual(scene.events, ["pathLossy p0"]);
});

const HARMLESS = {
  "80 ms with a loss of 1 %": { delayMs: 80, loss: 0.01 },
  "a round trip of 1.5 s": { delayMs: 750, loss: 0.01 },
  "a peer whose daemon does not answer": { isStalled: true },
  "a peer with a smaller MTU": { maxBytes: 1300, peerMtu: 1300 },
  "a peer that does not tell its MTU": { maxBytes: 1300, peerMtu: 0 },
  "a local firewall that drops only the probes": { canSend: false, loss: 1 },
};

for (const [title, state] of Object.entries(HARMLESS)) {
  test.serial(`PathMonitor: ${title} is no fault`, async (t) => {
    const scene = await newScene();
    await scene.run(600, state);
    t.deepEqual([scene.events, scene.changeCount], [[], 0]);
  });
}

test.serial("PathMonitor: a peer that stalls again and again loses no packets", async (t) => {
  const scene = await newScene();
  for (let round = 0; round < 40; round++) {
    await scene.run(3.3, { isStalled: true });
    await scene.run(0.4);
  }
  t.deepEqual([scene.events, scene.changeCount], [[], 0]);
});

test.serial("PathMonitor: a trusted peer is reported, but not avoided", async (t) => {
  const scene = await newScene(1);
  scene.describe({ isTrusted: true });
  await scene.run(16, { loss: 1 });
  t.deepEqual([scene.events, scene.avoided], [["pathBlocked p0"], ""]);
});

test.serial(
  "PathMonitor: a peer that returns from a reboot gets time for its networks",
  async (t) => {
    const scene = await newScene(1);
    scene.describe({ isDown: true });
    await scene.run(60, { loss: 1 });
    scene.describe({ isDown: false });
    t.is(scene.avoided, "");
    await scene.run(15, { loss: 1 });
    await scene.run(10);
    t.deepEqual(scene.events, ["lost p0"]);
  },
);

test.serial("PathMonitor: a report outlasts an election, but not a long cut", async (t) => {
  const scene = await newScene(1);
  await scene.run(30, { loss: 1 });
  scene.monitor.setHasLeader(false);
  await scene.run(5, { loss: 1 });
  t.deepEqual(scene.events, ["pathBlocked p0", "lost p0"]);
  await scene.run(30, { loss: 1 });
  t.is(scene.avoided, "p0");
  scene.monitor.setHasLeader(true);
  await scene.run(3, { loss: 1 });
  await scene.run(10);
  t.deepEqual(scene.events.slice(2), ["well"]);
});

test.serial(
  "PathMonitor: among 200 nodes, probes are few, and a node finds its own fault",
  async (t) => {
    const scene = await newScene(200);
    t.true(scene.echoCount <= 93);
    await scene.run(80);
    await scene.run(16, { loss: 1 });
    t.regex(scene.events[0] ?? "", /^pathBlocked p\d+,p\d+/);
  },
);
