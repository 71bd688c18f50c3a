import { createReadStream } from "node:fs";
import { buffer } from "node:stream/consumers";
import { OperationalError, messageOf } from "../../base/errors.ts";

const MIN_BYTES = 8;
/** A larger key file is probably the wrong file, or a device such as /dev/urandom. */
const MAX_BYTES = 8192;

/** Normalizes text, so that a passphrase survives another editor or keyboard. */
export function passphraseOf(text: string): Uint8Array {
  return Buffer.from(
    text
      .replace(/\p{Zs}/gu, " ")
      .split(/[\r\n]/)
      .map((line) => line.trim())
      .filter((line) => line !== "")
      .join("\n")
      .normalize("NFC"),
  );
}

/** A text file counts as a typed passphrase. Any other file is used byte for byte. */
export async function readKeyFile(path: string): Promise<Uint8Array> {
  let bytes: Buffer;
  try {
    bytes = await buffer(createReadStream(path, { end: MAX_BYTES }));
  } catch (cause) {
    const text = `Cannot read the key file ${path}: ${messageOf(cause)}`;
    throw new OperationalError("invalidArgument", text, { cause });
  }
  if (bytes.length > MAX_BYTES) {
    const text = `The key file ${path} is too large: it must have at most ${MAX_BYTES} bytes`;
    throw new OperationalError("invalidArgument", text);
  }
  const mark = bytes.toString("hex", 0, 2);
  const encoding = mark === "fffe" ? "utf-16le" : mark === "feff" ? "utf-16be" : "utf-8";
  try {
    return passphraseOf(new TextDecoder(encoding, { fatal: true }).decode(bytes));
  } catch {
    return bytes;
  }
}

export function checkNewPassphrase(passphrase: Uint8Array): void {
  if (passphrase.length >= MIN_BYTES) return;
  throw new OperationalError(
    "invalidArgument",
    `The passphrase or key file is too short: a backup needs at least ${MIN_BYTES} characters`,
  );
}
