// A worker of ava takes longer to load Skein's modules than most files take to run their tests.
// So files that only compute are imported into one worker per folder.
import { mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join, relative } from "node:path";

const MARKER = "build/tools/test/file-marker.js";

/** Real timers and sockets can outlive their test, and would trip the simulation of a later one. */
const OWN_WORKER_MODULE =
  /^(node:(child_process|dgram|http|net|timers|tls|v8|worker)|@grpc)|\/real\/(clock|files|log|storage)\.js/;
/** Hooks and snapshots would belong to the group, and ava rejects tests after a top-level await. */
const OWN_WORKER_SYNTAX = /\btest(\.serial)?\.(before|after)|\bt\.snapshot\(|^(?![ /}]).*\bawait /m;
const IMPORT = /^(?:import|export|\}) (?:[^"\n]*from )?"([^"]+)";/gm;

/** True if neither the compiled test file nor its helpers need a worker of their own. */
export function canShareWorker(file: string): boolean {
  const modules = new Set([file]);
  for (const module of modules) {
    const text = readFileSync(module, "utf8");
    if (OWN_WORKER_SYNTAX.test(text)) return false;
    for (const [, specifier = ""] of text.matchAll(IMPORT)) {
      if (OWN_WORKER_MODULE.test(specifier)) return false;
      const path = join(dirname(module), specifier);
      if (specifier.startsWith(".") && !path.startsWith("build/src/")) modules.add(path);
    }
  }
  return true;
}

/** Writes one file for each top-level folder or feature. Returns the paths, largest group first. */
export function writeGroups(files: readonly string[], directory: string): readonly string[] {
  rmSync(directory, { recursive: true, force: true });
  mkdirSync(directory, { recursive: true });
  const groups = new Map<string, string[]>();
  for (const file of files) {
    const [, folder = "root"] = /\btest\/(?:features\/)?([^/]+)\//.exec(file) ?? [];
    const path = join(directory, `${folder}.js`);
    groups.set(path, [...(groups.get(path) ?? []), file]);
  }
  for (const [path, members] of groups) {
    const specifiers = members.flatMap((file) => [`${MARKER}?${file}`, file]);
    const lines = specifiers.map((each) => `import ${JSON.stringify(from(directory, each))};\n`);
    writeFileSync(path, lines.join(""));
  }
  return [...groups].sort(([, a], [, b]) => b.length - a.length).map(([path]) => path);
}

function from(directory: string, specifier: string): string {
  const [path = "", ...query] = specifier.split("?");
  return [`./${relative(directory, path)}`, ...query].join("?");
}
