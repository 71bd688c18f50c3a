import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { aptGet } from "./apt.ts";
import { cached } from "./cache.ts";
import type { Host } from "./host.ts";
import { run } from "./shell.ts";

function offsetFile({ directory }: Host): string {
  return join(directory, "clock-offset");
}

/** Sets an offset such as "+10h" or "+0". Running programs follow within a second. */
export async function shiftClock(host: Host, offset: string): Promise<void> {
  await writeFile(offsetFile(host), `${offset}\n`);
}

/** Returns a command prefix for a program whose wall clock follows `shiftClock`. */
export async function withShiftedClock(host: Host): Promise<readonly string[]> {
  const library = await cached("libfaketimeMT.so.1", async (cwd) => {
    await aptGet(["download", "libfaketime"], cwd);
    return run(["sh", "-ec", "dpkg --extract *.deb .; find usr -name libfaketimeMT.so.1"], { cwd });
  });
  return [
    ...["env", `LD_PRELOAD=${library}`, `FAKETIME_TIMESTAMP_FILE=${offsetFile(host)}`],
    ...["FAKETIME_CACHE_DURATION=1", "FAKETIME_DONT_FAKE_MONOTONIC=1", "NO_FAKE_STAT=1"],
  ];
}
