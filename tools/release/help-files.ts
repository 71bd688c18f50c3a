import { SKEIN_VERSION } from "../../src/base/version.ts";
import { SCRIPTS } from "../../src/commands/completion/scripts.ts";
import { allCommands, helpText } from "../cli-reference/render.ts";
import { run } from "./run.ts";

const COMPLETION_PATHS = {
  bash: "share/bash-completion/completions/skein",
  zsh: "share/zsh/site-functions/_skein",
  fish: "share/fish/vendor_completions.d/skein.fish",
};

/** Returns the completions, and each `--help` text as roff. The keys are paths below the prefix. */
export async function helpFiles(): Promise<Record<string, string>> {
  const help = (program: string): string =>
    run([process.execPath, `build/bin/${program}.js`, "--help"]);
  const commands = await allCommands();
  return Object.fromEntries([
    ...Object.entries(COMPLETION_PATHS).map(([shell, path]): [string, string] => [
      path,
      SCRIPTS.get(shell) ?? "",
    ]),
    page("skein", 1, "Manage a Skein cluster", help("skein")),
    page("skeind", 8, "Skein node daemon", help("skeind")),
    ...commands.map(([path, definition]) =>
      page(path.replaceAll(" ", "-"), 1, definition.summary, helpText(path, definition, 72)),
    ),
  ]);
}

function page(name: string, section: number, summary: string, help: string): [string, string] {
  const body = help
    .split("\n")
    .map((line) =>
      /^[A-Z][\w ]{0,30}:$/.test(line)
        ? `.SH ${line.slice(0, -1).toUpperCase()}\n.nf`
        : `\\&${escape(line)}`,
    );
  const lines = [
    `.TH ${name.toUpperCase()} ${section} "" "Skein ${SKEIN_VERSION}"`,
    `.SH NAME\n${name} \\- ${escape(summary)}`,
    ".SH SYNOPSIS\n.nf",
    ...body,
  ];
  return [`share/man/man${section}/${name}.${section}.gz`, `${lines.join("\n")}\n`];
}

/** roff would turn hyphens and quotes into typographic ones, which break copied commands. */
function escape(text: string): string {
  return text
    .replaceAll("\\", "\\e")
    .replaceAll("-", "\\-")
    .replaceAll("'", "\\(aq")
    .replaceAll("`", "\\(ga");
}
