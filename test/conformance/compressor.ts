import type { Compressor } from "../../src/system/compressor.ts";
import type { RegisterTest } from "./storage.ts";

const ROWS = Buffer.from("row\n".repeat(50_000));

/** Registers the tests that every `Compressor` must pass. */
export function compressorConformance(
  name: string,
  register: RegisterTest,
  compressor: Compressor,
): void {
  register(`${name} compressor: data shrinks, and inflates up to exactly its length`, async (t) => {
    const data = await compressor.deflate(ROWS);

    t.true(data.length < ROWS.length / 10);
    t.deepEqual(await compressor.inflate(data, ROWS.length), ROWS);
    t.is(await compressor.inflate(data, ROWS.length - 1), undefined);
    t.is(await compressor.inflate(data, 1), undefined);
  });

  register(`${name} compressor: truncated, empty or invalid data does not inflate`, async (t) => {
    const data = await compressor.deflate(ROWS);

    for (const invalid of [data.subarray(0, -2), new Uint8Array(), Uint8Array.of(255, 255)])
      t.is(await compressor.inflate(invalid, ROWS.length), undefined);
  });
}
