import { realCompressor } from "../../src/system/real/compressor.ts";
import { postgresRounds } from "./postgres-rounds.ts";
import { ratio } from "./scenes.ts";

/** By default, Postgres starts a checkpoint after 300 s, and spreads it over most of the next 300 s. */
const SECONDS = Number(process.env["LOAD_SECONDS"] ?? 600);

/** Counts what compression saves on the streams of a Postgres, in the chunks in which they are sent. */
export async function benchCompression(): Promise<object> {
  const [whole, rounds] = [new Totals(), new Totals()];
  for await (const { isWhole, chunks } of postgresRounds(SECONDS))
    await (isWhole ? whole : rounds).add(chunks);
  return { firstCopy: whole.figures(), rounds: rounds.figures() };
}

class Totals {
  #bytes = 0;
  #deflatedBytes = 0;
  #deflateMicros = 0;
  #inflateMicros = 0;

  async add(chunks: readonly Uint8Array[]): Promise<void> {
    for (const chunk of chunks) {
      const startMicros = cpuMicros();
      const deflated = await realCompressor.deflate(chunk);
      const middleMicros = cpuMicros();
      await realCompressor.inflate(deflated, chunk.length);
      this.#inflateMicros += cpuMicros() - middleMicros;
      this.#deflateMicros += middleMicros - startMicros;
      this.#bytes += chunk.length;
      this.#deflatedBytes += deflated.length;
    }
  }

  figures(): object {
    return {
      megabytes: Math.round(this.#bytes / 1e6),
      factor: ratio(this.#bytes, this.#deflatedBytes),
      deflatedMegabytesPerCpuSecond: Math.round(this.#bytes / this.#deflateMicros),
      inflatedMegabytesPerCpuSecond: Math.round(this.#bytes / this.#inflateMicros),
    };
  }
}

function cpuMicros(): number {
  const { user, system } = process.cpuUsage();
  return user + system;
}
