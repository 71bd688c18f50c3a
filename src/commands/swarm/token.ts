import { parseDuration } from "../../base/notation/duration.ts";
import { err, ok, type Result } from "../../base/result.ts";
import { TOKEN_NAME, parseToken } from "../../model/access/api-token.ts";
import { defineCommand, entryOf, refuse, type CommandGroup } from "../../cli/command.ts";
import { choiceFlag, listFlag, switchFlag, valueFlag } from "../../cli/flags/flag.ts";
import { ago, humanDuration } from "../../cli/format/ago.ts";
import { LISTING_FLAGS } from "../../cli/format/listing-flags.ts";
import { printListing, type ListingStyle, type Row } from "../../cli/format/listing.ts";
import type { CreatedTokenJson, TokenJson } from "../../api/json/token-json.ts";
import { addressNote } from "./token-address.ts";
import { isPattern } from "../../model/access/rules/patterns.ts";

const PATH = "/skein/tokens";
const DAY_SECONDS = 86_400;
const DEFAULT_DAYS = 90;

const STYLE: ListingStyle = {
  table:
    "{{.Name}}\t{{.Role}}\t{{.Stacks}}\t{{.Expires}}\t{{.Created}}\t{{.CreatedBy}}\t{{.Domain}}",
  headings: {
    Name: "NAME",
    Role: "ROLE",
    Stacks: "STACKS",
    Domain: "DOMAIN",
    Expires: "EXPIRES",
    ExpiresAt: "EXPIRES AT",
    Created: "CREATED",
    CreatedAt: "CREATED AT",
    CreatedBy: "CREATED BY",
  },
};

const create = defineCommand({
  name: "create",
  usage: "[OPTIONS] [NAME]",
  summary: "Create a token, and print it once",
  details:
    "A client sets SKEIN_TOKEN to it, and SKEIN_HOST to the managers' addresses with the port of " +
    "'skein swarm update --token-port'. The name is the author of its changes.",
  examples: [
    ["skein token create --stack shop --for 90d ci", "Let a pipeline deploy the stack shop"],
    [
      "skein token create --stack 'shop-pr-*' --domain pr.example.org previews",
      "Let it make previews",
    ],
    ["skein token create --role viewer grafana", "Let a dashboard read"],
  ],
  seeAlso: ["skein token ca   print the CA that other clients need"],
  arity: { least: 0, most: 1 },
  flags: {
    role: choiceFlag("role", "Role; deployer with --stack", ["viewer", "deployer", "admin"]),
    stack: listFlag(
      "stack",
      "Stack that a deployer may change, or a pattern that ends in -*",
      ok<string>,
      {
        takes: "name",
      },
    ),
    domain: valueFlag("domain", "Domain below which previews may route names", ok<string>, {
      takes: "name",
    }),
    for: valueFlag(
      "for",
      `Lifetime, such as 12h or 30d (default ${DEFAULT_DAYS}d)`,
      parseLifetime,
      {
        takes: "duration",
      },
    ),
  },
  run: async ({ client, stdout, stderr }, flags, [name = ""]) => {
    const { role, stack = [], domain, for: seconds = DEFAULT_DAYS * DAY_SECONDS } = flags;
    if (role === undefined && stack.length === 0) refuse("give --stack NAME, or --role");
    // An older daemon would ignore the domain, but refuses a pattern.
    if (domain !== undefined && !stack.some(isPattern))
      refuse("--domain is for previews: give a pattern, as in --stack 'shop-pr-*'");
    const body = {
      Name: name,
      Role: role,
      Stacks: stack,
      Domain: domain,
      LifetimeSeconds: seconds,
    };
    const created = await client.post<CreatedTokenJson>(PATH, body);
    stdout.write(`${created.Token}\n`);
    stderr.write(`Token ${created.Name} expires at ${created.ExpiresAt}. It is not shown again.\n`);
    if (!client.hasToken) stderr.write(await addressNote(client));
  },
});

const list = defineCommand({
  name: "ls",
  aliases: ["list"],
  usage: "[OPTIONS]",
  summary: "List the tokens",
  details: "An expired token is listed until the next one is created.",
  examples: [["skein token ls", "All tokens, with their roles and expiry"]],
  seeAlso: ["skein token revoke NAME   end a token early"],
  arity: { least: 0, most: 0 },
  flags: { ...LISTING_FLAGS, quiet: switchFlag("quiet", "Print only names", { short: "q" }) },
  run: async ({ client, clock, stdout }, { quiet = false, format }) => {
    const rows = (await client.get<TokenJson[]>(PATH)).map((each) => rowOf(each, clock.wallMs()));
    printListing(stdout, rows, STYLE, quiet ? "{{.Name}}" : format);
  },
});

const revoke = defineCommand({
  name: "revoke",
  aliases: ["rm"],
  usage: "NAME|TOKEN",
  summary: "Revoke a token, and end its open requests",
  details: "It stops working within a second. Services that it deployed keep running.",
  examples: [["skein token revoke grafana", "Revoke a token by its name"]],
  seeAlso: ["skein token ls   list the names"],
  arity: { least: 1, most: 1 },
  flags: {},
  run: async ({ client, stdout }, _, [reference = ""]) => {
    // The path is logged, so it must not contain a secret.
    const name = parseToken(reference.trim())?.name ?? reference;
    if (!TOKEN_NAME.test(name)) refuse("invalid token name: 'skein token ls' lists the names");
    await client.delete(`${PATH}/${name}`);
    stdout.write(`${name}\n`);
  },
});

const ca = defineCommand({
  name: "ca",
  usage: "[OPTIONS]",
  summary: "Print the CA certificate that verifies the addresses for tokens",
  details:
    "docker and other clients need it as ca.pem. skein does not: a token contains its digest.",
  examples: [["skein token ca", "Print it in PEM"]],
  seeAlso: ["skein token create   create a token"],
  arity: { least: 0, most: 0 },
  flags: { rotate: switchFlag("rotate", "Replace the CA first, which revokes all tokens") },
  run: async ({ client, stdout }, { rotate }) => {
    const root = await client.post<{ Certificate: string }>(
      `${PATH}/ca`,
      {},
      { query: { rotate } },
    );
    stdout.write(root.Certificate);
  },
});

export const token: CommandGroup = {
  name: "token",
  summary: "Give pipelines and dashboards limited access to the API",
  commands: [create, list, revoke, ca].map(entryOf),
};

/** Returns seconds. Go's durations have no days. */
function parseLifetime(text: string): Result<number, string> {
  const parsed = parseDuration(text.replace(/^(\d+)d/, (_, days) => `${Number(days) * 24}h`));
  if (parsed.ok && parsed.value >= 1e9) return ok(Math.round(parsed.value / 1e9));
  return err('use a duration of at least a second, such as "90d", "12h" or "30m"');
}

function rowOf(each: TokenJson, nowMs: number): Row {
  const leftMs = Date.parse(each.ExpiresAt) - nowMs;
  return {
    Domain: "", // An older daemon sends none.
    ...(each as Omit<TokenJson, "Domain">),
    Stacks: each.Stacks.join(","),
    Expires: leftMs > 0 ? `in ${humanDuration(leftMs).toLowerCase()}` : "expired",
    Created: ago(each.CreatedAt, nowMs),
  };
}
