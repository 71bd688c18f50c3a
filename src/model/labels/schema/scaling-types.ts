import { parseBytes } from "../../../base/notation/byte-size.ts";
import { err, ok, type Result } from "../../../base/result.ts";
import type { ValueType } from "./value-types.ts";

/** The leader reads every task of an autoscaled service every few seconds. */
const MAX_REPLICAS = 1000;
/** Usage must be able to exceed the target by the autoscaler's tolerance. */
export const MAX_TARGET_PERCENT = 90;

export interface ReplicaRange {
  readonly min: number;
  readonly max: number;
}

export const REPLICA_RANGE: ValueType<ReplicaRange> = {
  name: "range",
  parse: (text) => {
    const [, min = 0, max = 0] = /^(\d{1,9})\.\.(\d{1,9})$/.exec(text)?.map(Number) ?? [];
    return min >= 1 && min <= max && max <= MAX_REPLICAS
      ? ok({ min, max })
      : err(`it must be MIN..MAX within 1..${MAX_REPLICAS}, such as 2..10`);
  },
  format: ({ min, max }) => `${min}..${max}`,
};

/** Usage per task: a percentage of its allowance, or CPUs or bytes. */
export interface UsageTarget {
  readonly amount: number;
  readonly isPercent: boolean;
  readonly text: string;
}

function usageTarget(
  parseAmount: (text: string) => number,
  expected: string,
): ValueType<UsageTarget> {
  return {
    name: "target",
    parse: (text): Result<UsageTarget, string> => {
      const isPercent = /^\d{1,3}%$/.test(text);
      const amount = isPercent ? Number(text.slice(0, -1)) : parseAmount(text);
      return amount > 0 && (!isPercent || amount <= MAX_TARGET_PERCENT)
        ? ok({ amount, isPercent, text })
        : err(`it must be a percentage from 1% to ${MAX_TARGET_PERCENT}%, or ${expected}`);
    },
    format: ({ text }) => text,
  };
}

export const CPU_TARGET = usageTarget(
  (text) => (/^(?:\d{1,3}|\d{0,3}\.\d{1,3})$/.test(text) ? Number(text) : 0),
  "a number of CPUs such as 0.5",
);

/** The lower bound rejects a percentage without its sign. */
export const MEMORY_TARGET = usageTarget((text) => {
  const bytes = parseBytes(text);
  return bytes.ok && bytes.value >= 2 ** 20 ? bytes.value : 0;
}, "a size of at least 1M, such as 256M");

const MAX_BATCH_SIZE = 20;

export const BATCH_SIZE: ValueType<number> = {
  name: "count",
  parse: (text) =>
    /^[1-9]\d?$/.test(text) && Number(text) <= MAX_BATCH_SIZE
      ? ok(Number(text))
      : err(`it must be a number from 1 to ${MAX_BATCH_SIZE}`),
  format: String,
};
