import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import test from "ava";
import { findRestic } from "../../../src/system/real/restic-program.ts";

test("findRestic: skips missing and old programs, and names the problem if none remains", async (t) => {
  const folder = await mkdtemp(join(tmpdir(), "restic-"));
  t.teardown(() => rm(folder, { recursive: true }));
  for (const version of ["0.9.6", "0.18.0", "1.0.0"])
    await writeFile(join(folder, version), `#!/bin/sh\necho restic ${version} compiled`, {
      mode: 0o755,
    });
  const find = async (...names: readonly string[]): Promise<string> => {
    const found = await findRestic(names.map((name) => join(folder, name)));
    return found.ok ? found.value.version : found.error;
  };

  t.is(await find("absent", "0.9.6", "0.18.0"), "0.18.0");
  t.is(await find("1.0.0"), "1.0.0");
  t.regex(await find("absent"), /^restic is missing: install/);
  t.regex(await find("0.9.6", "absent"), /^restic 0\.9\.6 is too old: install/);
});
