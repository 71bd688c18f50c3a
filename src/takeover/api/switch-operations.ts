import { GOALS, UNLOCK_KEY_HEADER } from "./switch-routes.ts";
import {
  anyObject,
  booleanParameter,
  stringParameter,
  type Operations,
} from "../../api/description/operation.ts";

const headers = {
  [UNLOCK_KEY_HEADER]: stringParameter("The swarm's unlock key, if a step has asked for it."),
};

const query = {
  goal: stringParameter(`One of ${GOALS.join(", ")}. Required.`),
  pilotPort: stringParameter("The port of a new pilot. Default: 2381."),
  all: booleanParameter("Plan for all hosts. Only on a manager."),
  preview: booleanParameter("Plan for a worker although no manager runs Skein yet."),
  socketPending: booleanParameter("The client has yet to move Docker's socket."),
};

export const SWITCH_OPERATIONS: Operations = {
  "POST /swarm/switch/plan": {
    summary: "Plan a takeover or hand-back. Only for the skein command of the same release.",
    headers,
    query,
    answers: { 200: { description: "The plan.", json: anyObject } },
  },
  "POST /swarm/switch/step": {
    summary:
      "Take the next step of this host's switch. Only for the skein command of the same release.",
    headers,
    query,
    answers: { 200: { description: "The step.", json: anyObject } },
  },
};
