import type { JsonSchema } from "../json/codec/schema.ts";
import { DONE, TEXT, objectOf, type Operations } from "./operation.ts";

const COUNT: JsonSchema = { type: "integer", minimum: 0 };
const NOTES: JsonSchema = { type: "array", items: TEXT };

const MOVES: JsonSchema = {
  type: "array",
  items: objectOf({
    Name: TEXT,
    TaskID: TEXT,
    NewTaskID: TEXT,
    From: TEXT,
    To: TEXT,
    Reason: TEXT,
    State: { type: "string", enum: ["planned", "moving", "moved", "cancelled", "failed"] },
    Error: TEXT,
  }),
};

export const REBALANCE_OPERATIONS: Operations = {
  "GET /skein/rebalance": {
    summary: "Get the progress of rebalancing, with the last 40 moves. Not part of Docker's API.",
    answers: {
      200: {
        description: "The progress.",
        json: () =>
          objectOf({
            Requested: { type: "boolean" },
            Wait: TEXT,
            Moved: COUNT,
            Failed: COUNT,
            Moves: MOVES,
            Notes: NOTES,
          }),
      },
    },
  },
  "GET /skein/rebalance/plan": {
    summary: "List the moves that rebalancing would make. Not part of Docker's API.",
    answers: {
      200: {
        description: "The moves, and why other tasks stay.",
        json: () => objectOf({ Moves: MOVES, Notes: NOTES }),
      },
    },
  },
  "POST /skein/rebalance": {
    summary: "Start to move tasks to emptier nodes. Not part of Docker's API.",
    answers: DONE,
  },
  "POST /skein/rebalance/stop": {
    summary: "End requested rebalancing after the moves in progress. Not part of Docker's API.",
    answers: DONE,
  },
};
