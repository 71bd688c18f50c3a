// Without /proc, as on macOS, a pid does not tell which process has it. A named pipe that the
// process holds open does, also after the pid's reuse or a reboot.

import { closeSync, constants, existsSync, openSync } from "node:fs";
import { unlessExhausted } from "../exhaustion.ts";

export const HAS_PROC = existsSync("/proc/self/stat");

/** True while a process has the pipe open. */
export function isHeld(pipe: string): boolean {
  try {
    // Fails with ENXIO if there is no reader. Source: POSIX, open.
    closeSync(openSync(pipe, constants.O_WRONLY | constants.O_NONBLOCK));
    return true;
  } catch (error) {
    return unlessExhausted(false)(error);
  }
}
