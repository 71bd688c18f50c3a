const SHELL = /(^|\/)(a|ba|da|k|z)?sh$/;
const READS_ARGUMENTS = /\$\{?[\d@*]/;

/** True if the entrypoint is `sh -c`, and would not run the command as written: it runs one word as a script. */
export function dropsCommand(entrypoint: readonly string[], command: readonly string[]): boolean {
  const shell = entrypoint.findIndex((word) => SHELL.test(word));
  if (shell < 0) return false;
  const rest = entrypoint.slice(shell + 1);
  const end = rest.findIndex(
    (word, at) => !word.startsWith("-") && !/^-[a-z]*o$/.test(rest[at - 1] ?? ""),
  );
  const options = end < 0 ? rest : rest.slice(0, end);
  if (!options.some((word) => /^-[a-z]*c/.test(word))) return false;
  const [script = "", ...args] = [...rest.slice(options.length), ...command];
  // A command that begins with a script or an option was written for the shell.
  if (/^-|\s/.test(command[0] ?? "-")) return false;
  return args.length > 0 && !READS_ARGUMENTS.test(script);
}
