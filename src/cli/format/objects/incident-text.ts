import type { IncidentJson } from "../../../api/json/incident-json.ts";
import { durationText } from "../../../model/duration-text.ts";

/** Formats an incident as a paragraph, in local time. */
export function incidentText(incident: IncidentJson, nowMs: number): string {
  const { Start, Cause, Sites, Outages, Steps, LostWrites } = incident;
  const day = localTime(Start).slice(0, "2026-01-02 ".length);
  const time = (iso: string): string => localTime(iso).replace(day, "");
  const length = (span: { readonly Start: string; readonly End: string }): string =>
    span.End === ""
      ? `${durationText(nowMs - Date.parse(span.Start))} so far`
      : durationText(Date.parse(span.End) - Date.parse(span.Start));
  const fact = (name: string, values: readonly string[]): readonly string[] =>
    values.length === 0 ? [] : [`  ${name.padEnd(9)} ${values.join(", ")}`];
  const lost = LostWrites.map(
    ({ Volume, From }) => `writes to ${Volume}${From && ` after ${time(From)}`}`,
  );
  const away = Outages.map((each) => `${each.Service} (${length(each)})`);
  // Only a leader observes services.
  const none = incident.Kind === "managers" ? [] : ["no service"];
  const end = incident.End === "" ? "now" : time(incident.End);
  return [
    `${localTime(Start)} to ${end} (${length(incident)}): ${Cause}`,
    ...fact("Sites:", Sites),
    ...fact("Away:", away.length > 0 ? away : none),
    ...fact("Lost:", lost),
    ...Steps.map(({ Time, Text }) => `  ${time(Time)}  ${Text}`),
    "",
  ].join("\n");
}

function localTime(iso: string): string {
  const date = new Date(iso);
  const shifted = new Date(date.getTime() - date.getTimezoneOffset() * 60_000);
  return shifted.toISOString().slice(0, 19).replace("T", " ");
}
