import type { EntryStatus } from "../../model/generated/types.ts";
import { EntryService } from "../../wire/generated/services.ts";
import { returns } from "../description/operation.ts";
import { json, type ApiRoute } from "../http/request.ts";
import { ENTRY_PATH, ENTRY_STATUS, type EntryStatusJson } from "../json/entry-json.ts";
import { adviseUpgrade } from "../swarm/old-leader.ts";

export const ENTRY_ROUTE: ApiRoute = {
  method: "GET",
  path: ENTRY_PATH,
  access: "read node",
  summary: "List the addresses to which visitors should be sent, and the jobs that apply them.",
  answers: returns(
    "The listed nodes in their order, then the others. A node's Wait says why a planned stop should wait.",
    () => ENTRY_STATUS,
  ),
  handle: async ({ control, signal }) => {
    const status = await control(EntryService.GetStatus, {}, signal).catch(
      adviseUpgrade("list the entry addresses"),
    );
    return json(statusJson(status));
  },
};

export const ADOPT_ENTRY_ROUTE: ApiRoute = {
  method: "POST",
  path: `${ENTRY_PATH}/adopt`,
  access: "update swarm",
  summary: "Resume paused entry jobs and backups, in place of any other cluster.",
  answers: returns("The entry list and its jobs.", () => ENTRY_STATUS),
  handle: async ({ control, signal }) => {
    const status = await control(EntryService.Adopt, {}, signal).catch(
      adviseUpgrade("resume the entry jobs"),
    );
    return json(statusJson(status));
  },
};

function statusJson({ addresses, nodes, jobs, pause }: EntryStatus): EntryStatusJson {
  return {
    Addresses: addresses,
    Nodes: nodes.map((node) => ({
      ID: node.nodeId,
      Hostname: node.hostname,
      Addresses: node.addresses,
      Listed: node.isListed,
      Reason: node.reason,
      Wait: node.wait,
    })),
    Jobs: jobs.map((job) => ({
      Name: job.name,
      Applied: job.isApplied,
      Detail: job.detail,
      WaitSeconds: job.waitSeconds,
      Names: job.names,
      RefusedNames: job.refusedNames,
    })),
    Pause: pause,
  };
}
