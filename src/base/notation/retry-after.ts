/** Returns the wait that an HTTP `Retry-After` header asks for, or undefined if it is missing or invalid. */
export function retryAfterMs(header: string | null | undefined, nowMs: number): number | undefined {
  const text = header?.trim() ?? "";
  // RFC 9110 allows only whole seconds, but Discord sends fractions.
  if (/^\d{1,10}(\.\d{1,9})?$/.test(text)) return Math.ceil(Number(text) * 1000);
  const timeMs = text.endsWith(" GMT") ? Date.parse(text) : NaN;
  return Number.isNaN(timeMs) ? undefined : Math.max(0, timeMs - nowMs);
}
