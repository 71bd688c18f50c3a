import { parseIsoTime } from "../../base/iso-time.ts";
import type { Timestamp } from "../../model/generated/types.ts";
import { badRequest } from "../api-error.ts";
import type { JsonCodec } from "./codec/json-codec.ts";
import { text } from "./codec/values.ts";

const MS_PER_S = 1000;
const RFC3339 = /^(\d{4}-\d{2}-\d{2}T\d{2}:\d{2}:\d{2})(?:\.(\d{1,9}))?(Z|[+-]\d{2}:\d{2})$/;

/** RFC 3339 timestamp in UTC, without trailing zeros in the fraction. */
export const time: JsonCodec<Timestamp> = {
  read: (value, path) => {
    const input = text.read(value, path);
    const [, dateTime, fraction = "", zone] = RFC3339.exec(input) ?? [];
    const ms = dateTime === undefined ? undefined : parseIsoTime(`${dateTime}${zone ?? "Z"}`);
    if (ms === undefined) return badRequest(`invalid JSON: parsing time "${input}" in ${path}`);
    return { seconds: ms / MS_PER_S, nanos: Number(fraction.padEnd(9, "0")) };
  },
  write: ({ seconds, nanos }) => {
    const whole = wholeSeconds(seconds);
    if (nanos === 0) return `${whole}Z`;
    return `${whole}.${String(nanos).padStart(9, "0").replace(/0+$/, "")}Z`;
  },
  isEmpty: () => false,
  schema: () => ({ type: "string", format: "date-time" }),
};

/** One-entry cache: many objects in a list share the same second. */
let lastSecond = { seconds: NaN, written: "" };

function wholeSeconds(seconds: number): string {
  if (lastSecond.seconds !== seconds) {
    const iso = new Date(seconds * MS_PER_S).toISOString();
    lastSecond = { seconds, written: iso.slice(0, "0000-00-00T00:00:00".length) };
  }
  return lastSecond.written;
}

/** Written for a missing timestamp. Source: gogo protobuf's nil timestamp. */
export const NO_TIME: Timestamp = { seconds: 0, nanos: 0 };
