import { mkdtemp, readFile, rm, symlink } from "node:fs/promises";
import { Agent } from "node:https";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { TallyFile } from "../../../src/features/proxy/node/tally-file.ts";
import { rigTests } from "../rig/guard.ts";
import { until } from "../rig/shell.ts";
import { caddyProgram } from "./caddy-image.ts";
import { send } from "./client.ts";
import { LocalCaddy } from "./local-caddy.ts";

const rigTest = await rigTests();

rigTest(
  "proxy: the tally counts by route, follows a rotation, and holds nothing of a client",
  async (t) => {
    const directory = await mkdtemp(join(tmpdir(), "counting-"));
    t.teardown(() => rm(directory, { recursive: true }));
    using caddy = new LocalCaddy();
    const path = (caddy.tallyPath = join(directory, "tally.log"));
    // A long name fills the file with few requests.
    const long = `/${"x".repeat(14_000)}`;
    const routes = [
      { host: "*.example.org" },
      { path: "/off", upstream: undefined },
      { path: long },
    ];
    await caddy.start(await caddyProgram("current", directory), directory, {
      routes,
      accessLog: "paths",
    });
    const [file, agent] = [new TallyFile(Date.now() + 1), new Agent({ keepAlive: true })];
    const counts: Record<string, number> = {};
    const untilCounted = (key: string, count: number) =>
      until(`${count} requests are counted`, async () => {
        for (const { name, requests, errors } of await file.read(path)) {
          counts[name] = (counts[name] ?? 0) + requests;
          counts["errors"] = (counts["errors"] ?? 0) + errors;
        }
        return (counts[key] ?? 0) >= count;
      });

    for (const host of ["SAMPLE.example.org", "b.example.org:1", "SAMPLE.invalid"])
      await send({ ...caddy.target, path: "/echo?SAMPLE", headers: { host } });
    await send({ ...caddy.target, path: "/off" });
    await untilCounted("errors", 1);
    await untilCounted("*.example.org", 2);
    t.deepEqual(Object.keys(counts).sort(), ["*.example.org", "errors", "shop.example.org/off"]);
    t.notRegex(await readFile(path, "utf8"), /SAMPLE|127\.0/i);
    await until("the access log has the request", () => caddy.log.includes('"uri":"/off"'));

    for (let sent = 0; sent < 170; sent++) await send({ ...caddy.target, path: long, agent });
    agent.destroy();
    await untilCounted(`shop.example.org${long}`, 170);
    t.deepEqual(await file.close(), []);
    await symlink(path, `${path}.link`);
    t.deepEqual(await new TallyFile(0).read(`${path}.link`), []);
  },
);
