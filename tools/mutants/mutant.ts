/** A deliberate bug: a text replacement in a source. */
export interface Mutant {
  readonly name: string;
  /** One-sentence description. */
  readonly bug: string;
  /** Must contain `find` exactly once. */
  readonly file: string;
  readonly find: string;
  readonly replace: string;
  /** Tests to try first. If they all pass, the simulation `profile` runs. */
  readonly tests: readonly string[];
  readonly profile: string;
}

/** Mutants of one module below src/. `tests` are paths below test/, without `.test.ts`. */
export function inModule(
  module: string,
  patches: readonly Pick<Mutant, "name" | "bug" | "find" | "replace">[],
  tests: readonly string[] = [module],
): readonly Mutant[] {
  const common = {
    file: `src/${module}.ts`,
    tests: tests.map((path) => `build/test/${path}.test.js`),
    profile: "default",
  };
  return patches.map((patch) => ({ ...patch, ...common }));
}
