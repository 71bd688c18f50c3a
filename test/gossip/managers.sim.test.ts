import test, { type ExecutionContext } from "ava";
import { TIMES_PER_VERSION } from "../../src/gossip/core/local-tables.ts";
import { encodeMessage } from "../../src/gossip/core/messages.ts";
import { Envelope } from "../../src/gossip/envelope.ts";
import { Gossip } from "../../src/gossip/gossip.ts";
import { wrap, type PublishedState } from "../../src/gossip/publisher.ts";
import {
  NetworkdbGossipMessage_Type,
  NetworkdbTableEvent_Type,
  makeNetworkdbTableEvent,
} from "../../src/model/generated/types.ts";
import type { GossipAddress } from "../../src/system/gossip-port.ts";
import { NetworkdbTableEventCodec } from "../../src/wire/generated/codecs.ts";
import { SimGossipEngine } from "../simulator/gossip-engine.ts";
import { SimGossipNetwork, simGossipCipher } from "../simulator/gossip-network.ts";
import type { SimProcess } from "../simulator/process.ts";
import { Simulation } from "../simulator/simulation.ts";
import { forSeeds } from "../support/seeds.ts";

// Several managers publish the same entries to simulated engines.

const ENVELOPE = new Envelope(simGossipCipher, () => [new Uint8Array(16).fill(1)]);
const SEEDS = 3;
const SAMPLE_MS = 50;
const HOSTS = [1, 2, 3, 4, 5];

function addressOf(host: number): GossipAddress {
  return { host: `10.0.0.${host}`, port: 7946 };
}

interface Manager {
  readonly gossip: Gossip;
  readonly process: SimProcess;
  readonly stop: () => Promise<void>;
  /** Set while the manager is cut off from Raft. */
  frozenState?: PublishedState;
}

/** Hosts 1 to 5, each with a manager, an engine or nothing on the gossip port. */
class Scene {
  readonly sim: Simulation;
  readonly network: SimGossipNetwork;
  readonly managers = new Map<number, Manager>();
  readonly engines = new Map<number, SimGossipEngine>();
  state: PublishedState = { version: 0, networks: new Map() };
  isDispensable = false;
  readonly #engineProcesses = new Map<number, SimProcess>();

  constructor(seed: number) {
    this.sim = new Simulation(seed);
    this.network = new SimGossipNetwork(this.sim);
  }

  /** Starts managers on the first hosts and engines on 4 and 5, with the entries `a` and `b`. */
  static async start(seed: number, managerCount: number): Promise<Scene> {
    const scene = new Scene(seed);
    scene.commit("a", "b");
    for (const host of [4, 5]) await scene.startEngine(host);
    for (const host of HOSTS.slice(0, managerCount)) {
      await scene.startManager(host);
      await scene.sim.advance(1_000 + scene.sim.prng.below(1_000));
    }
    await scene.sim.advance(3_000);
    return scene;
  }

  commit(...keys: readonly string[]): void {
    const entries = keys.map((key) => ({ table: "t", key, value: Uint8Array.of(1) }));
    this.state = {
      version: this.state.version + TIMES_PER_VERSION,
      networks: new Map([["net", entries]]),
    };
    for (const { gossip } of this.managers.values()) gossip.schedulePublish();
  }

  async startManager(host: number): Promise<void> {
    const process = this.sim.process(`m${host}`);
    const { clock, entropy, log } = process;
    const address = addressOf(host);
    const gossip = new Gossip({
      ...{ clock, entropy, log, address, envelope: ENVELOPE },
      peers: () => HOSTS.filter((each) => each !== host).map(addressOf),
      isDispensable: () => this.isDispensable,
      published: () => this.managers.get(host)?.frozenState ?? this.state,
    });
    const port = await this.network.of(process, address.host).open(address, gossip);
    const controller = new AbortController();
    const running = gossip.run(port, controller.signal);
    const stop = async (): Promise<void> => {
      controller.abort();
      await this.sim.finish(running);
      await port.close();
    };
    this.managers.set(host, { gossip, process, stop });
  }

  async startEngine(host: number): Promise<void> {
    const process = this.sim.process(`e${host}`);
    const address = addressOf(host);
    const engine = new SimGossipEngine(process, address, ENVELOPE, "net");
    void engine.run(await this.network.of(process, address.host).open(address, engine));
    this.engines.set(host, engine);
    this.#engineProcesses.set(host, process);
  }

  killEngine(host: number): void {
    this.#engineProcesses.get(host)?.kill();
    this.engines.delete(host);
  }

  keysAt(host: number): string {
    return (this.engines.get(host)?.entries ?? []).map(({ key }) => key).join(" ");
  }

  /** The manager under whose name the engine on host 4 holds its first entry. */
  get owner(): number {
    return Number(this.engines.get(4)?.entries[0]?.nodeName.split(".").at(-1));
  }

  /** Asserts that the engines on `hosts` have exactly `keys` for all of `ms`. */
  async staysAt(t: ExecutionContext, keys: string, ms: number, hosts = [4, 5]): Promise<void> {
    const seen = new Set<string>();
    for (let passedMs = 0; passedMs < ms; passedMs += SAMPLE_MS) {
      for (const host of hosts) seen.add(this.keysAt(host));
      await this.sim.advance(SAMPLE_MS);
    }
    t.deepEqual([...seen], [keys]);
  }
}

test.serial(
  "managers' gossip: entries stay while one manager after another is killed",
  async (t) => {
    await forSeeds(t, SEEDS, async (seed) => {
      const scene = await Scene.start(seed, 3);
      scene.network.loss = 0.1;
      for (let round = 0; round < 2; round++) {
        scene.managers.get(scene.owner)?.process.kill();
        await scene.staysAt(t, "a b", 8_000);
      }
    });
  },
);

test.serial(
  "managers' gossip: entries stay when an engine takes their owner's address",
  async (t) => {
    await forSeeds(t, SEEDS, async (seed) => {
      const scene = await Scene.start(seed, 2);
      const { owner } = scene;
      await scene.managers.get(owner)?.stop();
      await scene.staysAt(t, "a b", 700);
      await scene.startEngine(owner);
      await scene.staysAt(t, "a b", 8_000);
      t.is(scene.keysAt(owner), "a b");
    });
  },
);

test.serial(
  "managers' gossip: a manager that takes an engine's address publishes at once",
  async (t) => {
    await forSeeds(t, SEEDS, async (seed) => {
      const scene = await Scene.start(seed, 1);
      await scene.startEngine(2);
      await scene.sim.advance(4_000);
      scene.killEngine(2);
      await scene.startManager(2);
      await scene.staysAt(t, "a b", 1_500);
      scene.managers.get(1)?.process.kill();
      scene.commit("a", "b", "c");
      await scene.sim.advance(300);
      await scene.staysAt(t, "a b c", 8_000);
    });
  },
);

test.serial(
  "managers' gossip: the only manager restarts without a gap and deletes what has ended",
  async (t) => {
    await forSeeds(t, SEEDS, async (seed) => {
      const scene = await Scene.start(seed, 1);
      scene.managers.get(1)?.process.kill();
      await scene.staysAt(t, "a b", 2_000);
      await scene.startManager(1);
      await scene.staysAt(t, "a b", 6_000);

      scene.managers.get(1)?.process.kill();
      scene.commit("a");
      await scene.startManager(1);
      await scene.sim.advance(1_000);
      await scene.staysAt(t, "a", 1_000);

      scene.managers.get(1)?.process.kill();
      scene.state = { version: 9 * TIMES_PER_VERSION, networks: new Map() };
      await scene.startManager(1);
      await scene.sim.advance(2_000);
      await scene.staysAt(t, "", 1_000);
    });
  },
);

test.serial("managers' gossip: a manager with an old state overwrites nothing", async (t) => {
  await forSeeds(t, SEEDS, async (seed) => {
    const scene = await Scene.start(seed, 3);
    scene.managers.get(1)!.frozenState = scene.state;
    scene.commit("a", "c");
    await scene.sim.advance(300);
    scene.managers.get(3)?.process.kill();
    await scene.staysAt(t, "a c", 3_000);
  });
});

test.serial(
  "managers' gossip: an engine that silently took the manager for dead gets the entries back",
  async (t) => {
    await forSeeds(t, SEEDS, async (seed) => {
      const scene = await Scene.start(seed, 1);
      scene.engines.get(4)?.starve();
      t.is(scene.keysAt(4), "");
      await scene.sim.advance(12_000);
      t.is(scene.keysAt(4), "a b");
    });
  },
);

test.serial("managers' gossip: an unreachable engine delays no other", async (t) => {
  const scene = await Scene.start(1, 1);
  scene.network.silentHosts.add(addressOf(5).host);
  for (const key of ["c", "d"]) {
    scene.commit(key);
    await scene.sim.advance(300);
    t.is(scene.keysAt(4), key);
  }
  scene.network.silentHosts.clear();
  await scene.sim.advance(6_000);
  t.is(scene.keysAt(5), "d");
});

test.serial(
  "managers' gossip: an engine's event reaches the other engines through a manager",
  async (t) => {
    const scene = await Scene.start(1, 1);
    await scene.sim.advance(10_000);
    const event = makeNetworkdbTableEvent({
      type: NetworkdbTableEvent_Type.CREATE,
      nodeName: scene.engines.get(5)?.name ?? "",
      ...{ lTime: 1, networkId: "net", tableName: "t", key: "z" },
    });
    const type = NetworkdbGossipMessage_Type.TABLE_EVENT;
    const payload = wrap(type, NetworkdbTableEventCodec.encode(event));
    const packet = ENVELOPE.sealPacket(encodeMessage({ kind: "user", payload }));
    scene.managers.get(1)?.gossip.packet(packet, addressOf(5));
    await scene.sim.advance(10);

    t.is(scene.keysAt(4), "a b z");
  },
);

test.serial(
  "managers' gossip: a manager whose entries are not needed announces its leave",
  async (t) => {
    const scene = await Scene.start(1, 2);
    scene.isDispensable = true;
    await scene.managers.get(1)?.stop();
    await scene.sim.advance(50);
    t.false(
      scene.managers
        .get(2)
        ?.gossip.others()
        .some(({ host }) => host === addressOf(1).host),
    );
  },
);
