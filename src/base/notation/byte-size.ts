import { err, ok, type Result } from "../result.ts";

const BYTE_UNITS = ["", "k", "m", "g", "t", "p"];

/**
 * Parses sizes such as "512", "64m" or "1.5GiB". All units are powers of 1024.
 * Source: docker/go-units, RAMInBytes.
 */
export function parseBytes(text: string): Result<number, string> {
  const [matched, amount = "", unit = ""] =
    /^(\d+(?:\.\d+)?|\.\d+) ?(?:([kmgtp])i?b?|b)?$/i.exec(text) ?? [];
  if (matched === undefined) {
    return err(`invalid size: '${text}': use a number and a unit of b, k, m or g, such as "64m"`);
  }
  const bytes = Math.floor(Number(amount) * 1024 ** BYTE_UNITS.indexOf(unit.toLowerCase()));
  if (!Number.isSafeInteger(bytes)) return err("it is too large");
  return ok(bytes);
}
