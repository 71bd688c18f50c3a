import { isRecord } from "../../../base/object/is-record.ts";
import { redactOptions, redactVariable } from "./redact.ts";

/** Hides in an engine's description of a container what `redactTask` hides in a task. */
export function redactContainer(container: unknown): unknown {
  const options = (value: unknown): unknown => (isRecord(value) ? redactOptions(value) : value);
  const variables = (value: unknown): unknown =>
    Array.isArray(value) ? value.map(String).map(redactVariable) : value;
  const changes = [
    ["Config.Env", variables],
    ["HostConfig.LogConfig.Config", options],
    ["HostConfig.Mounts.*.VolumeOptions.DriverConfig.Options", options],
  ] as const;
  return changes.reduce((value, [path, change]) => at(value, path.split("."), change), container);
}

/** Changes the value at `path`, if present. `*` stands for every element of a list. */
function at(value: unknown, path: readonly string[], change: (value: unknown) => unknown): unknown {
  const [key, ...rest] = path;
  if (key === undefined) return change(value);
  if (key === "*")
    return Array.isArray(value) ? value.map((each) => at(each, rest, change)) : value;
  return isRecord(value) && key in value
    ? { ...value, [key]: at(value[key], rest, change) }
    : value;
}
