/** Returns the rules of one chain from the lines of `iptables -S`. */
export function chainRules(lines: readonly string[], chain: string): readonly string[] {
  return lines.filter((line) => line.startsWith(`-A ${chain} `));
}

/** Returns the command that deletes a listed rule. */
export function deletionOf(line: string): string {
  return line.replace("-A", "-D");
}
