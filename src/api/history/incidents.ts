import type { Incident } from "../../model/generated/types.ts";
import { returns } from "../description/operation.ts";
import { json, type ApiRoute } from "../http/request.ts";
import { listSchema } from "../json/codec/schema.ts";
import { INCIDENT, INCIDENTS_PATH, type IncidentJson } from "../json/incident-json.ts";
import type { NodeControl } from "../node-control.ts";
import { requireHistory } from "./cluster-history.ts";

export function incidentRoute(node: NodeControl): ApiRoute {
  return {
    method: "GET",
    path: INCIDENTS_PATH,
    access: "read event",
    summary: "List the incidents of at least 30 days. Needs no leader.",
    answers: returns(
      "Oldest first. Times are in RFC 3339, and End is empty until it is known.",
      () => listSchema(INCIDENT),
    ),
    handle: async () => json(requireHistory(node).incidents().map(incidentJson)),
  };
}

function incidentJson(incident: Incident): Required<IncidentJson> {
  const { waits = 0, longestWaitMs = 0, failures = 0 } = incident.requests ?? {};
  const time = (ms: number): string => (ms === 0 ? "" : new Date(ms).toISOString());
  return {
    ID: incident.id,
    Kind: incident.kind,
    Start: time(incident.startMs),
    End: time(incident.endMs),
    Cause: incident.cause,
    Sites: incident.sites,
    Outages: incident.outages.map(({ name, startMs, endMs }) => ({
      Service: name,
      Start: time(startMs),
      End: time(endMs),
    })),
    Steps: incident.steps.map(({ atMs, text }) => ({ Time: time(atMs), Text: text })),
    LostWrites: incident.lostWrites.map(({ volume, fromMs, toMs }) => ({
      Volume: volume,
      From: time(fromMs),
      To: time(toMs),
    })),
    Requests: { Waited: waits, LongestWaitMs: longestWaitMs, Failed: failures },
    KeptConfirmed: incident.lostWrites.flatMap((each) => (each.keepsConfirmed ? each.volume : [])),
  };
}
