import type { Prng } from "../../../src/base/prng.ts";
import type { Change, ReadTx } from "../../../src/manager/store/store.ts";
import type { Service } from "../../../src/model/generated/types.ts";
import type { FaultKind } from "../../simulator/faults.ts";
import type { Scene } from "./scene.ts";

export interface Command {
  readonly name: string;
  /** Frequency relative to all other commands. */
  readonly weight: number;
  /** Even if the command succeeds, no service may end up with fewer running tasks. */
  readonly keepsReplicas?: boolean;
  /** The command may restart tasks before it fails. */
  readonly mayFailHalfway?: boolean;
  readonly run: (scene: Scene, prng: Prng) => Promise<unknown>;
}

/** A row of the profile `mixed`. */
export interface Feature {
  readonly name: string;
  /** Share of the seeds that use the feature. Default: `DEFAULT_SHARE`. */
  readonly share?: number;
  /** Faults that the manual names as limits of the feature. */
  readonly excludedFaults?: readonly FaultKind[];
  /** Changes `scene.specs`, creates other objects and installs invariants. */
  readonly setUp?: (scene: Scene, prng: Prng) => unknown;
  readonly commands?: readonly Command[];
  /** Runs between the two halves of the fault phase, and advances the time itself. */
  readonly midway?: (scene: Scene, prng: Prng) => Promise<void>;
  /** Changes that show that the feature has acted, by the name of their counter. */
  readonly effects?: Readonly<Record<string, (change: Change) => boolean>>;
  /** Describes the feature's unfinished work, if it has any. */
  readonly pending?: (tx: ReadTx, scene: Scene) => string | undefined;
  /** If the feature keeps tasks of the service from running, returns what `explain` must say. A named group is an `Excuse`. */
  readonly cause?: (service: Service, tx: ReadTx, scene: Scene) => RegExp | undefined;
  /** Removes such causes, as an operator would. It is repeated after an error. */
  readonly repair?: (scene: Scene, prng: Prng) => Promise<unknown>;
  /** Runs once the repaired cluster has converged, and advances the time itself. It must converge again. */
  readonly afterRepairs?: (scene: Scene, prng: Prng) => Promise<void>;
  /** Describes a difference from the desired state after the repairs, if there is one. */
  readonly finalProblem?: (scene: Scene) => string | undefined;
}

/** Seeds leave features out, because one feature's commands can hide the bugs of another. */
export const DEFAULT_SHARE = 0.7;
