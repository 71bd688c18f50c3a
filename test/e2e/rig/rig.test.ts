// Load: alone. It inspects other rigs.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { access } from "node:fs/promises";
import { rigTests } from "./guard.ts";
import { IMAGE } from "./engine-image.ts";
import { takePublicLookups } from "./lookups.ts";
import { startTimeOf } from "./processes.ts";
import { Rig } from "./rig.ts";
import { until } from "./shell.ts";

const rigTest = await rigTests();

const ping = (address: string): string[] => ["busybox", "ping", "-c1", "-W1", address];

rigTest(
  "rig: hosts have separate engines and reach each other unless disconnected or partitioned",
  async (t) => {
    await using rig = await Rig.up({ hosts: 3 });
    const [h1, h2, h3] = [rig.host(1), rig.host(2), rig.host(3)];

    t.is(await h1.docker("info", "--format", "{{.Name}} {{.Containers}}"), "h1 0");
    t.is((await h1.attempt(ping(h2.address))).code, 0);
    t.is((await h2.attempt(ping(h3.address))).code, 0);

    await rig.network.cut("h2");
    t.not((await h1.attempt(ping(h2.address))).code, 0);
    t.is((await h1.attempt(ping(h3.address))).code, 0);

    await rig.network.heal("h2");
    await rig.network.partition([["h1", "h2"], ["h3"]]);
    t.is((await h1.attempt(ping(h2.address))).code, 0);
    t.not((await h3.attempt(ping(h1.address))).code, 0);

    await rig.network.partition([]);
    t.is((await h3.attempt(ping(h1.address))).code, 0);
  },
);

rigTest("rig: containers survive an engine crash but not a host crash", async (t) => {
  await using rig = await Rig.up({ hosts: 1 });
  const host = rig.host(1);
  await host.docker("run", "--detach", "--name", "sleeper", IMAGE, "sleep", "1000");
  const pid = Number(await host.docker("inspect", "--format", "{{.State.Pid}}", "sleeper"));

  await host.killEngine();
  t.not(startTimeOf(pid), undefined);

  await host.crash();
  t.is(startTimeOf(pid), undefined);

  await host.startEngine();
  t.is(await host.docker("inspect", "--format", "{{.State.Running}}", "sleeper"), "false");
  await host.docker("start", "sleeper");
});

rigTest(
  "rig: hosts use neither the proxy nor the runtime directory of a login session",
  async (t) => {
    const saved = process.env;
    t.teardown(() => void (process.env = saved));
    process.env = { ...saved, http_proxy: "http://127.0.0.1:1", XDG_RUNTIME_DIR: "/run/user/0" };
    await using rig = await Rig.up({ hosts: 1 });
    const host = rig.host(1);
    await host.docker("run", "--detach", "--name", "sleeper", IMAGE, "sleep", "1000");

    t.is(await host.docker("exec", "sleeper", "echo", "hello"), "hello");
    t.notRegex(await host.exec(["env"]), /^(http_proxy|TMPDIR)=/m);
  },
);

rigTest("rig: records an engine's lookup of a public name, and of no reserved one", async (t) => {
  const lookups = new Set<string>();
  const take = (): number => {
    for (const lookup of takePublicLookups()) lookups.add(lookup);
    return lookups.size;
  };
  {
    await using rig = await Rig.up({ hosts: 2 });

    // No server listens at a host's resolver address, so neither query leaves its host.
    await rig.host(1).attemptDocker("pull", IMAGE);
    await rig.host(2).attemptDocker("pull", "registry.example.com/app");
    await until("a lookup is recorded", () => take() > 0);
  }
  take(); // The engine repeats its query, and one that is left would fail this test.

  t.deepEqual([...lookups], ["registry.example.com on h2"]);
});

rigTest("rig: a newer engine runs alongside the installed version", async (t) => {
  await using rig = await Rig.up({ hosts: [{ engine: "local" }, { engine: "newer" }] });
  const [older, newer] = [rig.host(1), rig.host(2)];
  const version = ["version", "--format", "{{.Server.APIVersion}}"];

  t.is(await newer.docker("run", "--rm", IMAGE, "echo", "hello"), "hello");
  t.is(await newer.docker(...version), "1.45");
  t.not(await older.docker(...version), "1.45");
  t.is((await newer.attempt(ping(older.address))).code, 0);
});

rigTest("rig: a new rig cleans up the rig of a dead process", async (t) => {
  const script = `
    const { Rig } = await import(${JSON.stringify(new URL("rig.js", import.meta.url).href)});
    const rig = await Rig.up({ hosts: 1 });
    await rig.host(1).docker("run", "--detach", ${JSON.stringify(IMAGE)}, "sleep", "1000");
    console.log(JSON.stringify(rig.host(1).record));
    setInterval(() => {}, 1000);
  `;
  const child = spawn(process.execPath, ["--input-type=module", "--eval", script], {
    stdio: ["ignore", "pipe", "inherit"],
  });
  const [output] = (await once(child.stdout, "data")) as [Buffer];
  const record = JSON.parse(output.toString()) as { anchorPid: number; directory: string };
  child.kill("SIGKILL");
  await until("the owner is dead", () => startTimeOf(child.pid ?? 0) === undefined);
  t.not(startTimeOf(record.anchorPid), undefined);

  await using _rig = await Rig.up({ hosts: [{ engine: "none" }] });

  t.is(startTimeOf(record.anchorPid), undefined);
  await t.throwsAsync(access(`${record.directory}/docker.sock`));
});
