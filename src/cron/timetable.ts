// The only module that knows the cron library. Decisions see a `Timetable`.

import { Cron } from "croner";
import { messageOf } from "../base/errors.ts";
import { err, ok, type Result } from "../base/result.ts";
import { SCHEDULE_OFF, type Timetable } from "../model/labels/schema/schedule-types.ts";
import { withMidnightGap } from "./midnight-gap.ts";

export function parseTimetable(expression: string, timeZone: string): Result<Timetable, string> {
  if (expression === SCHEDULE_OFF) return ok(() => undefined);
  // The library would read this as a single date.
  if (expression.includes(":")) return err("it must be a cron expression");
  try {
    const timetable = timetableIn(expression, timeZone);
    if (timetable(0) === undefined) return err("no date matches it");
    const hasWildcardTime = expression
      .split(" ")
      .slice(-5, -3)
      .some((field) => /[*?]/.test(field));
    if (timeZone === "UTC" || hasWildcardTime) return ok(timetable);
    return ok(withMidnightGap(timetable, timetableIn(expression, "UTC"), timeZone));
  } catch (error) {
    return err(
      messageOf(error).replace(/^Cron\w+: (.)/, (_, first: string) => first.toLowerCase()),
    );
  }
}

function timetableIn(expression: string, timeZone: string): Timetable {
  // Without a callback, the library starts no timer.
  const cron = new Cron(expression, {
    timezone: timeZone,
    mode: "5-or-6-parts",
    // As in Vixie cron, `30 2,14 * * *` runs twice also on the days when the clocks change.
    fixedTimeRule: "no-wildcard",
    sloppyRanges: true,
  });
  return (afterMs) => cron.nextRun(new Date(afterMs))?.getTime();
}

export function isTimeZone(name: string): boolean {
  try {
    new Intl.DateTimeFormat("en-US", { timeZone: name });
    return true;
  } catch {
    return false;
  }
}
