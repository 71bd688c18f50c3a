import { err, ok, type Result } from "../../base/result.ts";
import type { GenericResource } from "../engine-api/task.ts";
import { parseCount } from "../notation/numbers.ts";

/**
 * Parses a reservation: `kind=count`, or `kind=name` for a named unit.
 * Source: swarmkit api/genericresource/parse.go.
 */
export function parseGenericResource(text: string): Result<GenericResource, string> {
  const [, kind = "", value = ""] = /^([^=]+)=([^=,\s]+)$/.exec(text) ?? [];
  const count = parseCount(value);
  if (count.ok) return ok({ DiscreteResourceSpec: { Kind: kind, Value: count.value } });
  // Treat numbers such as -1 or 1.5 as invalid counts, not as names.
  if (kind === "" || /^[-+]?[\d.]+$/.test(value)) {
    return err(
      `invalid generic-resource request '${text}': use KIND=COUNT, such as "gpu=2", or KIND=NAME for one unit`,
    );
  }
  return ok({ NamedResourceSpec: { Kind: kind, Value: value } });
}
