import { randomBytes } from "node:crypto";
import { open, rename, rm, stat, writeFile } from "node:fs/promises";
import { resolve } from "node:path";
import { OperationalError, errnoOf, messageOf, reasonOf } from "../../../base/errors.ts";
import { homeOf, importVolume, volumePath } from "./volume-client.ts";
import { defineCommand, refuse, type CommandContext } from "../../../cli/command.ts";
import { listFlag, switchFlag, textFlag } from "../../../cli/flags/flag.ts";
import { escapeForTerminal } from "../../../cli/format/terminal-text.ts";
import { parseLabel } from "../../../cli/notation/key-value.ts";
import { TransferBar } from "../../../cli/progress/transfer-bar.ts";

export const exportCommand = defineCommand({
  name: "export",
  usage: "[OPTIONS] VOLUME",
  summary: "Write a volume as a tar archive",
  details:
    "The archive keeps owners, modes, links, extended attributes and sparse files. It is not " +
    "encrypted. A database's files are consistent only while it is stopped.",
  examples: [
    [
      "skein volume export --stop -o db.tar db",
      "Stop a database, save its files and start it again",
    ],
    ["skein volume export --live -o uploads.tar uploads", "Save files without a pause"],
  ],
  seeAlso: ["skein volume import   create a volume from the archive"],
  arity: { least: 1, most: 1 },
  shortNames: { of: "volume", in: "first" },
  flags: {
    output: textFlag("output", "Write to this file instead of standard output", { short: "o" }),
    node: textFlag("node", "Read the copy on this node instead of the home"),
    stop: switchFlag("stop", "Stop the volume's services until the export ends"),
    live: switchFlag("live", "Read the files while services may write them"),
  },
  run: async (context, { output, node, stop, live }, [name = ""]) => {
    try {
      await writeArchive(
        context,
        output,
        context.client.download(`${volumePath(name)}/export`, { query: { node, stop, live } }),
      );
    } catch (error) {
      if (reasonOf(error) !== "unreachable") throw error;
      refuse(
        `The export of ${name} is incomplete. ${messageOf(error)} If not, the leader changed, the export's reader stalled for a minute, or the log of the volume's node has the cause.`,
      );
    }
  },
});

export const importCommand = defineCommand({
  name: "import",
  usage: "[OPTIONS] VOLUME",
  summary: "Create a volume from a tar archive",
  details:
    "The volume appears only when it is complete, and its node becomes its home. Tasks that wait " +
    "for a lost volume of this name then start.",
  examples: [
    ["skein volume import -i db.tar --node host3 db", "Restore a database on host3"],
    ["skein volume import -i uploads.tar uploads", "Restore files on any node"],
  ],
  seeAlso: ["skein volume export   write such an archive"],
  arity: { least: 1, most: 1 },
  shortNames: { of: "volume", in: "first" },
  flags: {
    input: textFlag("input", "Read this file instead of standard input", { short: "i" }),
    node: textFlag("node", "Create the volume on this node"),
    label: listFlag("label", "Set a label of the volume (key=value)", parseLabel),
    replace: switchFlag(
      "replace",
      "Supersede the volume's copies. With --node, overwrite a superseded one there",
    ),
  },
  run: async (context, { input, label = [], ...options }, [name = ""]) => {
    const { client, stdout, stderr, clock } = context;
    const { chunks, size } = await openArchive(context, input);
    const bar = new TransferBar(stderr, clock);
    const labels = Object.fromEntries(label);
    const volume = await importVolume(client, name, bar.follow(chunks, size), {
      ...options,
      labels,
    }).finally(() => bar.erase());
    stdout.write(
      escapeForTerminal(stdout, `Imported ${name} on ${homeOf(volume)?.hostname ?? ""}.\n`),
    );
  },
});

/** Writes to the file of `--output`, or to standard output. */
export async function writeArchive(
  { stdout, stderr, clock, folder }: CommandContext,
  output: string | undefined,
  chunks: AsyncIterable<Uint8Array>,
): Promise<void> {
  const archive = new TransferBar(stderr, clock).follow(chunks);
  if (output !== undefined && output !== "-") return saveArchive(resolve(folder, output), archive);
  if (stdout.isTerminal) refuse("give a file with --output, or redirect the output");
  for await (const chunk of archive) await stdout.writeBytes(chunk);
}

/** An incomplete archive never gets the file's name, so it cannot replace an earlier backup. */
async function saveArchive(path: string, archive: AsyncIterable<Uint8Array>): Promise<void> {
  const existing = await stat(path).catch(() => undefined);
  if (existing && !existing.isFile())
    refuse(`--output: ${path} is not a regular file: redirect the output instead`);
  const temporary = `${path}.${randomBytes(4).toString("hex")}.part`;
  try {
    await writeFile(temporary, archive, { mode: 0o600, flag: "wx", flush: true });
    await rename(temporary, path);
  } catch (error) {
    await rm(temporary, { force: true }).catch(() => undefined); // Report the original error.
    if (error instanceof OperationalError || errnoOf(error) === "") throw error;
    refuse(`--output: cannot write ${path}: ${messageOf(error)}`);
  }
}

async function openArchive(
  context: CommandContext,
  input: string | undefined,
): Promise<{ readonly chunks: AsyncIterable<Uint8Array>; readonly size?: number | undefined }> {
  if (input === undefined || input === "-")
    return {
      chunks: context.streamInput?.() ?? refuse("give a file with --input, or redirect the input"),
    };
  const file = await open(resolve(context.folder, input)).catch((error: unknown) =>
    refuse(`--input: cannot read ${input}: ${messageOf(error)}`),
  );
  const stats = await file.stat();
  if (stats.isDirectory()) {
    await file.close();
    refuse(`--input: ${input} is a directory: pipe it through "tar -C DIRECTORY -c ."`);
  }
  return { chunks: file.createReadStream(), size: stats.isFile() ? stats.size : undefined };
}
