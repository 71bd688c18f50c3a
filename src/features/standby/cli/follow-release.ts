import { listOf } from "../../../api/json/codec/values.ts";
import { OperationalError } from "../../../base/errors.ts";
import { listNames } from "../../../base/text.ts";
import type { CommandContext } from "../../../cli/command.ts";
import { escapeForTerminal } from "../../../cli/format/terminal-text.ts";
import { TransferBar } from "../../../cli/progress/transfer-bar.ts";
import type { LocalCopy, Release } from "../../../model/task/local-copy.ts";
import { instantText } from "../../../model/time.ts";
import { runConcurrently } from "../../../system/async/run-concurrently.ts";
import { localCopy, release } from "../json/local-copy-json.ts";

export const COPIES_PATH = "/skein/copies";
const POLL_MS = 1_000;

export async function listCopies({ client }: CommandContext): Promise<readonly LocalCopy[]> {
  return listOf(localCopy).read(await client.get(COPIES_PATH), "");
}

/** Shows how `request` turns the host's volumes into plain ones. Returns the problems that remain. */
export async function followRelease(
  context: CommandContext,
  request: () => Promise<void>,
): Promise<readonly string[]> {
  await runConcurrently(context.interrupt, [request, (signal) => showProgress(context, signal)], {
    untilFirst: true,
  });
  const { released, notes, problems } = await latestRelease(context);
  for (const name of released)
    context.stderr.write(`Volume ${name} is a plain Docker volume again.\n`);
  for (const note of escapeForTerminal(context.stderr, notes)) context.stderr.write(`${note}\n`);
  return problems;
}

/** Names the copies that no volume of the engine shows. */
export async function reportKeptCopies(context: CommandContext): Promise<void> {
  const { stderr } = context;
  for (const copy of escapeForTerminal(
    stderr,
    (await listCopies(context).catch(ignoreRefusal)) ?? [],
  )) {
    if (copy.bound.length > 0) continue;
    const what = copy.volumes.length > 0 ? `a copy of ${listNames(copy.volumes)}` : copy.path;
    const time = copy.copiedMs > 0 ? ` from ${instantText(copy.copiedMs)}` : "";
    stderr.write(`This host keeps ${what}${time}. "skein volume copies" exports or deletes it.\n`);
  }
}

async function showProgress(context: CommandContext, signal: AbortSignal): Promise<void> {
  const { stderr, clock } = context;
  let shown = { volume: "", bar: new TransferBar(stderr, clock) };
  for (;;) {
    await clock.sleep(POLL_MS, signal);
    if (signal.aborted) break;
    const { volume, doneBytes, totalBytes } = await latestRelease(context);
    if (volume === "") continue;
    if (volume !== shown.volume) {
      shown.bar.erase();
      shown = { volume, bar: new TransferBar(stderr, clock) };
      stderr.write(`Copying the files of volume ${volume}\n`);
    }
    shown.bar.show(doneBytes, totalBytes);
  }
  shown.bar.erase();
}

async function latestRelease({ client }: CommandContext): Promise<Release> {
  return release.read((await client.get(`${COPIES_PATH}/release`).catch(ignoreRefusal)) ?? {}, "");
}

/** Docker and earlier releases lack these routes, and a token ends with its cluster. */
function ignoreRefusal(error: unknown): undefined {
  if (!(error instanceof OperationalError) || error.code === "cancelled") throw error;
  return undefined;
}
