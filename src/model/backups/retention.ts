export const DEFAULT_KEEP = "last=3,daily=7,weekly=4,monthly=6";

const RULE = /^(last|hourly|daily|weekly|monthly|yearly)=[1-9]\d{0,3}$/;

export function keepProblem(keep: string): string | undefined {
  const periods = keep.split(",").map((rule) => RULE.exec(rule)?.[1]);
  if (!periods.includes(undefined) && new Set(periods).size === periods.length) return undefined;
  return `keep: give 1 to 9999 for any of last, hourly, daily, weekly, monthly and yearly, as in "${DEFAULT_KEEP}"`;
}
