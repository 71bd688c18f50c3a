// The guest keeps its records in the shared directory, where a write reaches this machine at once.

import { appendFileSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { SHARED } from "../rig/virtual-machine.ts";

export interface VolumeState {
  readonly name: string;
  readonly home: string;
  /** Output of `sha256sum` for all files. */
  readonly checksums: string;
}

/** The first boot records what it has written, and the second what it finds. */
interface Records {
  /** Name of a config whose creation was acknowledged. */
  readonly config: string;
  readonly volume: VolumeState;
  /** Label of a disk with an intact file that was never synced. */
  readonly unsynced: string;
}

type Boot = "before" | "after";

export function record<Kind extends keyof Records>(
  boot: Boot,
  kind: Kind,
  value: Records[Kind],
): void {
  appendFileSync(join(SHARED, `${boot}.jsonl`), `${JSON.stringify([kind, value])}\n`);
}

export function readRecords<Kind extends keyof Records>(
  directory: string,
  boot: Boot,
  kind: Kind,
): readonly Records[Kind][] {
  // The power cut may have truncated the last line.
  const lines = readFileSync(join(directory, `${boot}.jsonl`), "utf8")
    .split("\n")
    .slice(0, -1);
  return lines
    .map((line) => JSON.parse(line) as [string, Records[Kind]])
    .flatMap(([each, value]) => (each === kind ? [value] : []));
}
