// Load: alone
import { rigTests } from "../rig/guard.ts";
import { Rig } from "../rig/rig.ts";
import { furnishLaptop, onLaptop } from "./imitated-laptop.ts";

const rigTest = await rigTests();

rigTest(
  "npm test: passes without root and /proc, names its skips, and changes nothing",
  async (t) => {
    await using rig = await Rig.up({ hosts: [{}] });
    const host = rig.host(1);
    const spec = { system: "mac", busybox: "dynamic", dockerSocket: host.socketPath } as const;
    const now = (): string => new Date().toISOString();
    await furnishLaptop(host.directory);
    const start = now();

    const { code, stdout, stderr: left } = await onLaptop(host.directory, spec, "npm test");

    // Ends with the failed files and the skipped tests.
    console.log(stdout.replace(/^✔.*\n/gm, ""));
    t.deepEqual({ code, left }, { code: 0, left: "" });
    t.regex(stdout, /^Skipped tests: .*needs root.*\n\d+ passed, 0 failed/m);
    t.notRegex(stdout, /they name no requirement/);
    t.is(await host.docker("events", "--since", start, "--until", now()), "");
  },
);
