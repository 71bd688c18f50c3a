import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import test from "ava";
import { start, untilResponse } from "../skeind.ts";

test("SIGHUP: applies reloadable options, reports the others and survives a faulty file", async (t) => {
  t.timeout(120_000);
  const folder = mkdtempSync(join(tmpdir(), "skein-reload-"));
  t.teardown(() => rmSync(folder, { recursive: true, force: true }));
  const path = join(folder, "skeind.yaml");
  writeFileSync(path, "log-level: error");
  const skeind = start(t, join(folder, "state"), "", ["--config", path]);
  const reload = async (text: string, expected: RegExp): Promise<void> => {
    skeind.stderr = "";
    writeFileSync(path, text);
    skeind.process.kill("SIGHUP");
    await untilResponse(skeind, "/_ping", () => expected.test(skeind.stderr));
  };
  await untilResponse(skeind, "/_ping", () => true);
  t.is(skeind.stderr, "");

  await reload("log-format: text\nraft-tick: 70\nhostname: x", /Z INFO +configuration reloaded/);
  t.regex(skeind.stderr, /needs a restart .*option=raft-tick/);
  t.regex(skeind.stderr, /a flag overrides .*option=hostname/);
  await reload("log-format: json\nlog-level: loud", /Z ERROR reload failed.*skeind.yaml:2/);
  await reload("", /"msg":"configuration reloaded"/);
});

test("startup: a missing backup key does not keep the daemon down", async (t) => {
  t.timeout(120_000);
  const folder = mkdtempSync(join(tmpdir(), "skein-reload-"));
  t.teardown(() => rmSync(folder, { recursive: true, force: true }));
  const path = join(folder, "skeind.yaml");
  writeFileSync(path, `backup: { directory: ${folder}/backups, key-file: ${folder}/missing }`);
  const skeind = start(t, join(folder, "state"), "", ["--config", path]);
  await t.notThrowsAsync(untilResponse(skeind, "/_ping", () => true));
});
