import { OperationalError } from "../../../base/errors.ts";
import { MAX_PORT } from "../../../base/notation/host-port.ts";
import { badRequest } from "../../../api/api-error.ts";
import { json, strictFlag, type ApiRequest, type ApiRoute } from "../../../api/http/request.ts";
import {
  anyObject,
  booleanParameter,
  returns,
  stringParameter,
} from "../../../api/description/operation.ts";
import type { StepJson } from "../json/switch-json.ts";

const GOALS = ["trial", "skein", "docker", "undo"] as const;
const UNLOCK_KEY_HEADER = "X-Skein-Unlock-Key";
/** 2378 is the image store's, and the next two are etcd's. */
const PILOT_PORT = 2381;

export interface SwitchRequest {
  readonly goal: (typeof GOALS)[number];
  readonly hosts: "all" | "own";
  /** True if the client only shows the plan. */
  readonly isPreview: boolean;
  readonly pilotPort: number;
  readonly isSocketPending: boolean;
  /** Empty unless the client has one. */
  readonly unlockKey: string;
}

export interface PlanJson {
  readonly Lines: readonly string[];
  readonly IsAllowed: boolean;
  readonly Hosts: readonly object[];
}

/** Switches the daemon's host between Docker's swarm mode and Skein. */
export interface HostSwitch {
  plan(request: SwitchRequest): Promise<PlanJson>;
  /** Observes the host, and carries out the next step unless that is the client's. */
  step(request: SwitchRequest): Promise<StepJson>;
}

/** Routes of `skein takeover` and `skein handback`. A step may return the unlock key. */
export function switchRoutes(host: HostSwitch | undefined): readonly ApiRoute[] {
  const route = (name: keyof HostSwitch, summary: string): ApiRoute => ({
    method: "POST",
    path: `/swarm/switch/${name}`,
    access: "update credential",
    summary: `${summary} Only for the skein command of the same release.`,
    headers: {
      [UNLOCK_KEY_HEADER]: stringParameter("The swarm's unlock key, if a step has asked for it."),
    },
    query: {
      goal: stringParameter(`One of ${GOALS.join(", ")}. Required.`),
      pilotPort: stringParameter("The port of a new pilot. Default: 2381."),
      all: booleanParameter("Plan for all hosts. Only on a manager."),
      preview: booleanParameter("Plan for a worker although no manager runs Skein yet."),
      socketPending: booleanParameter("The client has yet to move Docker's socket."),
    },
    answers: returns(`The ${name}.`, anyObject),
    handle: async (request) => {
      const parsed = switchRequestOf(request);
      if (host) return json(await host[name](parsed));
      throw new OperationalError("failedPrecondition", "This node has no Docker Engine");
    },
  });
  return [
    route("plan", "Plan a takeover or hand-back."),
    route("step", "Take the next step of this host's switch."),
  ];
}

function switchRequestOf(request: ApiRequest): SwitchRequest {
  const { query, headers } = request;
  const pilotPort = Number(query.get("pilotPort") ?? PILOT_PORT);
  if (!Number.isInteger(pilotPort) || pilotPort < 1 || pilotPort > MAX_PORT)
    badRequest(`the pilot's port must be a number from 1 to ${MAX_PORT}`);
  const goal = GOALS.find((each) => each === query.get("goal"));
  return {
    goal: goal ?? badRequest(`goal must be one of ${GOALS.join(", ")}`),
    hosts: strictFlag(request, "all") ? "all" : "own",
    isPreview: strictFlag(request, "preview"),
    pilotPort,
    isSocketPending: strictFlag(request, "socketPending"),
    unlockKey: String(headers[UNLOCK_KEY_HEADER.toLowerCase()] ?? ""),
  };
}
