import { mkdir } from "node:fs/promises";
import { join } from "node:path";
import { OperationalError, messageOf } from "../../base/errors.ts";
import type { NodeCredentials } from "../../rpc/credentials.ts";
import { keyMatches } from "../../security/inspect.ts";
import { readFileIfExists, writeFileAtomically } from "../../system/real/files.ts";
import type { KeyVault } from "./key-vault.ts";

const ROOT = "root.pem";
const NODE = "node.pem";
/** Name under which the vault seals the private key. */
const NODE_KEY = "node-key";
const PLAIN_KEY = "-----BEGIN PRIVATE KEY-----";
const SEALED_KEY = "-----BEGIN SKEIN SEALED KEY-----";
const SEALED_END = "-----END SKEIN SEALED KEY-----";

/** Certificate and key share a file: a crash while they are renewed leaves both old or both new. */
export async function writeCredentials(
  folder: string,
  vault: KeyVault,
  { root, certificate, key }: NodeCredentials,
): Promise<void> {
  await mkdir(folder, { recursive: true, mode: 0o700 });
  await writeFileAtomically(join(folder, ROOT), root, "open");
  const storedKey = vault.seals
    ? `${SEALED_KEY}\n${vault.seal(NODE_KEY, key)}\n${SEALED_END}\n`
    : key;
  await writeFileAtomically(join(folder, NODE), `${certificate}${storedKey}`, "secret");
}

/** Throws "dataLoss" if a file is missing, incomplete or does not match its key. */
export async function readCredentials(folder: string, vault: KeyVault): Promise<NodeCredentials> {
  const root = await readPem(join(folder, ROOT));
  const node = await readPem(join(folder, NODE));
  const keyOffset = Math.max(node.indexOf(PLAIN_KEY), node.indexOf(SEALED_KEY));
  const credentials = {
    root,
    certificate: node.slice(0, keyOffset),
    key: openKey(node.slice(keyOffset), vault),
  };
  try {
    if (keyOffset < 0) throw new Error("node.pem holds no private key");
    if (!keyMatches(credentials.certificate, credentials.key)) {
      throw new Error("the key in node.pem does not match the certificate");
    }
    return credentials;
  } catch (error) {
    throw new OperationalError(
      "dataLoss",
      `The certificates in ${folder} are damaged: ${messageOf(error)}. ` +
        "Restore them from a backup, or remove the state directory and join again",
      { cause: error },
    );
  }
}

function openKey(stored: string, vault: KeyVault): string {
  if (!stored.startsWith(SEALED_KEY)) return stored;
  const sealed = stored.slice(SEALED_KEY.length, stored.indexOf(SEALED_END)).trim();
  return vault.unseal(NODE_KEY, sealed) ?? "";
}

async function readPem(path: string): Promise<string> {
  const text = await readFileIfExists(path);
  if (text?.includes("-----END ") === true) return text;
  throw new OperationalError(
    "dataLoss",
    `The file ${path} is ${text === undefined ? "missing" : "truncated"}. Restore it from a backup, ` +
      "or remove the state directory and join again",
  );
}
