// A simulated volume is one file, whose text is its own digest.

import type { EngineVolumes, MoveReceiver, MoveSender } from "../../src/worker/engine/engine.ts";
import { textOf } from "./copier.ts";

export function simSender(
  volumes: EngineVolumes,
  name: string,
  data: () => string,
  readSince: (base: string) => AsyncIterable<Uint8Array>,
  signal: AbortSignal,
): MoveSender {
  let copied = "";
  return {
    firstPass: () => volumes.read(name, true, signal),
    async compare(digests) {
      await volumes.fingerprint(name, signal);
      copied = await textOf(digests);
    },
    secondPass: async () =>
      copied === data()
        ? { kept: bytesOf("file"), archive: bytesOf("") }
        : { kept: bytesOf(""), archive: readSince(copied) },
    fingerprint: () => volumes.fingerprint(name, signal),
  };
}

export function simReceiver(
  volumes: EngineVolumes,
  staging: string,
  dataOf: (name: string) => string,
  signal: AbortSignal,
  onCopied: (seconds: number) => void,
): MoveReceiver {
  async function* counted(archive: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
    for await (const chunk of archive) {
      onCopied(chunk.filter((byte) => byte === 0).length);
      yield chunk;
    }
  }
  const first = `${staging}-0`;
  return {
    async *firstPass(archive) {
      await volumes.stage(first, counted(archive), signal);
      yield* bytesOf(dataOf(first));
    },
    async secondPass({ kept, archive }) {
      const isKept = (await textOf(kept)) !== "";
      await volumes.stage(staging, archive, signal);
      if (isKept) await volumes.update(first, staging, signal);
    },
    fingerprint: () => volumes.fingerprint(staging, signal),
  };
}

async function* bytesOf(text: string): AsyncGenerator<Uint8Array> {
  if (text !== "") yield Buffer.from(text);
}
