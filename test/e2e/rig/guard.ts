import test, { type ExecutionContext } from "ava";
import { takePublicLookups } from "./lookups.ts";
import { prerequisites } from "./prerequisites.ts";

/**
 * Registers a test that uses a rig. These tests run serially, because their engines share this
 * machine. Each fails if its rig looks up a public name.
 */
export type RigTest = (title: string, body: (t: ExecutionContext) => Promise<void>) => void;

/**
 * Returns the function that registers rig tests. If this machine cannot run a rig, the tests are
 * skipped with the reason in their titles. `npm test` sets RIG_UNAVAILABLE to the reason if it could
 * not install a requirement.
 */
export async function rigTests(): Promise<RigTest> {
  const reason = process.env["RIG_UNAVAILABLE"] ?? (await prerequisites());
  if (reason !== undefined)
    return (title, body) => test.skip(`${title} (skipped: ${reason})`, body);
  return (title, body) =>
    test.serial(title, async (t) => {
      await body(t).catch((error: unknown) => {
        takePublicLookups(); // They would fail the next test.
        throw error;
      });
      const lookups = takePublicLookups();
      if (lookups.length > 0)
        t.fail(`The rig looked up ${lookups.join(", ")}: use a name below .invalid or .test`);
    });
}
