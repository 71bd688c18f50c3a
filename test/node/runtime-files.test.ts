import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import test from "ava";
import { copyRuntimeFiles } from "../../tools/release/runtime-files.ts";
import { call, init, start, untilResponse } from "./skeind.ts";

const BUNDLE = "build/bin/skeind.js";

test("release: outside the checkout, the runtime files create a cluster and serve the board", async (t) => {
  const directory = mkdtempSync(join(tmpdir(), "skein-runtime-"));
  t.teardown(() => rmSync(directory, { recursive: true, force: true, maxRetries: 5 }));
  copyRuntimeFiles(directory);
  const useCopy = `node=$1; shift 2; set -- "$node" "${directory}/build/bin/skeind.js" "$@"; `;
  const skeind = start(t, join(directory, "state"), useCopy);
  await untilResponse(skeind, "/_ping", ({ status }) => status === 200);
  // An upgrade replaces these files. The daemon initializes the manager's modules only for `init`.
  rmSync(join(directory, "build", "bin"), { recursive: true });

  await init(skeind);
  t.is((await call(skeind, "GET", "/board/"))?.status, 200);
});

test("release: the daemon's bundle is ASCII, so V8 keeps one byte per character", (t) => {
  t.deepEqual(readFileSync(BUNDLE, "utf8").match(/\P{ASCII}.*/gu) ?? [], []);
});

test("release: the daemon's bundle contains no unused libraries", (t) => {
  const { sources } = JSON.parse(readFileSync(`${BUNDLE}.map`, "utf8")) as { sources: string[] };
  t.true(sources.some((path) => path.endsWith("src/node/daemon.ts")));
  const unwanted = /node_modules\/(@grpc\/proto-loader|@opentelemetry)\//;
  t.deepEqual(
    sources.filter((path) => unwanted.test(path)),
    [],
  );
});
