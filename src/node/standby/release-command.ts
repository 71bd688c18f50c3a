import { OperationalError, messageOf } from "../../base/errors.ts";
import { bytesText } from "../../model/board/text.ts";
import type { Release } from "../../model/task/local-copy.ts";
import { realClock } from "../../system/real/clock.ts";
import { realEntropy } from "../../system/real/entropy.ts";
import { realLog } from "../../system/real/log.ts";
import { engineSocket } from "../../worker/socket/engine-socket.ts";
import type { DaemonOptions } from "../config/daemon-options.ts";
import { StateDirectory } from "../state/state-directory.ts";
import { IdlePools } from "./idle-pools.ts";

const LINE_MS = 10_000;

/** Runs `skeind --release-volumes`, which precedes the removal of the package. */
export async function runRelease(
  mode: "run" | "check",
  options: DaemonOptions,
  print: (line: string) => void,
  signal: AbortSignal,
): Promise<void> {
  const log = realLog({ level: "error", format: options.logFormat });
  const deps = {
    clock: realClock,
    entropy: realEntropy,
    log,
    socketPath: engineSocket(options.dockerSocket),
  };
  using probe = new IdlePools(deps);
  // An engine that was removed first must not keep the package installed.
  const pools = await probe.pools.existing(signal).catch((error: unknown) => {
    signal.throwIfAborted();
    if (mode === "run")
      print(
        `Volumes that had a standby stay in their pools (docs/reference/standby.md#pools): ${messageOf(error)}`,
      );
  });
  if (!pools && !(await probe.hasOrigins(signal))) return;
  // The lock keeps a daemon from starting a task on a volume that is moving.
  const directory = mode === "run" ? await StateDirectory.open(options.stateDirectory) : undefined;
  try {
    const state = await directory?.load().catch(() => undefined);
    using idle = new IdlePools({ ...deps, nodeId: state?.nodeId });
    const { released, notes, problems } = await idle.release(mode, progressPrinter(print), signal);
    for (const name of released) print(`Volume ${name} is a plain Docker volume again.`);
    for (const note of notes) print(note);
    if (problems.length > 0) throw new OperationalError("failedPrecondition", problems.join("\n"));
    for (const { path, volumes } of directory && pools ? await pools.local.list(signal) : [])
      print(
        `Kept ${path}, with ${JSON.stringify(volumes)}. To read it, see docs/reference/standby.md#pools`,
      );
  } finally {
    await directory?.close();
  }
}

function progressPrinter(print: (line: string) => void): (release: Release) => void {
  let last = { volume: "", atMs: 0 };
  return ({ volume, doneBytes, totalBytes }) => {
    const atMs = realClock.monotonicMs();
    if (volume === last.volume && atMs - last.atMs < LINE_MS) return;
    last = { volume, atMs };
    print(
      `Copying volume ${volume} out of its pool: ${bytesText(doneBytes)} of ${bytesText(totalBytes)}`,
    );
  };
}
