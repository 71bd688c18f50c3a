import { stat } from "node:fs/promises";
import { parseListenAddress, socketGroupId } from "../../api/http/listen.ts";
import { mutualTls, type TlsFiles } from "../../api/http/tls.ts";
import { OperationalError, errnoOf, messageOf } from "../../base/errors.ts";
import type { Configuration } from "./configuration.ts";
import { listenersOf } from "../../api/access/listener.ts";

interface ApiOptions {
  readonly stateDirectory: string;
  readonly memoryDirectory: string;
  readonly hosts: readonly string[];
  readonly backup?: { readonly directory: string; readonly keyFile: string } | undefined;
  readonly tls?: TlsFiles;
  readonly socketGroup?: string | undefined;
}

/** Checks addresses, the socket group, directories and key files. Opens no port and writes nothing. */
export async function checkConfiguration(
  config: Configuration<ApiOptions>,
  { isStarting } = { isStarting: false },
): Promise<void> {
  const { hosts, tls, socketGroup, backup, stateDirectory, memoryDirectory } = config.options;
  try {
    for (const host of hosts) checkHost(host, tls !== undefined);
    listenersOf(hosts);
    if (hosts.some((host) => host.startsWith("unix:"))) await socketGroupId(socketGroup);
    if (tls) await mutualTls(tls);
    await checkDirectory("--state-dir", stateDirectory);
    await checkDirectory("--memory-dir", memoryDirectory);
    // Not at startup, which an unresponsive network file system would block.
    if (backup && config.values["check-config"] === true)
      await checkDirectory("--backup-directory", backup.directory);
    // A late mount must not keep the node down. The schedule reports the failure and retries.
    if (backup && !isStarting) await checkBackupKey(backup.keyFile);
  } catch (error) {
    throw config.locate(error);
  }
}

/** A missing directory is valid: the daemon creates it. */
async function checkDirectory(flag: string, path: string): Promise<void> {
  const isValid = await stat(path).then(
    (stats) => stats.isDirectory(),
    (error: unknown) => errnoOf(error) !== "ENOTDIR",
  );
  if (!isValid)
    throw new OperationalError("invalidArgument", `${flag} "${path}" is not a directory`);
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
    for (const { address, needsToken = false } of listenersOf([host]))
      parseListenAddress(address, secured || needsToken);
  } catch (error) {
    throw new OperationalError("invalidArgument", `--host "${host}": ${messageOf(error)}`);
  }
}
