import { err, ok } from "../../../base/result.ts";
import { sizeBetween } from "../schema/container-types.ts";
import { label } from "../schema/label.ts";
import type { ValueType } from "../schema/value-types.ts";
import { withoutDays } from "../../../base/notation/duration.ts";
import { parseDurationMs } from "../../duration-text.ts";

const HOUR_MS = 3_600_000;
const DAY_MS = 24 * HOUR_MS;
const MAX_DAYS = 90;

const PERIOD: ValueType<number> = {
  name: "period",
  parse: (text) => {
    if (text === "off") return ok(0);
    const [, count, unit] = /^([1-9]\d{0,3})([hd])$/.exec(text) ?? [];
    const ms = Number(count) * (unit === "d" ? DAY_MS : HOUR_MS);
    return ms <= MAX_DAYS * DAY_MS
      ? ok(ms)
      : err(`it must be off, or from 1h to ${MAX_DAYS}d, such as 12h or 7d`);
  },
  format: (ms) => (ms === 0 ? "off" : ms % DAY_MS === 0 ? `${ms / DAY_MS}d` : `${ms / HOUR_MS}h`),
  // Managers of 0.5.0 read only whole hours or days.
  normalize: (input) => {
    const text = input.toLowerCase();
    if (PERIOD.parse(text).ok) return text;
    const ms = text === "false" ? 0 : parseDurationMs(withoutDays(text));
    if (ms === undefined || (ms > 0 && ms < HOUR_MS)) return text;
    return PERIOD.format(Math.ceil(ms / HOUR_MS) * HOUR_MS);
  },
};

/** The rows of `LABELS` for the points that pools keep. */
export const HISTORY_LABELS = {
  history: label({
    key: "skein.history",
    scopes: ["service"],
    type: PERIOD,
    description:
      "Keep earlier states of the service's volumes for this long, from 1h to 90d, or `off`. With a standby, the default is 7d",
    setting: {
      title: "History",
      onInvalid: "reject",
      replacesTasks: false,
      support: { feature: "history", onlyManagers: true },
      option: {
        flag: "history",
        composeKey: "history",
        example: ["7d", "Be able to undo a week of changes to a database"],
      },
    },
  }),
  historySize: label({
    key: "skein.history.size",
    scopes: ["service"],
    type: sizeBetween("256m", "64t"),
    description:
      "Space that the history may take on each node, from 256m to 64t; without it, the size of the data, and at least 2 GiB",
    setting: {
      title: "History size",
      onInvalid: "reject",
      replacesTasks: false,
      support: "managers",
      option: {
        flag: "history-size",
        composeKey: "history_size",
        example: ["20g", "Let the history of a busy database reach further back"],
      },
    },
  }),
};
