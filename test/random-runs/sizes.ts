import type { Simulation } from "../simulator/simulation.ts";

/** At the default speed, a whole copy of the largest takes 8 s. */
export const SMALL_SIZES = [10e6, 100e6, 800e6];
/** A whole copy of the largest takes longer than a standby may go without a round. */
export const ALL_SIZES = [...SMALL_SIZES, ...SMALL_SIZES, 3e9, 10e9];
const BYTES_PER_CHAR = 10_000;

/** Gives every volume and directory one of these sizes, so that copies take time. */
export function drawSizes(sim: Simulation, sizes: readonly number[] = SMALL_SIZES): void {
  sim.sizes.setDefault((name) => sim.fork(`size of ${name}`).pick(sizes), BYTES_PER_CHAR);
}
