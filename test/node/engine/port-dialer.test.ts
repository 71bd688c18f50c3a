import test from "ava";
import { messageOf } from "../../../src/base/errors.ts";
import { MAX_WAITING_DIALS, portDialer } from "../../../src/node/engine/port-dialer.ts";

/** Above the largest process ID of Linux. */
const GONE = { containerId: "gone", pid: 2 ** 23, port: 5432 };

test("portDialer: refuses beyond its limit, and a cancelled caller frees its place", async (t) => {
  const [dial, controller] = [portDialer(), new AbortController()];
  const attempt = (): Promise<unknown> => dial(GONE, controller.signal).catch(messageOf);
  const attempts = Array.from({ length: MAX_WAITING_DIALS + 1 }, attempt);
  controller.abort(new Error("closed"));

  const results = await Promise.all(attempts);

  t.regex(String(results.at(-1)), /open fewer at once/);
  t.deepEqual([results.at(-2), await attempt()], ["closed", "closed"]);
});
