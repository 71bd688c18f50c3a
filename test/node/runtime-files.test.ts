import { mkdtempSync, readdirSync, readFileSync, readlinkSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import test from "ava";
import { copyRuntimeFiles } from "../../tools/release/runtime-files.ts";
import { call, init, start, untilResponse } from "./skeind.ts";

const BUNDLE_FILES = [
  "build/bin/skeind.js",
  ...readdirSync("build/chunks")
    .filter((name) => /^skeind-.*\.cjs$/.test(name))
    .map((name) => join("build/chunks", name)),
];

/** Returns "" if the descriptor is already closed. */
function linkOf(path: string): string {
  try {
    return readlinkSync(path);
  } catch {
    return "";
  }
}

test("release: outside the checkout, the runtime files create a cluster and serve the board", async (t) => {
  const directory = mkdtempSync(join(tmpdir(), "skein-runtime-"));
  t.teardown(() => rmSync(directory, { recursive: true, force: true, maxRetries: 5 }));
  copyRuntimeFiles(directory);
  const useCopy = `node=$1; shift 2; set -- "$node" "${directory}/build/bin/skeind.js" "$@"; `;
  const skeind = start(t, join(directory, "state"), useCopy);
  await untilResponse(skeind, "/_ping", ({ status }) => status === 200);
  // An upgrade deletes these files. The daemon loads the X.509 library only for `init`.
  rmSync(join(directory, "build/chunks"), { recursive: true });

  // A chunk stays open until it is loaded.
  const descriptors = `/proc/${skeind.process.pid}/fd`;
  const openPaths = readdirSync(descriptors).map((name) => linkOf(join(descriptors, name)));
  t.true(openPaths.some((path) => path.includes("/skeind-manager-")));

  await init(skeind);
  t.is((await call(skeind, "GET", "/board/"))?.status, 200);
});

test("release: the daemon's bundle is ASCII, so V8 keeps one byte per character", (t) => {
  for (const path of BUNDLE_FILES)
    t.deepEqual(readFileSync(path, "utf8").match(/\P{ASCII}.*/gu) ?? [], [], path);
});

test("release: the daemon's bundle contains neither separate libraries nor unused ones", (t) => {
  const sources = BUNDLE_FILES.flatMap(
    (path) => (JSON.parse(readFileSync(`${path}.map`, "utf8")) as { sources: string[] }).sources,
  );
  t.true(sources.some((path) => path.endsWith("src/node/daemon.ts")));
  const unwanted = /node_modules\/(@grpc|@opentelemetry|@peculiar|pino|tar-stream|yaml)\//;
  t.deepEqual(
    sources.filter((path) => unwanted.test(path)),
    [],
  );
});

test("release: no module exports a variable, which other chunks would copy only once", (t) => {
  const paths = readdirSync("src", { recursive: true, encoding: "utf8" });
  const exportsVariable = (path: string): boolean =>
    path.endsWith(".ts") && /^export (let|var) /m.test(readFileSync(join("src", path), "utf8"));
  t.deepEqual(paths.filter(exportsVariable), []);
});
