import { readFileSync } from "node:fs";

/** Reads from /proc or /sys without libuv's threads, which a hung disk may block. Returns "" on failure. */
export function readKernelFile(path: string): string {
  try {
    return readFileSync(path, "utf8").trim();
  } catch {
    return "";
  }
}
