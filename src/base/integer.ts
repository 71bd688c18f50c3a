/** A 64-bit integer: a number within the safe integer range, otherwise a bigint. */
export type Integer = number | bigint;

/** Wraps around to 0 after 2^64-1. */
export function increment(value: Integer): Integer {
  return toInteger(BigInt.asUintN(64, BigInt(value) + 1n));
}

/** Converts to a number if that is exact, so that equal integers compare equal with `===`. */
export function toInteger(value: bigint): Integer {
  const number = Number(value);
  return Number.isSafeInteger(number) ? number : value;
}
