import type { IncidentJson } from "../../../api/json/incident-json.ts";
import { durationText } from "../../../model/duration-text.ts";
import { utcText } from "../../../model/time.ts";
import { requestsText } from "../../../model/board/traffic.ts";
import { EXCEPT_CONFIRMED } from "../../../model/status/standby-status.ts";

/** Formats an incident as a paragraph. Times on its first day omit the date. */
export function incidentText(incident: IncidentJson, nowMs: number): string {
  const { Start, Cause, Sites, Outages, Steps, LostWrites } = incident;
  const start = utcText(Date.parse(Start));
  const day = start.slice(0, "2026-01-02 ".length);
  const time = (iso: string): string => utcText(Date.parse(iso)).replace(day, "");
  const length = (span: { readonly Start: string; readonly End: string }): string =>
    span.End === ""
      ? `${durationText(nowMs - Date.parse(span.Start))} so far`
      : durationText(Date.parse(span.End) - Date.parse(span.Start));
  const fact = (name: string, values: readonly string[]): readonly string[] =>
    values.length === 0 ? [] : [`  ${name.padEnd(9)} ${values.join(", ")}`];
  const lost = LostWrites.map(
    ({ Volume, From }) =>
      `writes to ${Volume}${From && ` after ${time(From)}`}` +
      (incident.KeptConfirmed?.includes(Volume) ? ` (${EXCEPT_CONFIRMED})` : ""),
  );
  const away = Outages.map((each) => `${each.Service} (${length(each)})`);
  const { Waited: waits = 0, LongestWaitMs = 0, Failed: failures = 0 } = incident.Requests ?? {};
  const requests = requestsText({ waits, longestWaitMs: LongestWaitMs, failures });
  // Only a leader observes services.
  const none = incident.Kind === "managers" ? [] : ["no service"];
  const end = incident.End === "" ? "now" : time(incident.End);
  return [
    `${start} to ${end} (${length(incident)}): ${Cause}`,
    ...fact("Sites:", Sites),
    ...fact("Away:", away.length > 0 ? away : none),
    ...fact("Requests:", waits + failures > 0 ? [requests] : []),
    ...fact("Lost:", lost),
    ...Steps.map(({ Time, Text }) => `  ${time(Time)}  ${Text}`),
    "",
  ].join("\n");
}
