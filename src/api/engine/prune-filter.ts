import { parseIsoTime } from "../../base/iso-time.ts";
import { isRecord } from "../../base/object/is-record.ts";
import { parseDurationMs } from "../../model/duration-text.ts";
import { badRequest } from "../api-error.ts";
import { valuesOf, type Filters } from "../http/filters.ts";

const KEYS = ["label", "label!", "until"];
const TIME = /^(\d{4}-\d\d-\d\d(?:T\d\d(?::\d\d){0,2})?)(\.\d+)?(Z|[+-]\d\d:\d\d)?$/;
const MIDNIGHT = "0000-00-00T00:00:00";

/** Selects networks as the engine's prune does: `label!` spares only those that match all of its values. */
export function pruneFilter(
  filters: Filters,
  nowMs: number,
): (network: Readonly<Record<string, unknown>>) => boolean {
  for (const key of filters.keys()) if (!KEYS.includes(key)) badRequest(`invalid filter '${key}'`);
  const [until, ...others] = valuesOf(filters, "until");
  if (others.length > 0) badRequest("more than one until filter specified");
  const untilMs = until === undefined ? undefined : parseUntil(until, nowMs);
  const spared = valuesOf(filters, "label!");
  return ({ Labels, Created, ConfigOnly }) => {
    const labels = Object.entries(isRecord(Labels) ? Labels : {});
    const has = (text: string): boolean =>
      labels.some(([key, value]) => text === key || text === `${key}=${String(value)}`);
    if (ConfigOnly === true || (spared.length > 0 && spared.every(has))) return false;
    return (
      valuesOf(filters, "label").every(has) &&
      (untilMs === undefined || Date.parse(String(Created)) <= untilMs)
    );
  };
}

function parseUntil(text: string, nowMs: number): number {
  if (/^\d+(\.\d+)?$/.test(text)) return Number(text) * 1000;
  const ageMs = parseDurationMs(text);
  if (ageMs !== undefined) return nowMs - ageMs;
  const [, start, fraction = "", zone = ""] = TIME.exec(text) ?? [];
  const ms =
    start === undefined ? undefined : parseIsoTime(start + MIDNIGHT.slice(start.length) + zone);
  if (ms === undefined)
    badRequest(
      `invalid filter 'until=${text}': use an age such as 24h, or a time such as 2024-01-02T15:04:05Z`,
    );
  return ms + Number(fraction) * 1000;
}
