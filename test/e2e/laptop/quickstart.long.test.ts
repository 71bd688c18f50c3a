// Load: busy
import { rigTests } from "../rig/guard.ts";
import { Rig } from "../rig/rig.ts";
import { furnishLaptop, onLaptop, type LaptopSpec } from "./imitated-laptop.ts";

const rigTest = await rigTests();

rigTest("npm run quickstart: passes without root on each laptop, and leaves nothing", async (t) => {
  await using rig = await Rig.up({ hosts: [{}] });
  const host = rig.host(1);
  const { directory, socketPath: dockerSocket } = host;
  const objects = (): Promise<string[]> =>
    Promise.all(
      ["ps -aq", "images -q", "network ls -q", "volume ls -q"].map((line) =>
        host.docker(...line.split(" ")),
      ),
    );
  const before = await objects();
  await furnishLaptop(directory);
  const laptops: readonly (readonly [LaptopSpec, engine: RegExp])[] = [
    [{ system: "mac", busybox: "none" }, /need the daemons on Linux/],
    [{ system: "mac", busybox: "dynamic", dockerSocket }, /need the daemons on Linux/],
    [{ system: "linux", busybox: "none" }, /No Docker Engine answers/],
    [{ system: "linux", busybox: "dynamic", dockerSocket }, /no static busybox/],
    [{ system: "linux", busybox: "static", dockerSocket }, /invalid\/quickstart:1/],
  ];

  for (const [index, [spec, engine]] of laptops.entries()) {
    // One build serves all.
    const command = index === 0 ? "npm run quickstart" : "node build/tools/quickstart.js";
    const { code, stdout, stderr: left } = await onLaptop(directory, spec, command);
    t.deepEqual({ code, left }, { code: 0, left: "" }, `${JSON.stringify(spec)}\n${stdout}`);
    t.regex(stdout, engine);
    t.regex(stdout, /11 of 11 replicas run again/);
  }
  t.deepEqual(await objects(), before);
});

rigTest("npm run quickstart: passes as root, whose daemons also set up networks", async (t) => {
  await using rig = await Rig.up({ hosts: [{}] });
  const command = [process.execPath, "build/tools/quickstart.js"];

  const { code, stdout, stderr } = await rig.host(1).attempt(command, { timeoutMs: 300_000 });

  t.is(code, 0, stdout + stderr);
  t.true(stdout.includes("skein.invalid/quickstart:1"));
});
