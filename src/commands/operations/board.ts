import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { platform, tmpdir } from "node:os";
import { join } from "node:path";
import { buffer } from "node:stream/consumers";
import type { BoardLink } from "../../model/board/details.ts";
import { openBoardTunnel } from "../../cli/client/board-tunnel.ts";
import { defineCommand, refuse, type CommandContext } from "../../cli/command.ts";
import { countFlag, switchFlag } from "../../cli/flags/flag.ts";
import { readOverview } from "./top.ts";

export const board = defineCommand({
  name: "board",
  usage: "[OPTIONS]",
  summary: "Open a live view of the cluster in the browser",
  details:
    "Serves the manager's board on a local port, through the connection to the daemon, until Ctrl-C. A link for another device requires skeind --board-listen.",
  examples: [
    ["skein board", "Open the board"],
    ["skein board --link", "Print a link for a phone"],
  ],
  seeAlso: ["skein top   the same problems and nodes in the terminal"],
  arity: { least: 0, most: 0 },
  flags: {
    link: switchFlag("link", "Print a link for another device, valid for 12 hours"),
    port: countFlag("port", "Local port (default: any free port)"),
    noOpen: switchFlag("no-open", "Print the address without starting a browser"),
  },
  run: async (context, { link = false, port = 0, noOpen = false }) => {
    const { client, stdout, stderr, interrupt } = context;
    if (port > 65_535) refuse(`invalid --port ${port}: use a port up to 65535`);
    const { summary } = await readOverview(client);
    if (link) {
      stdout.write(`${(await client.post<BoardLink>("/board/api/link", {})).url}\n`);
      const rights = summary.isWritable
        ? "change the cluster and open shells"
        : "see the cluster and its logs";
      stderr.write(`For 12 hours, anyone with this link can ${rights}.\n`);
      return;
    }
    await buffer(client.stream("/board")); // Fails here rather than in the browser.
    using tunnel = await openBoardTunnel(client, port);
    stdout.write(`${tunnel.url}\n`);
    stderr.write("The board is available at this address until Ctrl-C.\n");
    if (!noOpen && stdout.isTerminal) void openBrowser(context, tunnel.url);
    if (!interrupt.aborted) await once(interrupt, "abort");
  },
});

/** Opens a private file that redirects, because other users can read a program's arguments. */
async function openBrowser(context: CommandContext, url: string): Promise<void> {
  const { env, interrupt } = context;
  const isMac = platform() === "darwin";
  if (!isMac && (env["DISPLAY"] ?? env["WAYLAND_DISPLAY"]) === undefined) return;
  try {
    const folder = mkdtempSync(join(tmpdir(), "skein-board-"));
    interrupt.addEventListener("abort", () => rmSync(folder, { recursive: true, force: true }));
    const file = join(folder, "board.html");
    writeFileSync(file, `<meta http-equiv="refresh" content="0;url=${url}">`);
    await context.runProgram(isMac ? "open" : "xdg-open", [file], "");
  } catch {
    // The printed address still works.
  }
}
