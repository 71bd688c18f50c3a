import test, { type ExecutionContext } from "ava";
import { prerequisites } from "./prerequisites.ts";

/**
 * Registers a test that uses a rig. These tests run serially, because their engines share this
 * machine.
 */
export type RigTest = (title: string, body: (t: ExecutionContext) => Promise<void>) => void;

/**
 * Returns the function that registers rig tests. If this machine cannot run a rig, the tests are
 * skipped with the reason in their titles. With CI=true they fail instead, so that a skip is not
 * mistaken for a pass.
 */
export async function rigTests(): Promise<RigTest> {
  const reason = await prerequisites();
  if (reason === undefined) return (title, body) => test.serial(title, body);
  if (process.env["CI"] === "true") {
    return (title) => test(title, (t) => t.fail(`This machine ${reason}`));
  }
  return (title, body) => test.skip(`${title} (skipped: ${reason})`, body);
}
