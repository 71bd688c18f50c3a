// A simulated volume is one file, whose text is its own digest.

import type { EngineVolumes, MoveReceiver, MoveSender } from "../../src/worker/engine/engine.ts";

export function simSender(
  volumes: EngineVolumes,
  name: string,
  data: () => string,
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
        : { kept: bytesOf(""), archive: volumes.read(name, false, signal) },
    fingerprint: () => volumes.fingerprint(name, signal),
  };
}

export function simReceiver(
  volumes: EngineVolumes,
  staging: string,
  dataOf: (name: string) => string,
  signal: AbortSignal,
): MoveReceiver {
  const first = `${staging}-0`;
  return {
    async *firstPass(archive) {
      await volumes.stage(first, archive, signal);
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

async function textOf(bytes: AsyncIterable<Uint8Array>): Promise<string> {
  let text = "";
  for await (const chunk of bytes) text += Buffer.from(chunk).toString();
  return text;
}
