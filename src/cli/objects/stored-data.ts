import type { EngineClient } from "../client/client.ts";
import { defineCommand, refuse, type CommandContext, type CommandDefinition } from "../command.ts";
import type { Labels } from "../engine-api/common.ts";
import { forEachItem } from "../exit.ts";
import { filterFlag, filterQuery } from "../flags/filter-flag.ts";
import { printListing, type ListingStyle, type Row } from "../format/listing.ts";
import { LISTING_FLAGS } from "../format/listing-flags.ts";
import { INSPECT_FLAGS, inspection } from "./inspection.ts";

/** Parameters of the commands that secrets and configs share. */
export interface DataKind<T> {
  readonly name: "secret" | "config";
  readonly filters: readonly string[];
  readonly style: ListingStyle;
  readonly sort: (objects: readonly T[]) => readonly T[];
  readonly row: (object: T, nowMs: number) => Row;
  readonly pretty: (object: T) => string;
  /** Help text of the `rm` command. */
  readonly removalDetails: string;
}

interface HasId {
  readonly ID: string;
}

export function listCommand<T extends HasId>(kind: DataKind<T>): CommandDefinition {
  const { name } = kind;
  return defineCommand({
    name: "ls",
    aliases: ["list"],
    usage: "[OPTIONS]",
    summary: `List ${name}s`,
    examples: [
      [`skein ${name} ls`, `All ${name}s`],
      [`skein ${name} ls --filter label=tier=front`, "Filter by label"],
      [`skein ${name} ls --format '{{.Name}}'`, "One column, for a script"],
    ],
    seeAlso: [`skein ${name} inspect   show one of them`],
    arity: { least: 0, most: 0 },
    flags: { filter: filterFlag(kind.filters), ...LISTING_FLAGS },
    run: async ({ client, stdout, clock }, { filter, quiet = false, format }) => {
      const found = await client.get<T[]>(`/${name}s`, { filters: filterQuery(filter) });
      const rows = kind.sort(found).map((each) => kind.row(each, clock.wallMs()));
      printListing(stdout, rows, kind.style, quiet ? "{{.ID}}" : format);
    },
  });
}

export function inspectCommand<T extends HasId>(kind: DataKind<T>): CommandDefinition {
  const { name } = kind;
  const operand = name.toUpperCase();
  return defineCommand({
    name: "inspect",
    usage: `[OPTIONS] ${operand} [${operand}...]`,
    summary: `Display detailed information on one or more ${name}s`,
    examples: [
      [`skein ${name} inspect --pretty site`, "Human-readable output"],
      [`skein ${name} inspect --format '{{.ID}}' site`, "One value, for a script"],
    ],
    seeAlso: [`skein ${name} ls   list all ${name}s`],
    arity: { least: 1, most: Infinity },
    flags: INSPECT_FLAGS,
    run: inspection(
      (client, each) => client.get<T>(dataPath(kind, each)),
      (found) => found.map(kind.pretty).join("\n"),
    ),
  });
}

export function removeCommand<T>(kind: DataKind<T>): CommandDefinition {
  const { name } = kind;
  const operand = name.toUpperCase();
  return defineCommand({
    name: "rm",
    aliases: ["remove"],
    usage: `${operand} [${operand}...]`,
    summary: `Remove one or more ${name}s`,
    details: kind.removalDetails,
    examples: [[`skein ${name} rm old`, `Remove a ${name} that no service uses`]],
    seeAlso: [`skein service update   --${name}-rm and --${name}-add change what a service uses`],
    arity: { least: 1, most: Infinity },
    flags: {},
    run: async ({ client, stdout }, _flags, names) => {
      await forEachItem(names, async (each) => {
        await client.delete(dataPath(kind, each));
        stdout.write(`${each}\n`);
      });
    },
  });
}

/** A secret or config to create. */
export interface NewData {
  readonly name: string;
  /** Undefined if a driver provides the data. */
  readonly data?: Uint8Array | undefined;
  readonly labels: readonly (readonly [key: string, value: string])[];
  readonly templateDriver: string | undefined;
  readonly driver?: string | undefined;
}

/** Creates a secret or config and returns its ID. */
export async function createData(
  client: EngineClient,
  kind: "secret" | "config",
  { name, data, labels, templateDriver, driver }: NewData,
): Promise<string> {
  const created = await client.post<HasId>(`/${kind}s/create`, {
    Name: name,
    Labels: Object.fromEntries(labels) satisfies Labels,
    ...(data !== undefined && { Data: Buffer.from(data).toString("base64") }),
    ...(driver !== undefined && { Driver: { Name: driver } }),
    ...(templateDriver !== undefined && { Templating: { Name: templateDriver } }),
  });
  return created.ID;
}

/** Reads `file`, or stdin if `file` is "-". */
export async function readData(
  context: CommandContext,
  file: string,
  unreadable = `error reading from ${file}: check that it exists and is readable`,
): Promise<Uint8Array> {
  if (file === "-") {
    const data = await context.readInput();
    if (data.length === 0) refuse("error reading from STDIN: data is empty");
    return data;
  }
  try {
    return await context.readFile(file);
  } catch {
    return refuse(unreadable);
  }
}

function dataPath<T>({ name }: DataKind<T>, object: string): string {
  return `/${name}s/${encodeURIComponent(object)}`;
}
