import type { VolumeFacts } from "../../../model/generated/types.ts";
import type { JsonView } from "../json-view.ts";
import { diskUsage } from "./disk.ts";
import { startPiped } from "./programs.ts";
import { filesOf, isPlain, linkOf, nameOf } from "./volume-fields.ts";

/** Keeps the command line well below the kernel's limit. */
const PATHS_PER_CALL = 200;

type Size = Pick<VolumeFacts, "name" | "bytes">;

/** Measures the engine's own volumes with one `du`, whose start costs more than a small volume. */
export async function* sizesOf(
  volumes: readonly JsonView[],
  signal: AbortSignal,
): AsyncGenerator<Size> {
  const own = volumes.filter((each) => isPlain(each) && linkOf(each) === "");
  for (let at = 0; at < own.length; at += PATHS_PER_CALL)
    yield* measureTogether(own.slice(at, at + PATHS_PER_CALL), signal);
  // Directories may contain each other, and one `du` counts each file only once.
  for (const volume of volumes.filter((each) => linkOf(each) !== "")) {
    const bytes = await diskUsage(linkOf(volume), signal).catch(() => undefined);
    signal.throwIfAborted();
    if (bytes !== undefined) yield { name: nameOf(volume), bytes };
  }
}

async function* measureTogether(
  volumes: readonly JsonView[],
  signal: AbortSignal,
): AsyncGenerator<Size> {
  const names = new Map(volumes.map((each) => [filesOf(each), nameOf(each)]));
  const du = await startPiped("du", ["-skH", "--", ...names.keys()], signal);
  try {
    let rest = "";
    for await (const part of du.output) {
      const lines = (rest + part.toString("latin1")).split("\n");
      rest = lines.pop() ?? "";
      for (const line of lines) {
        const [, kibibytes, path = ""] = /^(\d+)\t(.*)/.exec(line) ?? [];
        const name = names.get(Buffer.from(path, "latin1").toString());
        if (name !== undefined) yield { name, bytes: Number(kibibytes) * 1024 };
      }
    }
    signal.throwIfAborted();
  } finally {
    await du.stop();
  }
}
