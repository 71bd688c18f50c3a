import { serviceSpec } from "../../../api/json/service-spec/service-spec-json.ts";
import { isRecord } from "../../../base/object/is-record.ts";
import { textBefore, shortened } from "../../../base/text.ts";
import type { ReadTx } from "../../../manager/store/store.ts";
import type { SpecRow } from "../../../model/board/details.ts";
import { NOT_SET, bytesText, capitalized, cpusText } from "../../../model/board/text.ts";
import { durationText } from "../../../model/duration-text.ts";
import type { Service } from "../../../model/generated/types.ts";
import { withAutoscaledCount } from "../../../model/labels/autoscaling.ts";

/** Environment variables and driver options often hold passwords, which a link must not reveal. */
const SENSITIVE = /^Env\.|\.(Options|DriverOpts)\./;
const CONTAINERS =
  /^(TaskTemplate\.(ContainerSpec\.|Resources\.|Placement\.)?|EndpointSpec\.|Mode\.Replicated\.)/;
/** Paths that end in a key chosen by the user. */
const USER_KEY = /^(.*?(?:Labels|Env|Options|DriverOpts|Sysctls))\.(.*)$/s;
const DURATION = /(Delay|Monitor|Period|Interval|Timeout|Window)$/;
const NAMES = new Map([
  ["Reservations.MemoryBytes", "Memory reserved"],
  ["Reservations.NanoCPUs", "CPUs reserved"],
  ["Limits.MemoryBytes", "Memory limit"],
  ["Limits.NanoCPUs", "CPU limit"],
  ["Mode", "Endpoint mode"],
  ["ForceUpdate", "Forced restarts"],
]);
const MAX_VALUE_LENGTH = 500;
/** Shown as a space. With a real one, `["a b"]` would equal `["a", "b"]`. */
const SEPARATOR = "\0";

/** Lists every field of the spec beside its previous value. */
export function specRows(tx: ReadTx, { spec, previousSpec = spec }: Service): readonly SpecRow[] {
  const before = withAutoscaledCount(previousSpec, spec);
  return comparedRows(tx, serviceSpec.write(before), serviceSpec.write(spec));
}

/** Compares two specs in Docker's JSON. */
export function comparedRows(tx: ReadTx, previousSpec: unknown, spec: unknown): readonly SpecRow[] {
  const [now, before] = [fieldsOf(spec), fieldsOf(previousSpec)];
  return [...new Set([...now.keys(), ...before.keys()])].map((path) => {
    const short = path.replace("ContainerSpec.Labels", "ContainerLabels").replace(CONTAINERS, "");
    const [value, previous] = [now.get(path), before.get(path)];
    return {
      name: nameOf(short),
      value: valueText(tx, short, value),
      ...(value !== previous && { previous: valueText(tx, short, previous) }),
    };
  });
}

function fieldsOf(spec: unknown): ReadonlyMap<string, string> {
  const fields = new Map<string, string>();
  const visit = (path: string, value: unknown): void => {
    if (isRecord(value)) {
      for (const [key, member] of Object.entries(value))
        visit(path === "" ? key : `${path}.${key}`, member);
    } else if (!Array.isArray(value)) fields.set(path, String(value));
    else if (path.endsWith(".Env")) {
      for (const variable of value.map(String))
        fields.set(`${path}.${textBefore(variable, "=")}`, variable);
    } else if (value.some(isRecord)) value.forEach((item, at) => visit(`${path}.${at + 1}`, item));
    else fields.set(path, value.join(SEPARATOR));
  };
  visit("", spec);
  fields.delete("Name");
  return fields;
}

function nameOf(path: string): string {
  const [, field = path, key = ""] = USER_KEY.exec(path) ?? [];
  const words = field.replace(/\.|(?<=[a-z])(?=[A-Z])/g, " ").toLowerCase();
  return NAMES.get(path) ?? `${capitalized(words)} ${key}`.trim();
}

function valueText(tx: ReadTx, path: string, value: string | undefined): string {
  if (value === undefined) return NOT_SET;
  if (SENSITIVE.test(path)) return "hidden";
  if (USER_KEY.test(path)) return shortened(value, MAX_VALUE_LENGTH);
  if (path.endsWith("Bytes")) return bytesText(Number(value));
  if (path.endsWith("NanoCPUs")) return cpusText(Number(value) / 1e9);
  if (DURATION.test(path)) return durationText(Number(value) / 1e6);
  return (
    tx.networks.get(value)?.spec.annotations.name ??
    shortened(value.replaceAll(SEPARATOR, " "), MAX_VALUE_LENGTH)
  );
}
