import { makeKeyRotation, makeVersion, type Cluster } from "../../model/generated/types.ts";
import { clusterGatesFor } from "../../model/node/feature-gate.ts";
import { checkManagerGates } from "../objects/manager-features.ts";
import { errorCodeOf, messageOf, reasonOf } from "../../base/errors.ts";
import { formatUnlockKey } from "../../system/unlock-key.ts";
import { CAService, ControlService } from "../../wire/generated/services.ts";
import { ApiError, badRequest } from "../api-error.ts";
import type { ControlCall } from "../control-client.ts";
import { readInit, readJoin, readUnlock, initBody, joinBody, unlockBody } from "./init-request.ts";
import { mergedSpec, swarm, swarmSpec, clusterDescription } from "../json/swarm-json.ts";
import type { NodeControl } from "../node-control.ts";
import {
  OK,
  json,
  lenientFlag,
  objectVersion,
  strictFlag,
  type ApiResponse,
  type ApiRequest,
  type ApiRoute,
} from "../http/request.ts";
import { returns, DONE, booleanParameter, VERSION_PARAMETER } from "../description/operation.ts";
import { type SchemaBuilder, objectOf, TEXT } from "../json/codec/schema.ts";

interface Deps {
  readonly node: NodeControl;
}

const SWARM: SchemaBuilder = (registry) =>
  registry.refer("Swarm", () => ({
    type: "object",
    properties: {
      ...clusterDescription(registry).properties,
      JoinTokens: objectOf({ Worker: TEXT, Manager: TEXT }),
    },
  }));

/** Routes of `docker swarm`. Source: moby daemon/cluster/swarm.go. */
export function swarmRoutes({ node }: Deps): readonly ApiRoute[] {
  return [
    {
      method: "GET",
      path: "/swarm",
      access: "read credential",
      summary: "Inspect the swarm, including its join tokens.",
      answers: returns("The swarm.", SWARM),
      handle: async ({ control, signal }) => json(swarm(await getCluster(control, signal))),
    },
    ...membershipRoutes(node),
    {
      method: "POST",
      path: "/swarm/update",
      access: "update swarm",
      summary: "Update the swarm's settings, or rotate its tokens or unlock key.",
      query: {
        version: VERSION_PARAMETER,
        rotateWorkerToken: booleanParameter("Rotate the worker join token."),
        rotateManagerToken: booleanParameter("Rotate the manager join token."),
        rotateManagerUnlockKey: booleanParameter("Rotate the unlock key."),
      },
      accepts: swarmSpec.schema,
      answers: DONE,
      handle: update,
    },
    {
      method: "GET",
      path: "/swarm/unlockkey",
      access: "read credential",
      summary: "Get the unlock key, which is empty if autolock is off.",
      answers: returns("The key.", () => objectOf({ UnlockKey: TEXT })),
      handle: async ({ control, signal }) => {
        const { spec } = await getCluster(control, signal);
        if (spec.encryptionConfig?.autoLockManagers !== true) return json({ UnlockKey: "" });
        const { unlockKey } = await control(CAService.GetUnlockKey, {}, signal);
        return json({ UnlockKey: formatUnlockKey(unlockKey) });
      },
    },
    {
      method: "POST",
      path: "/swarm/unlock",
      access: "update swarm",
      summary: "Unlock this manager after a restart.",
      accepts: unlockBody,
      answers: DONE,
      handle: (request) => unlock(node, request),
    },
  ];
}

function membershipRoutes(node: NodeControl): readonly ApiRoute[] {
  return [
    {
      method: "POST",
      path: "/swarm/init",
      access: "create swarm",
      summary: "Create a swarm with this node as its first manager.",
      accepts: initBody,
      answers: returns("The id of the node.", () => TEXT),
      handle: async (request) => {
        const body = readInit(await request.json(), request.version, node.defaultClusterSpec);
        return json(await node.init(body, request.signal));
      },
    },
    {
      method: "POST",
      path: "/swarm/join",
      access: "update swarm",
      summary: "Join a swarm. The token determines the role.",
      accepts: joinBody,
      answers: DONE,
      handle: (request) => join(node, request),
    },
    {
      method: "POST",
      path: "/swarm/leave",
      access: "update swarm",
      summary: "Leave the swarm.",
      query: {
        force: booleanParameter("Leave even if this node is a manager, including the last one."),
      },
      answers: DONE,
      handle: async (request) => {
        await node.leave({ force: lenientFlag(request, "force") }, request.signal);
        return OK;
      },
    },
  ];
}

export async function getCluster(control: ControlCall, signal: AbortSignal): Promise<Cluster> {
  const { clusters } = await control(ControlService.ListClusters, {}, signal);
  const [cluster] = clusters;
  if (cluster) return cluster;
  throw new ApiError(
    503,
    "This node is not a swarm manager. Manager is being prepared or has trouble connecting to the cluster.",
  );
}

async function join(node: NodeControl, request: ApiRequest): Promise<ApiResponse> {
  try {
    await node.join(readJoin(await request.json()), request.signal);
    return OK;
  } catch (error) {
    const message = messageOf(error);
    if (errorCodeOf(error) === "deadlineExceeded")
      throw new ApiError(503, message, { cause: error });
    // Docker returns 500 for a malformed token.
    if (reasonOf(error) === "badToken")
      throw new ApiError(500, message, { reason: "badToken", cause: error });
    throw error;
  }
}

async function unlock(node: NodeControl, request: ApiRequest): Promise<ApiResponse> {
  const unlockKey = readUnlock(await request.json());
  if (node.status().localState !== "locked") {
    node.control(); // Throws if this node is not a manager.
    throw new ApiError(409, "swarm is not locked");
  }
  if (await node.unlock(unlockKey, request.signal)) return OK;
  throw new ApiError(401, "swarm could not be unlocked: invalid key provided");
}

async function update(request: ApiRequest): Promise<ApiResponse> {
  const { control } = request;
  const body = swarmSpec.read(await request.json(), "");
  const clusterVersion = makeVersion({ index: objectVersion(request, "swarm") });
  const rotation = makeKeyRotation({
    workerJoinToken: strictFlag(request, "rotateWorkerToken"),
    managerJoinToken: strictFlag(request, "rotateManagerToken"),
    managerUnlockKey: strictFlag(request, "rotateManagerUnlockKey"),
  });
  if (body.name !== undefined && body.name !== "" && body.name !== "default") {
    badRequest('swarm spec must be named "default"');
  }
  const cluster = await getCluster(control, request.signal);
  const spec = mergedSpec(body, cluster.spec);
  const gates = clusterGatesFor(spec.annotations.labels, cluster.spec.annotations.labels);
  await checkManagerGates(control, gates, request.signal);
  await control(
    ControlService.UpdateCluster,
    { clusterId: cluster.id, clusterVersion, spec, rotation },
    request.signal,
  );
  return OK;
}
