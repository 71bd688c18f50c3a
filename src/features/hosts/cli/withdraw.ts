import { ENTRY_PATH, type EntryStatusJson } from "../../../api/json/entry-json.ts";
import { reasonOf } from "../../../base/errors.ts";
import { updateNode } from "../../../cli/client/nodes.ts";
import type { CommandContext } from "../../../cli/command.ts";
import type { Node } from "../../../cli/engine-api/node.ts";
import { switchFlag } from "../../../cli/flags/flag.ts";
import { escapeForTerminal } from "../../../cli/format/terminal-text.ts";
import { isUp } from "../../../model/node/condition.ts";
import { nameOf, withWithdrawal } from "../core/nodes.ts";
import { waitFor } from "./host-loop.ts";

const NS_PER_MS = 1e6;
/** Without `--timeout`, the jobs get this long to succeed. Their `entry_wait` is added. */
const JOB_LIMIT_MS = 15 * 60_000;

export const SKIP_ENTRY_FLAG = switchFlag(
  "skip-entry",
  "Do not wait until the entry jobs have sent a node's visitors elsewhere",
);

/** Returns undefined unless a job applies the entry list. */
export async function readEntry({ client }: CommandContext): Promise<EntryStatusJson | undefined> {
  const status = await client.get<EntryStatusJson>(ENTRY_PATH).catch((error: unknown) => {
    // Such managers have no entry jobs either.
    if (reasonOf(error) !== "unknownRoute") throw error;
  });
  return status && status.Jobs.length > 0 ? status : undefined;
}

/**
 * Takes the node off the entry list, waits until its visitors have left, and calls `stop`, which
 * must hold or drain the node. Safe to repeat.
 */
export async function afterWithdrawal(
  context: CommandContext,
  node: Node,
  { skipEntry = false, timeout }: { readonly skipEntry?: boolean; readonly timeout?: number },
  stop: () => Promise<void>,
): Promise<void> {
  const { client, stderr, interrupt } = context;
  // Waiting helps no visitor of a node that is down.
  const status = skipEntry || !isUp(node) ? undefined : await readEntry(context);
  if (!status) return stop();
  const waitMs = Math.max(...status.Jobs.map(({ WaitSeconds }) => WaitSeconds * 1000));
  const limitMs = timeout === undefined ? JOB_LIMIT_MS + waitMs : timeout / NS_PER_MS;
  const name = escapeForTerminal(stderr, nameOf(node));
  const mark = (isWithdrawn: boolean): Promise<void> =>
    updateNode(client, node.ID, ({ Spec }) => withWithdrawal(Spec, isWithdrawn));
  await mark(true);
  try {
    await untilUnused(context, node.ID, name, limitMs);
    await stop();
  } finally {
    // An interrupted client sends nothing more.
    await mark(false).catch(() => {
      const cause = interrupt.aborted ? "" : "Cannot end the withdrawal. ";
      stderr.write(
        `${cause}${name} stays off the entry list until you repeat this command, or run 'skein node update --availability ${node.Spec.Availability ?? "active"} ${node.ID}'.\n`,
      );
    });
  }
}

async function untilUnused(
  context: CommandContext,
  nodeId: string,
  name: string,
  limitMs: number,
): Promise<void> {
  const { stdout, stderr } = context;
  const advice = "See 'skein entry'. To continue without waiting, add --skip-entry.";
  await waitFor(
    context,
    { what: `the visitors of ${name} to leave`, limitMs, advice },
    async () => {
      const own = (await readEntry(context))?.Nodes.find(({ ID }) => ID === nodeId);
      if (own && own.Wait !== "") return escapeForTerminal(stdout, own.Wait);
      if (own?.Listed === true)
        stderr.write(`WARNING: ${name} stays on the entry list, because no other node qualifies\n`);
      return undefined;
    },
  );
}
