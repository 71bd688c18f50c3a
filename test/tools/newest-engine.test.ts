import test from "ava";
import { newestInstallable } from "../e2e/rig/newer-engine.ts";

test("rig: uses Engine 26.1, with a warning, only if Debian unstable cannot be installed", async (t) => {
  const warnings: string[] = [];
  const withBroken = (...broken: string[]): Promise<string> =>
    newestInstallable(
      (release) =>
        broken.includes(release)
          ? Promise.reject(new Error(`${release} is broken`))
          : Promise.resolve(release),
      (text) => warnings.push(text),
    );

  t.is(await withBroken(), "sid");
  t.deepEqual(warnings, []);
  t.is(await withBroken("sid"), "trixie");
  t.regex(warnings.join(), /using 26\.1 instead: .*sid is broken/);
  await t.throwsAsync(withBroken("sid", "trixie"), { message: "trixie is broken" });
});
