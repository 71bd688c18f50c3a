/** A deliberate bug: a text replacement in the compiled code. */
export interface Mutant {
  readonly name: string;
  /** One-sentence description. */
  readonly bug: string;
  /** Path below build/. It must contain `find` exactly once. */
  readonly file: string;
  readonly find: string;
  readonly replace: string;
  /** Tests to try first. If they all pass, the simulation `profile` runs. */
  readonly tests: readonly string[];
  readonly profile: string;
}
