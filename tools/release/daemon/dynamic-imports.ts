import type { Metafile } from "esbuild";

/** Throws if a module imports CommonJS on demand: its chunk would export only `default`. */
export function checkDynamicImports({ inputs }: Metafile): void {
  for (const [importer, { imports }] of Object.entries(inputs)) {
    for (const { kind, path } of imports) {
      if (kind !== "dynamic-import" || inputs[path]?.format !== "cjs") continue;
      throw new Error(
        `${importer} must not import() the CommonJS module ${path}: re-export it from a TypeScript module, and import() that module`,
      );
    }
  }
}
