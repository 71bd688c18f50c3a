import { messageOf } from "../../base/errors.ts";
import { tryParseJson } from "../../base/json.ts";
import { refuse } from "../command.ts";
import { queryCredentialHelper, type Credentials } from "../client/credential-helper.ts";
import { configFolder } from "../client/docker-config.ts";
import { isRecord } from "../../base/object/is-record.ts";
import { InvalidTextError } from "../format/decode-text.ts";
import type { CliEnvironment } from "../cli-environment.ts";

type JsonObject = Readonly<Record<string, unknown>>;

/** The key under which docker stores the credentials of Docker Hub. */
const DOCKER_HUB = "https://index.docker.io/v1/";
const DOCKER_HUB_HOSTS: readonly string[] = [
  "docker.io",
  "index.docker.io",
  "registry-1.docker.io",
];

/**
 * Returns the X-Registry-Auth header for an image, or no header if there are no credentials. Tries
 * DOCKER_AUTH_CONFIG, a credential helper, then `auths` in config.json.
 * Source: docker cli/config/configfile, GetCredentialsStore.
 */
export async function registryAuthHeader(
  image: string,
  cli: CliEnvironment,
): Promise<Readonly<Record<string, string>>> {
  const registry = registryOf(image);
  const credentials =
    (await configuredCredentials(registry, environmentConfig(cli), cli)) ??
    (await configuredCredentials(registry, await readConfig(cli), cli));
  if (!credentials) return {};
  const header = base64Url(JSON.stringify({ ...credentials, serveraddress: registry }));
  return { "X-Registry-Auth": header };
}

/** CI systems pass credentials in DOCKER_AUTH_CONFIG, in the format of config.json. */
function environmentConfig({ env }: CliEnvironment): JsonObject {
  const text = env["DOCKER_AUTH_CONFIG"] ?? "";
  return text === "" ? {} : parseConfig(text, "the variable DOCKER_AUTH_CONFIG");
}

async function configuredCredentials(
  registry: string,
  { auths, credHelpers, credsStore }: JsonObject,
  cli: CliEnvironment,
): Promise<Credentials | undefined> {
  const entry = entryFor(registry, isRecord(auths) ? auths : {});
  const stored = credentialsIn(entry);
  const ownHelper = entryFor(registry, isRecord(credHelpers) ? credHelpers : {})?.value;
  const helper = ownHelper ?? credsStore;
  if (typeof helper !== "string" || helper === "") return stored;
  try {
    const found = await queryCredentialHelper(helper, registry, cli);
    if (found) return found;
    // `docker login https://host` stores credentials under the URL, not the host.
    const isOtherName = entry !== undefined && entry.key !== registry && !stored;
    return isOtherName ? await queryCredentialHelper(helper, entry.key, cli) : stored;
  } catch (error) {
    if (cli.interrupt.aborted) throw error;
    // If the user never logged in to this registry, assume that the image is public.
    if (stored || (ownHelper === undefined && !entry)) return stored;
    return refuse(
      `--with-registry-auth cannot read the credentials of ${registry}: ${messageOf(error)}. ` +
        "Install the credential helper, or set DOCKER_AUTH_CONFIG",
    );
  }
}

interface Entry {
  readonly key: string;
  readonly value: unknown;
}

/** Keys are hostnames, or URLs written by older clients. Source: docker, ConvertToHostname. */
function entryFor(registry: string, entries: JsonObject): Entry | undefined {
  const matches = [registry, ...Object.keys(entries)]
    .filter((key) => Object.hasOwn(entries, key) && hostOf(key) === hostOf(registry))
    .map((key) => ({ key, value: entries[key] }));
  // A login through a credential helper leaves an empty entry.
  return matches.find((entry) => credentialsIn(entry) !== undefined) ?? matches[0];
}

function hostOf(key: string): string {
  const [host = ""] = key.replace(/^https?:\/\//, "").split("/");
  return DOCKER_HUB_HOSTS.includes(host) ? "docker.io" : host;
}

/** `auth` is base64 of `username:password`. Some tools write separate fields instead. */
function credentialsIn(entry: Entry | undefined): Credentials | undefined {
  if (!isRecord(entry?.value)) return undefined;
  const { auth, identitytoken, registrytoken } = entry.value;
  let { username, password } = entry.value;
  if (isNonEmptyString(auth)) {
    const [name = "", ...rest] = Buffer.from(auth, "base64").toString("utf8").split(":");
    [username, password] = [name, rest.join(":").replace(/\0+$/, "")];
  }
  const credentials: Credentials = {
    ...(isNonEmptyString(username) && { username }),
    ...(isNonEmptyString(password) && { password }),
    ...(isNonEmptyString(identitytoken) && { identitytoken }),
    ...(isNonEmptyString(registrytoken) && { registrytoken }),
  };
  const { password: secret = credentials.identitytoken ?? credentials.registrytoken } = credentials;
  return secret === undefined ? undefined : credentials;
}

function isNonEmptyString(value: unknown): value is string {
  return typeof value === "string" && value !== "";
}

/** Source: distribution/reference, splitDockerDomain. */
export function registryOf(image: string): string {
  const [first = "", ...rest] = image.split("/");
  const isHost = rest.length > 0 && (/[.:]/.test(first) || first === "localhost");
  return isHost && !DOCKER_HUB_HOSTS.includes(first) ? first : DOCKER_HUB;
}

async function readConfig(cli: CliEnvironment): Promise<JsonObject> {
  const path = `${configFolder(cli.env)}/config.json`;
  let text: string;
  try {
    text = await cli.readTextFile(path);
  } catch (error) {
    if (error instanceof InvalidTextError) throw error;
    return {}; // No config file means no logins.
  }
  return parseConfig(text, path);
}

/** The text contains secrets, so errors must not quote it. */
function parseConfig(text: string, source: string): JsonObject {
  const config = tryParseJson(text);
  if (config === undefined) refuse(`cannot read ${source}: it is not JSON`);
  return isRecord(config) ? config : {};
}

/** Keeps the padding, because engines ignore the header without it. */
function base64Url(text: string): string {
  return Buffer.from(text).toString("base64").replaceAll("+", "-").replaceAll("/", "_");
}
