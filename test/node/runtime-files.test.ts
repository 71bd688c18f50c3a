import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import test from "ava";
import { copyRuntimeFiles } from "../../tools/release/runtime-files.ts";
import { call, init, start } from "./skeind.ts";

test("release: outside the checkout, the runtime files create a cluster and serve the board", async (t) => {
  const directory = mkdtempSync(join(tmpdir(), "skein-runtime-"));
  t.teardown(() => rmSync(directory, { recursive: true, force: true, maxRetries: 5 }));
  copyRuntimeFiles(directory);
  const useCopy = `node=$1; shift 2; set -- "$node" "${directory}/build/bin/skeind.js" "$@"; `;
  const skeind = start(t, join(directory, "state"), useCopy);

  await init(skeind);
  t.is((await call(skeind, "GET", "/board/"))?.status, 200);
});
