import { tryParseJson } from "../../base/json.ts";

/** An option name, optionally followed by a value. */
export type TmpfsOption = readonly string[];

/**
 * Parses the tmpfs options string. Docker's managers write a JSON array; SwarmKit's tools write a
 * comma-separated list.
 */
export function tmpfsOptionsOf(text: string): readonly TmpfsOption[] {
  const list = text.startsWith("[") ? parseJsonList(text) : undefined;
  return (
    list ??
    text
      .split(",")
      .filter((option) => option !== "")
      .map((option) => {
        const equals = option.indexOf("=");
        return equals < 0 ? [option] : [option.slice(0, equals), option.slice(equals + 1)];
      })
  );
}

function parseJsonList(text: string): readonly TmpfsOption[] | undefined {
  const list = tryParseJson(text);
  const isOption = (option: unknown): option is TmpfsOption =>
    Array.isArray(option) && option.every((part) => typeof part === "string");
  return Array.isArray(list) && list.every(isOption) ? list : undefined;
}
