import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import test from "ava";
import {
  keepNameservers,
  restoreNameservers,
} from "../../../../src/worker/engine/standalone/resolv-conf.ts";
import { until } from "../../../e2e/rig/shell.ts";

test("keepNameservers: corrects each rewrite, and keeps search domains and options", async (t) => {
  const directory = await mkdtemp(join(tmpdir(), "skein-resolv-"));
  t.teardown(() => rm(directory, { recursive: true }));
  const path = join(directory, "resolv.conf");
  const read = async (): Promise<string> =>
    (await readFile(path, "utf8")).replace(/^#.*/, "").trim();
  const settings = "search example.com\noptions ndots:2";
  const watcher = keepNameservers(path, ["10.0.1.2"]);

  for (const comment of ["#", "#".repeat(300)]) {
    await writeFile(path, `${comment}\nnameserver 127.0.0.11\n${settings}\n`);
    await until(
      "the file is corrected",
      async () => (await read()) === `nameserver 10.0.1.2\n${settings}`,
    );
  }
  watcher.close();
  restoreNameservers(path, ["192.0.2.1"]);

  t.is(await read(), `nameserver 127.0.0.11\nnameserver 192.0.2.1\n${settings}`);
});
