import type { Integer } from "../../base/integer.ts";

const SIZES = ["B", "KiB", "MiB", "GiB", "TiB", "PiB"];

/**
 * Uses binary units and four significant digits: "23.54GiB". Source: docker/go-units, BytesSize.
 */
export function formatBytes(bytes: Integer): string {
  let size = Number(bytes);
  let unit = 0;
  while (size >= 1024 && unit < SIZES.length - 1) {
    size /= 1024;
    unit++;
  }
  return `${Number(size.toPrecision(4))}${SIZES[unit] ?? ""}`;
}

const UNITS = [
  ["ns", 1],
  ["µs", 1e3],
  ["ms", 1e6],
] as const;

/** Formats nanoseconds as a Go duration: "5s", "1m30s", "2160h0m0s", "1.5ms". */
export function formatDuration(span: Integer): string {
  const nanoseconds = Number(span);
  if (nanoseconds < 0) return `-${formatDuration(-nanoseconds)}`;
  if (nanoseconds === 0) return "0s";
  if (nanoseconds < 1e9) {
    const [unit, scale] = UNITS.findLast(([, least]) => nanoseconds >= least) ?? UNITS[0];
    return `${nanoseconds / scale}${unit}`;
  }
  const wholeSeconds = Math.floor(nanoseconds / 1e9);
  const hours = Math.floor(wholeSeconds / 3600);
  const minutes = Math.floor(wholeSeconds / 60) % 60;
  const fraction = String(nanoseconds % 1e9)
    .padStart(9, "0")
    .replace(/0+$/, "");
  const seconds = `${wholeSeconds % 60}${fraction === "" ? "" : `.${fraction}`}s`;
  if (hours > 0) return `${hours}h${minutes}m${seconds}`;
  return minutes > 0 ? `${minutes}m${seconds}` : seconds;
}

export function formatCpus(billionths: Integer): string {
  return String(Number(billionths) / 1e9);
}
