import { err, ok } from "../../../base/result.ts";
import type { ValueType } from "./value-types.ts";

export function countUpTo(max: number): ValueType<number> {
  return {
    name: "uint",
    parse: (text) =>
      /^\d+$/.test(text) && Number(text) <= max
        ? ok(Number(text))
        : err(`it must be a whole number from 0 to ${max}`),
    format: String,
  };
}
