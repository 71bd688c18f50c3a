import type { Prng } from "../../src/base/prng.ts";
import {
  NodeSpec_Availability,
  makeAnnotations,
  makeContainerSpec,
  makeGlobalService,
  makeServiceSpec,
  makeTaskSpec,
} from "../../src/model/generated/types.ts";
import type { Operator } from "../simulator/operator.ts";
import { between } from "../support/random.ts";

export interface Action {
  readonly name: string;
  /** Frequency relative to the workload's other actions. */
  readonly weight: number;
  readonly act: (operator: Operator, prng: Prng) => Promise<void>;
}

/** Client actions that run during the fault phase. */
export type Workload = readonly Action[];

const MAX_SERVICES = 3;
const { ACTIVE, PAUSE, DRAIN } = NodeSpec_Availability;

/** Builds an action on a random service from the history. The service may no longer exist. */
export function onRandomService(
  work: (operator: Operator, name: string, prng: Prng) => Promise<void>,
): Action["act"] {
  return async (operator, prng) => {
    const { names } = operator.history;
    if (names.length > 0) await work(operator, prng.pick(names), prng);
  };
}

const create: Action["act"] = async (operator, prng) => {
  const names = Array.from({ length: MAX_SERVICES }, (_, index) => `service-${index + 1}`);
  await operator.create(prng.pick(names), between(prng, 1, 6));
};
export const scale = onRandomService((operator, name, prng) =>
  operator.scale(name, between(prng, 0, 8)),
);
export const remove = onRandomService((operator, name) => operator.remove(name));
export const forceUpdate = onRandomService((operator, name) => operator.renew(name));
export const inspect = onRandomService(async (operator, name) => {
  await operator.find(name);
});
export const setAvailability: Action["act"] = async (operator, prng) => {
  const nodeId = prng.pick(await operator.nodeIds());
  await operator.setAvailability(nodeId, prng.pick([ACTIVE, ACTIVE, PAUSE, DRAIN]));
};

export const MIXED: Workload = [
  { name: "create", weight: 3, act: create },
  { name: "scale", weight: 4, act: scale },
  { name: "look", weight: 2, act: inspect },
  { name: "remove", weight: 1, act: remove },
  { name: "renew", weight: 1, act: forceUpdate },
  { name: "remove a task", weight: 1, act: (operator, prng) => operator.removeSomeTask(prng) },
  { name: "availability", weight: 1, act: setAvailability },
];

/** Overlapping rolling updates. */
export const UPDATES: Workload = [
  { name: "create", weight: 3, act: create },
  { name: "renew", weight: 5, act: forceUpdate },
  { name: "scale", weight: 2, act: scale },
];

/** Drains, pauses and reactivates nodes. */
export const DRAINS: Workload = [
  { name: "create", weight: 3, act: create },
  { name: "scale", weight: 1, act: scale },
  { name: "availability", weight: 5, act: setAvailability },
];

/** Promotes, demotes and drains nodes. */
export const ROLES: Workload = [
  { name: "create", weight: 3, act: create },
  { name: "scale", weight: 2, act: scale },
  {
    name: "role",
    weight: 5,
    act: async (operator, prng) => operator.changeRole(prng.pick(await operator.nodeIds())),
  },
  { name: "availability", weight: 2, act: setAvailability },
];

/** Service changes to run while nodes join and leave. */
export const CHURN: Workload = [
  { name: "create", weight: 3, act: create },
  { name: "scale", weight: 3, act: scale },
  { name: "renew", weight: 1, act: forceUpdate },
  { name: "availability", weight: 2, act: setAvailability },
];

export const GLOBAL = makeServiceSpec({
  annotations: makeAnnotations({ name: "everywhere" }),
  task: makeTaskSpec({ container: makeContainerSpec({ image: "busybox" }) }),
  global: makeGlobalService(),
});

/** Picks a random action by weight. */
export function drawAction<T extends Pick<Action, "weight">>(
  workload: readonly T[],
  prng: Prng,
): T {
  const total = workload.reduce((sum, { weight }) => sum + weight, 0);
  let left = prng.unit() * total;
  for (const action of workload) {
    left -= action.weight;
    if (left < 0) return action;
  }
  return workload[0]!;
}
