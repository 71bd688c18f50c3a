import { existsSync } from "node:fs";
import { networkInterfaces, tmpdir } from "node:os";

/** Linux answers at all of 127.0.0.0/8, and macOS only at 127.0.0.1. */
export const HAS_LOOPBACK_NETWORK =
  process.platform === "linux" &&
  networkInterfaces()["lo"]?.some(({ cidr }) => cidr === "127.0.0.1/8") === true;

/** Parent for a daemon's `--memory-dir`. Only secrets and configs need it to be a tmpfs. */
export const MEMORY_ROOT = existsSync("/dev/shm") ? "/dev/shm" : tmpdir();

export const isRoot = process.getuid?.() === 0;
