import type { Prng } from "../../../src/base/prng.ts";
import { restoreImage, takeImage, type DiskImage } from "../../simulator/disk-image.ts";
import type { SimMachine } from "../../simulator/machine.ts";
import { stopDaemon } from "../../simulator/shut-down.ts";
import { chance } from "../../support/random.ts";
import { excuse } from "./excuses.ts";
import type { Scene } from "./scene.ts";

export interface Pair {
  readonly home: SimMachine;
  readonly standby: SimMachine;
}

interface Disaster {
  readonly name: string;
  readonly weight: number;
  /** It may leave hosts off or cut off. */
  readonly strike: (scene: Scene, pair: Pair, prng: Prng) => Promise<void>;
}

/** Shorter than a lease, around its end, and longer than the limit of the lag. */
const OUTAGES_MS = [1000, 20_000, 37_000, 70_000];

export const DISASTER_KINDS: readonly Disaster[] = [
  {
    name: "the home's disk goes back in time",
    weight: 4,
    strike: (scene, { home }, prng) => turnBack(scene, home, prng),
  },
  {
    name: "the standby's disk goes back in time",
    weight: 1.5,
    async strike(scene, { home, standby }, prng) {
      await turnBack(scene, standby, prng);
      if (chance(prng, 0.5)) home.losePower();
    },
  },
  {
    name: "the home loses power",
    weight: 3,
    strike: async (_scene, { home }) => home.losePower(),
  },
  {
    name: "the engine dies while the database writes",
    weight: 2,
    async strike({ cluster }, { home, standby }, prng) {
      home.engine.setDown(true);
      if (chance(prng, 0.5)) standby.pause();
      await cluster.sim.advance(prng.pick([20_000, 70_000, 100_000]));
      home.losePower();
      standby.resume();
    },
  },
  {
    name: "the home is cut off",
    weight: 1,
    async strike({ cluster }, { home }, prng) {
      const names = cluster.machines.map(({ name }) => name);
      cluster.network.links.partition([home.name], names);
      await cluster.sim.advance(prng.pick(OUTAGES_MS));
      if (chance(prng, 0.5)) home.losePower();
    },
  },
  {
    name: "the home's daemon is stopped",
    weight: 1,
    async strike({ cluster }, { home }, prng) {
      await stopDaemon(cluster, home);
      await cluster.sim.advance(prng.pick(OUTAGES_MS));
    },
  },
];

/** The provider restores the host from an image: a recent one, or any earlier one of the run. */
async function turnBack(scene: Scene, machine: SimMachine, prng: Prng): Promise<void> {
  const { cluster, images, writes, run } = scene;
  const recent = takeImage(machine);
  images.push(recent);
  const isOwn = ({ hostname }: DiskImage): boolean => hostname === machine.name;
  const image = chance(prng, 0.6) ? recent : prng.pick(images.filter(isOwn));
  await cluster.sim.advance(prng.below(20_000));
  cluster.sim.note(
    `${machine.name} returns to image ${images.indexOf(image) + 1} of ${images.length}`,
  );
  excuse(run, "erasedByFault", writes.destroy(() => restoreImage(machine, image)) > 0);
  await cluster.sim.advance(prng.pick([1000, ...OUTAGES_MS]));
  machine.start();
}
