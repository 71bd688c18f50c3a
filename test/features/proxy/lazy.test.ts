import { readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import test from "ava";

/** Returns the files and packages that load with a compiled module. */
function loadedWith(path: string, loaded = new Set<string>()): ReadonlySet<string> {
  if (loaded.has(path)) return loaded;
  loaded.add(path);
  const imports = readFileSync(path, "utf8").matchAll(
    /^(?:import|export) (?:[^;]*? from )?"(.+)";/gm,
  );
  for (const [, target = ""] of imports) {
    if (target.startsWith(".")) loadedWith(join(dirname(path), target), loaded);
    else loaded.add(target);
  }
  return loaded;
}

/** Omits the HTTP routes and their schemas, which every daemon serves. */
function proxyCodeOf(path: string): readonly string[] {
  return [...loadedWith(path)].filter((each) =>
    /^(build\/src\/features\/proxy\/(?!api\/|json\/)|jose)/.test(each),
  );
}

test("proxy: neither the daemon nor a manager loads its code before it is enabled", (t) => {
  t.deepEqual(proxyCodeOf("build/src/node/run-daemon.js"), []);
  t.deepEqual(proxyCodeOf("build/src/node/manager/manager.js"), []);
  t.notDeepEqual(proxyCodeOf("build/src/node/proxy/run-proxy.js"), []);
});
