import { err, ok } from "../../../base/result.ts";
import type { ValueType } from "./value-types.ts";

/** Returns the first scheduled time after `afterMs`, or undefined if there is none. In Unix milliseconds. */
export type Timetable = (afterMs: number) => number | undefined;

/** The schedule of a job that runs only on request. */
export const SCHEDULE_OFF = "off";

const MAX_EXPRESSION_LENGTH = 200;
const MAX_RUNS = 50;

/** Checks only the shape. The leader checks the fields, because that needs the cron library. */
export const CRON_EXPRESSION: ValueType<string> = {
  name: "cron",
  parse: (text) => {
    if (text.length > MAX_EXPRESSION_LENGTH)
      return err(`it must have at most ${MAX_EXPRESSION_LENGTH} characters`);
    const expression = text.trim().replace(/[ \t]+/g, " ");
    return /^(?:off|@[a-z]+|[\w*?,/#+-]+(?: [\w*?,/#+-]+){4,5})$/.test(expression)
      ? ok(expression)
      : err(
          'it must be minute, hour, day, month and weekday, such as "0 3 * * *", or @daily, or off',
        );
  },
  format: (expression) => expression,
};

export const TIME_ZONE: ValueType<string> = {
  name: "zone",
  parse: (text) =>
    /^[A-Za-z][\w/+-]{0,63}$/.test(text)
      ? ok(text)
      : err("it must be the name of a time zone, such as Europe/Berlin"),
  format: (name) => name,
};

export const RUN_COUNT: ValueType<number> = {
  name: "count",
  parse: (text) =>
    /^[1-9]\d?$/.test(text) && Number(text) <= MAX_RUNS
      ? ok(Number(text))
      : err(`it must be a number from 1 to ${MAX_RUNS}`),
  format: String,
};
