import { asciiName } from "../../../base/notation/international-name.ts";
import { defineCommand, entryOf, type CommandGroup } from "../../../cli/command.ts";
import { switchFlag } from "../../../cli/flags/flag.ts";
import { printListing, type ListingStyle, type Row } from "../../../cli/format/listing.ts";
import { wrapForTerminal } from "../../../cli/format/terminal-text.ts";
import { LISTING_FLAGS } from "../../../cli/format/listing-flags.ts";
import { readData } from "../../../cli/objects/stored-data.ts";
import type { CertificateJson } from "../json/proxy-json.ts";

export const CERTIFICATES_PATH = "/skein/certificates";

const STYLE: ListingStyle = {
  table: "{{.ID}}\t{{.Names}}\t{{.Issuer}}\t{{.State}}",
  headings: {
    ID: "ID",
    Names: "NAMES",
    Issuer: "ISSUER",
    State: "STATE",
    ExpiresAt: "EXPIRES AT",
    RenewsAt: "RENEWS AT",
    Problem: "PROBLEM",
  },
};

const list = defineCommand({
  name: "ls",
  aliases: ["list"],
  usage: "[OPTIONS]",
  summary: "List the certificates, and the names that wait for one",
  details: "Problems and their fixes follow below the table, on stderr.",
  examples: [
    ["skein proxy cert ls", "All certificates"],
    ["skein proxy cert ls --format '{{.Names}} {{.RenewsAt}}'", "The times of renewal"],
  ],
  seeAlso: ["skein proxy ls   list the routes"],
  arity: { least: 0, most: 0 },
  flags: { ...LISTING_FLAGS, quiet: switchFlag("quiet", "Print only IDs", { short: "q" }) },
  run: async ({ client, stdout, stderr }, { quiet = false, format }) => {
    const all = await client.get<readonly CertificateJson[]>(CERTIFICATES_PATH);
    const rows = all.filter(({ ID }) => !quiet || ID !== "").map(rowOf);
    printListing(stdout, rows, STYLE, quiet ? "{{.ID}}" : format);
    if (quiet || format !== undefined) return;
    for (const { Problem } of all) {
      if (Problem !== "") stderr.write(`${wrapForTerminal(stderr, Problem)}\n`);
    }
  },
});

const add = defineCommand({
  name: "add",
  usage: "CHAIN-FILE [KEY-FILE]",
  summary: "Supply your own certificate, such as a wildcard",
  details:
    "Both files are PEM, and - is stdin. The chain begins with the server's certificate. The " +
    "proxy uses it for every route that it covers, and Skein orders none for those. It replaces " +
    "the supplied certificates that have no other names.",
  examples: [
    ["skein proxy cert add fullchain.pem privkey.pem", "Add or replace a certificate"],
    ["skein proxy cert add combined.pem", "Read the chain and the key from one file"],
  ],
  seeAlso: ["skein proxy cert rm ID   return to automatic certificates"],
  arity: { least: 1, most: 2 },
  flags: {},
  run: async (context, _, [chainFile = "", keyFile = chainFile]) => {
    const read = async (file: string): Promise<string> =>
      new TextDecoder().decode(await readData(context, file));
    const Chain = await read(chainFile);
    const Key = keyFile === chainFile ? Chain : await read(keyFile);
    const { ID, Names, State } = await context.client.post<CertificateJson>(CERTIFICATES_PATH, {
      Chain,
      Key,
    });
    context.stdout.write(`${ID}\n`);
    if (State === "unused")
      context.stderr.write(`No route uses it yet. It covers ${Names.join(", ")}.\n`);
  },
});

const remove = defineCommand({
  name: "rm",
  aliases: ["remove"],
  usage: "ID|NAME",
  summary: "Remove a supplied or unused certificate and its key",
  details: "Routes that used it have no HTTPS until Skein has obtained their certificates.",
  examples: [["skein proxy cert rm '*.example.org'", "Remove a wildcard"]],
  seeAlso: ["skein proxy cert ls   list the IDs and names"],
  arity: { least: 1, most: 1 },
  flags: {},
  run: async ({ client, stdout }, _, [reference = ""]) => {
    await client.delete(`${CERTIFICATES_PATH}/${encodeURIComponent(asciiName(reference))}`);
    stdout.write(`${reference}\n`);
  },
});

const renew = defineCommand({
  name: "renew",
  usage: "ID|NAME",
  summary: "Renew a certificate now, or retry a failed order",
  details: "Skein renews automatically. This command ends every wait except for a rate limit.",
  examples: [
    ["skein proxy cert renew shop.example.org", "Try again after a fix of DNS or a firewall"],
  ],
  seeAlso: ["skein proxy cert ls --watch   follow the order"],
  arity: { least: 1, most: 1 },
  flags: {},
  run: async ({ client, stdout }, _, [reference = ""]) => {
    await client.post(`${CERTIFICATES_PATH}/${encodeURIComponent(asciiName(reference))}/renew`, {});
    stdout.write(
      `Requested a certificate for ${reference}. Follow it with 'skein proxy cert ls --watch'.\n`,
    );
  },
});

const root = defineCommand({
  name: "root",
  usage: "",
  summary: "Print the root certificate of the cluster's CA for private names",
  details: "Clients must trust it to verify names such as shop.internal. It is not the nodes' CA.",
  examples: [["skein proxy cert root", "Print it in PEM, for a browser or for curl --cacert"]],
  seeAlso: ["skein proxy enable --private-domain DOMAIN   use this CA for another domain"],
  arity: { least: 0, most: 0 },
  flags: {},
  run: async ({ client, stdout }) => {
    stdout.write(
      (await client.post<{ Certificate: string }>(`${CERTIFICATES_PATH}/root`, {})).Certificate,
    );
  },
});

export const cert: CommandGroup = {
  name: "cert",
  summary: "Manage the certificates of the HTTPS proxy",
  commands: [list, add, remove, renew, root].map(entryOf),
};

function rowOf(certificate: CertificateJson): Row {
  const { Names, Issuer } = certificate;
  return { ...certificate, Names: Names.join(","), Issuer: Issuer.split("/")[2] ?? Issuer };
}
