import { ALERTS_PATH, type AlertStatusJson } from "../../api/json/alerts-json.ts";
import { formatDuration, parseDuration } from "../../base/notation/duration.ts";
import { err, ok, type Result } from "../../base/result.ts";
import { listNames, textBefore } from "../../base/text.ts";
import {
  defineCommand,
  entryOf,
  orRefuse,
  refuse,
  type CommandContext,
  type CommandGroup,
} from "../../cli/command.ts";
import { choiceFlag, switchFlag, textFlag, valueFlag } from "../../cli/flags/flag.ts";
import { renderValue } from "../../cli/format/inspect.ts";
import { escapeForTerminal } from "../../cli/format/terminal-text.ts";
import {
  PING_SECONDS,
  RECEIVERS,
  RECEIVER_MARK,
  SET_ALERTS,
} from "../../model/status/alert-targets.ts";

/** Some chats accept a post, and then drop it. */
const ACCEPTED = "The test was accepted: check that it has arrived.\n";

const set = defineCommand({
  name: "set",
  usage: "[OPTIONS] [URL|-]",
  summary: "Post the cluster's problems to a URL, after a test post",
  details:
    "The URLs are stored as a secret, and only if their tests are accepted. '-' reads one from a hidden " +
    "prompt or from stdin. A setting that you omit keeps its value.",
  examples: [
    ["skein swarm alerts set 'https://ntfy.example.org/TOPIC'", "Post outages to a chat"],
    [
      "skein swarm alerts set --ping 'https://monitor.example.org/KEY'",
      "Let a monitor notice a dead cluster",
    ],
  ],
  seeAlso: ["skein swarm alerts ls   show whether alerts arrive"],
  arity: { least: 0, most: 1 },
  flags: {
    receiver: choiceFlag("receiver", "Kind of receiver, if the URL does not show it", RECEIVERS),
    ping: valueFlag(
      "ping",
      "Request this URL regularly while the cluster has a leader",
      ok<string>,
      { takes: "url" },
    ),
    every: valueFlag(
      "ping-every",
      `Time between pings (default ${PING_SECONDS.usual}s)`,
      parseInterval,
      { takes: "duration" },
    ),
  },
  run: async (context, { receiver, ping, every }, [url]) => {
    if (receiver !== undefined && url === undefined) refuse("--receiver needs the URL too");
    if ((url ?? ping ?? every) === undefined) refuse("give a URL, or --ping URL");
    if (url === "-" && ping === "-") refuse('only one URL can be "-": set them one at a time');
    const given = await readUrl(context, "URL", url);
    const body = {
      URL: given && receiver ? textBefore(given, "#") + RECEIVER_MARK + receiver : given,
      PingURL: await readUrl(context, "ping URL", ping),
      PingSeconds: every,
    };
    const status = await context.client.post<AlertStatusJson>(ALERTS_PATH, body);
    if ((url ?? ping) !== undefined) context.stdout.write(ACCEPTED);
    print(context, status);
  },
});

const list = defineCommand({
  name: "ls",
  aliases: ["list"],
  usage: "[OPTIONS]",
  summary: "Show where alerts go, and whether they arrive",
  details: "Shows only the host of each URL.",
  examples: [["skein swarm alerts ls", "The receivers, and the cause of a failure"]],
  seeAlso: ["skein swarm alerts test   send a test post"],
  arity: { least: 0, most: 0 },
  flags: { format: textFlag("format", "Print with a Go template, json or yaml", { short: "f" }) },
  run: async (context, { format }) => {
    const status = await context.client.get<AlertStatusJson>(ALERTS_PATH);
    if (format === undefined || format === "table") print(context, status);
    else context.stdout.write(orRefuse(renderValue(status, format, context.stdout)));
  },
});

const test = defineCommand({
  name: "test",
  usage: "",
  summary: "Send a test post and a ping",
  details: "Fails with the cause unless both are accepted.",
  examples: [["skein swarm alerts test", "Check a receiver that you have repaired"]],
  seeAlso: ["skein swarm alerts set URL   change the receiver"],
  arity: { least: 0, most: 0 },
  flags: {},
  run: async ({ client, stdout }) => {
    await client.post(`${ALERTS_PATH}/test`, undefined);
    stdout.write(ACCEPTED);
  },
});

const off = defineCommand({
  name: "off",
  usage: "[OPTIONS]",
  summary: "Stop the posts and the ping, and delete their URLs",
  details: "A manager with board-webhook in its skeind.yaml keeps posting there.",
  examples: [["skein swarm alerts off --ping", "Stop only the ping"]],
  seeAlso: ["skein swarm alerts set URL   start again"],
  arity: { least: 0, most: 0 },
  flags: { ping: switchFlag("ping", "Stop only the ping") },
  run: async (context, { ping }) => {
    await context.client.delete(ALERTS_PATH, { ping });
    print(context, await context.client.get<AlertStatusJson>(ALERTS_PATH));
  },
});

export const alerts: CommandGroup = {
  name: "alerts",
  summary: "Have problems posted to a chat, and a dead cluster noticed",
  commands: [set, list, test, off].map(entryOf),
};

/** An empty value, as from an unset variable, must not count as omitted. */
async function readUrl(
  context: CommandContext,
  field: string,
  given: string | undefined,
): Promise<string | undefined> {
  const url = (given === "-" ? await context.readSecret(`${field}: `) : given)?.trim();
  return url === "" ? refuse(`the ${field} is empty: "skein swarm alerts off" deletes one`) : url;
}

/** Returns seconds. */
function parseInterval(text: string): Result<number, string> {
  const { least, most } = PING_SECONDS;
  const parsed = parseDuration(text, most * 1e9);
  if (parsed.ok && parsed.value >= least * 1e9) return ok(Math.round(parsed.value / 1e9));
  return err(`use a duration from ${least}s to ${most / 3600}h, such as "5m"`);
}

function print({ stdout }: CommandContext, status: AlertStatusJson): void {
  const {
    Host,
    Error: error,
    PingHost,
    PingSeconds,
    PingError,
    LocalWebhooks,
  } = escapeForTerminal(stdout, status);
  const lines = [
    Host
      ? `Problems are posted to ${Host}.`
      : `The cluster has no URL for problems: run "${SET_ALERTS}".`,
    error && `The latest post failed: ${error}.`,
    LocalWebhooks.length > 0 && `A board-webhook is set on ${listNames(LocalWebhooks)}.`,
    PingHost
      ? `${PingHost} is pinged every ${formatDuration(PingSeconds * 1e9)}.`
      : 'A dead cluster cannot post. To have that noticed, run "skein swarm alerts set --ping URL".',
    PingError && `The ping does not arrive: ${PingError}.`,
  ];
  stdout.write(`${lines.filter(Boolean).join("\n")}\n`);
}
