/** A command (`> …`) and its expected output. See ../core/scenarios/README.md for the format. */

interface Block {
  /** Comments, blank lines and the command, which are copied unchanged on rewrite. */
  readonly head: readonly string[];
  readonly command: string | undefined;
  readonly line: number;
  readonly expected: readonly string[];
}

export interface Difference {
  readonly line: number;
  readonly command: string;
  readonly expected: readonly string[];
  readonly actual: readonly string[];
}

export interface Outcome {
  readonly differences: readonly Difference[];
  /** The scenario text with the actual output substituted for the expected output. */
  readonly rewritten: string;
}

/** Runs every command in `text` and compares its output with the expected lines. */
export function runScenario(text: string, run: (command: string) => readonly string[]): Outcome {
  const differences: Difference[] = [];
  const lines: string[] = [];
  for (const { head, command, line, expected } of parse(text)) {
    lines.push(...head);
    if (command === undefined) continue;
    const actual = run(command);
    lines.push(...actual);
    if (actual.join("\n") !== expected.join("\n")) {
      differences.push({ line, command, expected, actual });
    }
  }
  return { differences, rewritten: `${lines.join("\n").trimEnd()}\n` };
}

function parse(text: string): readonly Block[] {
  const blocks: Block[] = [];
  let head: string[] = [];
  let expected: string[] | undefined;
  text.split("\n").forEach((line, at) => {
    const isOutput = line !== "" && !line.startsWith("#") && !line.startsWith("> ");
    if (isOutput && expected) {
      expected.push(line);
      return;
    }
    expected = undefined;
    head.push(line);
    if (!line.startsWith("> ")) return;
    expected = [];
    blocks.push({ head, command: line.slice(2).trim(), line: at + 1, expected });
    head = [];
  });
  blocks.push({ head, command: undefined, line: 0, expected: [] });
  return blocks;
}
