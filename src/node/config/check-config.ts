import { addressesOf, parseListenAddress, socketGroupId } from "../../api/http/listen.ts";
import { mutualTls, type TlsFiles } from "../../api/http/tls.ts";
import { OperationalError, messageOf } from "../../base/errors.ts";
import type { Configuration } from "./configuration.ts";

interface ApiOptions {
  readonly hosts: readonly string[];
  readonly backup?: { readonly keyFile: string };
  readonly tls?: TlsFiles;
  readonly socketGroup?: string | undefined;
}

/** Checks addresses, the socket group and the key files. Opens no port and writes nothing. */
export async function checkConfiguration(config: Configuration<ApiOptions>): Promise<void> {
  const { hosts, tls, socketGroup, backup } = config.options;
  try {
    for (const host of hosts) checkHost(host, tls !== undefined);
    if (hosts.some((host) => host.startsWith("unix:"))) await socketGroupId(socketGroup);
    if (tls) await mutualTls(tls);
    if (backup) await checkBackupKey(backup.keyFile);
  } catch (error) {
    throw config.locate(error);
  }
}

async function checkBackupKey(path: string): Promise<void> {
  const { checkNewPassphrase, readKeyFile } = await import("../../security/backup/passphrase.ts");
  try {
    checkNewPassphrase(await readKeyFile(path));
  } catch (error) {
    throw new OperationalError("invalidArgument", `--backup-key-file: ${messageOf(error)}`);
  }
}

function checkHost(host: string, secured: boolean): void {
  try {
    for (const address of addressesOf([host])) parseListenAddress(address, secured);
  } catch (error) {
    throw new OperationalError("invalidArgument", `--host "${host}": ${messageOf(error)}`);
  }
}
