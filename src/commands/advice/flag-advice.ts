import { textBefore } from "../../base/text.ts";

/** Flags that users know from a similar command, with what to write instead. "" is the program itself. */
const FLAGS: readonly (readonly [commands: string, flags: string, advice: string])[] = [
  [
    "",
    "-f --file -p --project-name --project-directory --env-file --profile",
    "Put it after the command, as in 'skein up -f compose.yaml'",
  ],
  ["stack deploy,stack config", "-f --file", "Name the file with -c, as in -c compose.yaml"],
  [
    "up,down,compose up,compose down",
    "-c --compose-file",
    "Name the file with -f, as in -f compose.yaml",
  ],
  ["service create", "-v --volume", "Use --mount, as in --mount src=data,dst=/data"],
  ["service update", "-v --volume", "Use --mount-add, as in --mount-add src=data,dst=/data"],
  ["service create,service update", "-m --memory", "Use --limit-memory"],
  ["service create,service update", "--cpus", "Use --limit-cpu"],
  ["service create", "--rm", "To run a command once, use --mode replicated-job"],
  ["status", "-w --watch", "For a live view, use 'skein top'"],
  ["logs,service logs,job logs", "--until", "Add --timestamps, and filter the lines"],
];

/** Returns a line to append to the error of a rejected `line`, or "". `known` are the command's flags. */
export function flagAdvice(
  path: string,
  line: readonly string[],
  known: readonly string[],
): string {
  const unknown = line
    .map((word) => textBefore(word, "="))
    .find((word) => /^-./.test(word) && !known.includes(word));
  const command = path.split(" ").slice(1).join(" ");
  const row = FLAGS.find(
    ([commands, flags]) =>
      commands.split(",").includes(command) && flags.split(" ").includes(unknown ?? ""),
  );
  return row ? `\n${row[2]}` : "";
}

/** Returns a line to append to an error about the number of operands, or "". */
export function operandAdvice(path: string): string {
  return path === "skein status"
    ? "\nFor one project, service or node, use 'skein explain NAME'"
    : "";
}
