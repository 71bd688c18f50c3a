import { equivalentsBelow } from "../../src/commands/advice/equivalents.ts";

export function equivalentOf(path: string, word: string): string | undefined {
  return equivalentsBelow(path).get(word);
}
