import type { Driver } from "../generated/types.ts";

export const JSON_FILE = "json-file";
/** With a single file, a rotation would delete even the latest lines. */
const LIMITS = { "max-size": "10m", "max-file": "3" };

/** True unless the task's own settings show that its log needs no limit. */
export function mayBeUnlimited(own: Driver | undefined): boolean {
  return !own || (["", JSON_FILE].includes(own.name) && own.options["max-size"] === undefined);
}

/**
 * Returns the task's log options with limits, or undefined if it needs none. The engine adds its own
 * options only to containers with its default driver.
 */
export function limitedOptions(
  own: Driver | undefined,
  engine: Driver,
): Driver["options"] | undefined {
  const name = own && own.name !== "" ? own.name : engine.name;
  const options = { ...(name === engine.name && engine.options), ...own?.options };
  return mayBeUnlimited({ name, options }) ? { ...LIMITS, ...options } : undefined;
}
