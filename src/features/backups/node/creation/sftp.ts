import { once } from "node:events";
import { posix } from "node:path";
import type { RepositoryAccess } from "../../../../model/generated/types.ts";
import { MemoryFiles, inheritedVariables } from "../../../../system/real/child-inputs.ts";
import { startProgram } from "../../../../worker/engine/start-program.ts";
import { sshOptions } from "../restic/run-restic.ts";
import { DIRECTORIES, type RepositoryFile } from "./initial-files.ts";

/** Restic's two notations, with paths that need no quoting. */
const LOCATIONS = [
  /^sftp:\/\/(?<server>[\w.@-]+)(?::(?<port>\d+))?\/(?<path>[\w/][\w./-]*)$/,
  /^sftp:(?<server>[\w.@-]+):(?<path>[\w/][\w./-]*)$/,
];

/** Fills a temporary directory and renames it, which fails if the target has any entry. */
export async function writeOverSftp(
  { url, credentials }: RepositoryAccess,
  files: readonly RepositoryFile[],
  temporaryName: string,
  signal: AbortSignal,
): Promise<void> {
  const { server, port, path } =
    LOCATIONS.map((each) => each.exec(url)).find(Boolean)?.groups ?? {};
  if (server === undefined || path === undefined) return;
  const target = posix.normalize(path);
  const temporary = posix.join(posix.dirname(target), temporaryName);
  const inputs = new MemoryFiles();
  try {
    // A leading "-" ignores the command's failure. Any other failure ends the batch.
    const batch = [
      ...ancestorsOf(target).map((each) => `-mkdir ${each}`),
      `mkdir ${temporary}`,
      `-chmod 700 ${temporary}`,
      ...DIRECTORIES.map((name) => `mkdir ${temporary}/${name}`),
    ];
    for (const file of files)
      batch.push(`put -f ${await inputs.add(file.data)} ${temporary}/${file.path}`);
    batch.push(
      `-rename ${temporary} ${target}`,
      ...files.map((file) => `-rm ${temporary}/${file.path}`),
      ...[...DIRECTORIES, ""].map((name) => `-rmdir ${temporary}/${name}`),
    );
    const args = [
      ...(await sshOptions(credentials, inputs)),
      ...(port === undefined ? [] : ["-P", port]),
      ...["-b", await inputs.add(`${batch.join("\n")}\n`), server],
    ];
    const env = inheritedVariables(/^(PATH|HOME)$/);
    await once(await startProgram("sftp", args, { env, stdio: "ignore", signal }), "close");
  } finally {
    await inputs.close();
  }
}

/** Outermost first. */
function ancestorsOf(path: string): readonly string[] {
  const parent = posix.dirname(path);
  return parent === "/" || parent === "." ? [] : [...ancestorsOf(parent), parent];
}
