import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import test from "ava";
import type { FakeResponse } from "../../cli/recorded-daemon.ts";
import { skein } from "../../cli/run-in-process.ts";

test("volume export: replaces only the named file, and only on success", async (t) => {
  const folder = mkdtempSync(join(tmpdir(), "skein-export-"));
  t.teardown(() => rmSync(folder, { recursive: true }));
  for (const name of ["db.tar", "db.tar.part"]) writeFileSync(join(folder, name), "old");
  const filesAfter = async (response: FakeResponse): Promise<readonly string[]> => {
    const routes = { "POST /skein/volumes/db/export": response };
    await skein(["volume", "export", "-o", "db.tar", "db"], { folder, routes });
    return readdirSync(folder).map((name) => readFileSync(join(folder, name), "utf8"));
  };

  t.deepEqual(await filesAfter({ status: 503, message: "h1 is down" }), ["old", "old"]);
  t.deepEqual(await filesAfter({ text: "new" }), ["new", "old"]);
});

test("volume export: names a leader change among the causes of a cut stream", async (t) => {
  await using server = createServer(({ method, socket }, outgoing) => {
    outgoing.writeHead(200, { "Api-Version": "1.51" });
    if (method === "HEAD") outgoing.end();
    else outgoing.write("part", () => socket.end());
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  const host = `tcp://127.0.0.1:${(server.address() as AddressInfo).port}`;

  const { code, stderr } = await skein(["volume", "export", "db"], { host });

  t.is(code, 1);
  t.regex(stderr, /The export of db is incomplete.*the leader changed/);
});
