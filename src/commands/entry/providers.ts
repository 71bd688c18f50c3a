import { fnv1a } from "../../base/bytes/fnv.ts";
import { asciiName } from "../../base/notation/international-name.ts";
import { ownValue } from "../../base/object/own-value.ts";
import { err, ok, type Result } from "../../base/result.ts";
import { refuse } from "../../cli/command.ts";
import { countFlag, formatChoices, switchFlag, textFlag, valueFlag } from "../../cli/flags/flag.ts";
import type { FlagValues } from "../../cli/flags/parse-flags.ts";
import { HOST_NAMES } from "../../model/labels/schema/proxy-types.ts";
import { parseIpAddress } from "../../model/ip-address.ts";

/** Marks the projects of `entry enable`. A recipe that was deployed by hand has another name. */
export const PROJECT_PREFIX = "skein-entry-";
/** Leaves room for the names of the project's jobs and secrets. */
const MAX_SUBJECT_LENGTH = 24;
/** Reboots wait for the TTL. */
const MAX_TTL_S = 1800;
/** The time in which secondary servers follow. */
const FOLLOW_S = 30;

export function parseName(text: string): Result<string, string> {
  const name = asciiName(text).toLowerCase().replace(/\.$/, "");
  if (/[\s,]/.test(name)) return err("give one name, without spaces or commas");
  const parsed = HOST_NAMES.parse(name);
  return parsed.ok ? ok(name) : parsed;
}

const matching =
  (pattern: RegExp, expected: string) =>
  (text: string): Result<string, string> =>
    pattern.test(text) ? ok(text) : err(`expected ${expected}`);

/** Returns the form that `nsupdate` reads, with a space before the port. */
function parseServer(text: string): Result<string, string> {
  if (parseIpAddress(text)) return ok(text);
  const [, host, port = "53"] =
    /^(\w[\w.-]{0,252}|\[[\da-f:]{2,39}\])(?::([1-9]\d{0,4}))?$/i.exec(text) ?? [];
  if (host === undefined || Number(port) > 65_535) return err("expected HOST or HOST:PORT");
  return ok(`${host.replace(/[[\]]/g, "")} ${port}`);
}

export const PROVIDER_FLAGS = {
  credentialsFile: textFlag(
    "credentials-file",
    "File with the API token, or with the TSIG key for nsupdate",
    { takes: "file" },
  ),
  zone: valueFlag(
    "zone",
    "DNS zone, such as example.org",
    (text) => (text.includes("*") ? err("write it without *") : parseName(text)),
    { takes: "domain" },
  ),
  ttl: countFlag("ttl", "Time for which clients may cache a record (default 30; cloudflare: 60)", {
    takes: "seconds",
  }),
  server: valueFlag("server", "nsupdate: the zone's primary name server", parseServer, {
    takes: "host",
  }),
  zoneId: valueFlag(
    "zone-id",
    "cloudflare: the zone's ID, if the token cannot look it up",
    matching(/^[\da-f]{32}$/, "32 hexadecimal digits"),
    { takes: "id" },
  ),
  proxied: switchFlag(
    "proxied",
    "cloudflare: send visitors through Cloudflare, which decrypts their traffic (default: as each name does now)",
  ),
  trustCloudflare: switchFlag(
    "trust-cloudflare",
    "cloudflare: add its ranges to the trusted proxies (default: ask on a terminal)",
  ),
  floatingIp: valueFlag(
    "floating-ip",
    "hetzner: ID of the floating IP",
    matching(/^\d{1,18}$/, "the number that hcloud floating-ip list shows"),
    { takes: "id" },
  ),
  address: valueFlag(
    "address",
    "keepalived: an unused IPv4 address of the hosts' subnet",
    (text) =>
      parseIpAddress(text) && !text.includes(":") ? ok(text) : err("expected an IPv4 address"),
    { takes: "ip" },
  ),
  routerId: countFlag(
    "router-id",
    "keepalived: a number that no other group in the LAN has (default 77)",
  ),
} as const;

type Flags = FlagValues<typeof PROVIDER_FLAGS>;

interface Provider {
  /** The names of the recipe's service and secret. */
  readonly service: string;
  readonly secret?: string;
  readonly required: readonly (keyof Flags)[];
  readonly optional: readonly (keyof Flags)[];
  readonly ttl?: { readonly least: number; readonly usual: number };
}

const PROVIDERS: Readonly<Record<string, Provider>> = {
  cloudflare: {
    service: "update",
    secret: "token",
    required: ["zone", "credentialsFile"],
    optional: ["ttl", "zoneId", "proxied", "trustCloudflare"],
    ttl: { least: 60, usual: 60 },
  },
  nsupdate: {
    service: "update",
    secret: "key",
    required: ["zone", "server", "credentialsFile"],
    optional: ["ttl"],
    ttl: { least: 1, usual: 30 },
  },
  hetzner: {
    service: "assign",
    secret: "token",
    required: ["floatingIp", "credentialsFile"],
    optional: [],
  },
  keepalived: { service: "vrrp", required: ["address"], optional: ["routerId"] },
};

export interface Recipe extends Pick<Provider, "service" | "secret"> {
  readonly provider: string;
  readonly project: string;
  /** For the recipe's Compose file. */
  readonly variables: Readonly<Record<string, string | undefined>>;
}

/** `subject` is a zone, or a provider without zones. Different subjects get different projects. */
export function entryProjectName(subject: string): string {
  const name = subject.replaceAll("-", "--").replaceAll(".", "-");
  const short = `${name.slice(0, MAX_SUBJECT_LENGTH - 9)}-${fnv1a(subject).toString(16).slice(-8)}`;
  return PROJECT_PREFIX + (name.length > MAX_SUBJECT_LENGTH ? short : name);
}

export function chooseRecipe(provider: string, flags: Flags): Recipe {
  const row =
    ownValue(PROVIDERS, provider) ??
    refuse(
      `PROVIDER must be ${formatChoices(Object.keys(PROVIDERS))}. For another, write a job: see docs/deploy/dns.md`,
    );
  const spelled = (keys: readonly (keyof Flags)[]): string =>
    keys.map((key) => `--${PROVIDER_FLAGS[key].name}`).join(", ");
  const missing = row.required.filter((key) => !flags[key]);
  if (missing.length > 0) refuse(`${provider} needs ${spelled(missing)}`);
  const foreign = (Object.keys(PROVIDER_FLAGS) as (keyof Flags)[]).filter(
    (key) => flags[key] !== undefined && ![...row.required, ...row.optional].includes(key),
  );
  if (foreign.length > 0) refuse(`${provider} does not take ${spelled(foreign)}`);
  const { ttl = row.ttl?.usual ?? 0, routerId } = flags;
  if (row.ttl && (ttl < row.ttl.least || ttl > MAX_TTL_S))
    refuse(`--ttl must be from ${row.ttl.least} to ${MAX_TTL_S} for ${provider}`);
  if (routerId !== undefined && (routerId < 1 || routerId > 255))
    refuse("--router-id must be from 1 to 255");
  const variables = {
    NAMES: "",
    ZONE: flags.zone,
    TTL: String(ttl),
    WAIT: `${ttl + FOLLOW_S}s`,
    SERVER: flags.server,
    ZONE_ID: flags.zoneId,
    PROXIED: flags.proxied?.toString(),
    FLOATING_IP_ID: flags.floatingIp,
    ADDRESS: flags.address,
    ROUTER_ID: routerId?.toString(),
  };
  return { ...row, provider, project: entryProjectName(flags.zone ?? provider), variables };
}
