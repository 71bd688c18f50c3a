import { spawn } from "node:child_process";
import { once } from "node:events";
import { text } from "node:stream/consumers";
import { messageOf } from "../../../base/errors.ts";
import { volumePath } from "../../client/volumes.ts";
import { refuse, type CommandContext } from "../../command.ts";
import type { HostPath } from "../../compose/paths/host-path.ts";

/** Two blocks of zeros end a tar archive. */
const EMPTY_ARCHIVE = new Uint8Array(1024);

/** Creates a volume with the contents of a directory. A failure leaves no volume. */
export async function fillVolume(
  context: CommandContext,
  path: HostPath,
  { name, nodeId }: { readonly name: string; readonly nodeId: string },
): Promise<void> {
  const upload = archiveOf(context, path);
  await context.client.post(`${volumePath(name)}/import`, undefined, {
    query: { node: nodeId },
    upload,
  });
}

async function* archiveOf(
  { env, interrupt: signal }: CommandContext,
  { source, kind }: HostPath,
): AsyncGenerator<Uint8Array> {
  if (kind === "missing") {
    yield EMPTY_ARCHIVE;
    return;
  }
  // Without the variable, the tar of macOS adds a `._` file beside each file.
  const options = { env: { ...env, COPYFILE_DISABLE: "1" }, signal };
  const tar = spawn("tar", ["--numeric-owner", "-C", source, "-cf", "-", "."], options);
  const problem = Promise.all([once(tar, "close"), text(tar.stderr)]).then(
    ([[status], message]) => (status === 0 ? undefined : message.trim()),
    messageOf,
  );
  try {
    yield* tar.stdout as AsyncIterable<Buffer>;
    const message = await problem;
    if (message !== undefined) refuse(`cannot copy ${source} with tar: ${message}`);
  } finally {
    tar.kill();
  }
}
