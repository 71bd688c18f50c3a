import { JsonView } from "../../engine/json-view.ts";
import { outputOf, type Run } from "../kernel/programs.ts";

/** Runs a program that prints a JSON array. Throws if it fails or prints anything else. */
export async function listingOf(
  run: Run,
  argv: readonly string[],
  signal: AbortSignal,
): Promise<readonly JsonView[]> {
  const text = await outputOf(run, argv, "", signal);
  return parseListing(text, argv.join(" "));
}

export function parseListing(text: string, command: string): readonly JsonView[] {
  const source = `the output of '${command}'`;
  return JsonView.parseStrict(text, source).requireList(source);
}
