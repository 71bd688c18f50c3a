import { readFileSync } from "node:fs";
import { must } from "../../../src/base/assert.ts";
import { blocksOf } from "../recovery/page.ts";

const FILE_BLOCK = /^```\w+\n# (\S+)\n([^]*?)^```/gm;

/** A page of docs/recipes. A block that begins with `# NAME` is a file. */
export class RecipePage {
  readonly #path: string;
  readonly #adapt: (text: string) => string;

  /** `adapt` replaces the public images with the rig's. */
  constructor(name: string, adapt: (text: string) => string) {
    this.#path = `recipes/${name}.md`;
    this.#adapt = adapt;
  }

  get files(): Readonly<Record<string, string>> {
    const blocks = [...readFileSync(`docs/${this.#path}`, "utf8").matchAll(FILE_BLOCK)];
    return Object.fromEntries(blocks.map(([, name = "", text = ""]) => [name, this.#adapt(text)]));
  }

  block(heading: string, index = 0, language = "sh"): string {
    return must(blocksOf(this.#path, heading, language)[index], `"${heading}" lacks a block`);
  }

  /** Applies the section's diffs to `text`. */
  patched(text: string, heading: string): string {
    return blocksOf(this.#path, heading, "diff").reduce((result, diff) => {
      const without = (sign: string): string => {
        const lines = diff.split("\n").filter((line) => !line.startsWith(sign));
        return this.#adapt(lines.map((line) => line.slice(1)).join("\n"));
      };
      if (!result.includes(without("+"))) throw new Error(`This does not apply:\n${diff}`);
      return result.replace(without("+"), without("-"));
    }, text);
  }
}
