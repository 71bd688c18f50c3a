import { readFileSync } from "node:fs";
import { relative } from "node:path";
import type { Plugin } from "esbuild";
import { ADDON_LOADER } from "../../src/features/hosts/cli/package/installation.ts";

export const externalAddon: Plugin = {
  name: "external-addon",
  setup(bundler) {
    bundler.onResolve({ filter: /^\.\/binding$/ }, ({ resolveDir }) =>
      resolveDir.endsWith("classic-level") ? { path: ADDON_LOADER, external: true } : undefined,
    );
  },
};

/** Loads Node's modules with `require`. An `import` would be hoisted out of lazy modules. */
export const lazyBuiltins: Plugin = {
  name: "lazy-builtins",
  setup(bundler) {
    bundler.onResolve({ filter: /^node:/ }, ({ path, kind }) =>
      kind === "import-statement" ? { path, namespace: "builtin" } : undefined,
    );
    bundler.onLoad({ filter: /^/, namespace: "builtin" }, ({ path }) => ({
      contents: `module.exports = require("${path}");`,
    }));
  },
};

/**
 * Keeps `import.meta.url` pointing into `build/src`, so that relative paths to static files are the
 * same with and without the bundle. Packages loaded through `createRequire` are bundled too.
 */
export const moduleUrls: Plugin = {
  name: "module-urls",
  setup(bundler) {
    bundler.onLoad({ filter: /\.ts$/ }, ({ path }) => {
      const source = readFileSync(path, "utf8");
      if (!source.includes("import.meta.url")) return undefined;
      const compiled = JSON.stringify(relative("bin", path).replace(/\.ts$/, ".js"));
      const contents = source
        .replaceAll("createRequire(import.meta.url)(", "require(")
        .replaceAll("import.meta.url", `new URL(${compiled}, import.meta.url).href`);
      return { contents, loader: "ts" };
    });
  },
};

/** Omits prom-client's default metrics, push client and cluster support, with their dependencies. */
export const metricTypesOnly: Plugin = {
  name: "metric-types-only",
  setup(bundler) {
    bundler.onResolve({ filter: /^prom-client$/ }, ({ path }) => ({ path, namespace: "metrics" }));
    bundler.onLoad({ filter: /^/, namespace: "metrics" }, () => ({
      contents: ["Counter", "Gauge", "Histogram", "Registry"]
        .map((name) => `export const ${name} = require("prom-client/lib/${name.toLowerCase()}");`)
        .join("\n"),
      resolveDir: ".",
    }));
  },
};
