import { isRecord } from "../../base/object/is-record.ts";
import { shortened } from "../../base/text.ts";

const MAX_LINES = 5;
const MAX_LINE_LENGTH = 300;

/**
 * Returns the last lines of the latest failed check, from the response to a container inspect. They
 * may hold secrets, so the cluster never stores them.
 */
export function checkOutputIn(container: unknown): readonly string[] {
  const log = ["State", "Health", "Log"].reduce(
    (value, key) => (isRecord(value) ? value[key] : undefined),
    container,
  );
  const checks: readonly unknown[] = Array.isArray(log) ? log : [];
  const output = checks.filter(isRecord).findLast((each) => each["ExitCode"] !== 0)?.["Output"];
  return (typeof output === "string" ? output.split(/[\r\n]/) : [])
    .filter((line) => line.trim() !== "")
    .slice(-MAX_LINES)
    .map((line) => shortened(line, MAX_LINE_LENGTH));
}
