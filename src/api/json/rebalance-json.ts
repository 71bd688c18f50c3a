import {
  BOOLEAN,
  COUNT,
  TEXT,
  TEXTS,
  enumSchema,
  listSchema,
  objectOf,
  type JsonOf,
} from "./codec/schema.ts";

const MOVE = objectOf({
  Name: TEXT,
  TaskID: TEXT,
  NewTaskID: TEXT,
  From: TEXT,
  To: TEXT,
  Reason: TEXT,
  State: enumSchema<string>("planned", "moving", "moved", "cancelled", "failed"),
  Error: TEXT,
});
export type MoveJson = JsonOf<typeof MOVE>;

export const REBALANCE_PLAN = objectOf({ Moves: listSchema(MOVE), Notes: TEXTS });
export type RebalancePlanJson = JsonOf<typeof REBALANCE_PLAN>;

export const REBALANCE_STATUS = objectOf({
  Requested: BOOLEAN,
  Wait: TEXT,
  Moved: COUNT,
  Failed: COUNT,
  Moves: listSchema(MOVE),
  Notes: TEXTS,
});
export type RebalanceStatusJson = JsonOf<typeof REBALANCE_STATUS>;
