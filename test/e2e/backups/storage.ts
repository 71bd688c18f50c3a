import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { S3_CREDENTIALS, serveS3 } from "../rig/backup-programs.ts";
import type { Host } from "../rig/host.ts";
import { run } from "../rig/shell.ts";
import { SSH_PACKAGE, SSH_PORT, installSsh } from "../takeover/ssh-server.ts";

/** A server for backups on a host of the rig, with which it ends. */
export interface Storage {
  readonly location: string;
  /** The location and `--credentials-file`. */
  readonly args: readonly string[];
  /** Lists the stored files and directories, with their times of change. */
  listing(): Promise<string>;
}

export async function s3Storage(host: Host): Promise<Storage> {
  const inside = await host.inside([]);
  const { repository } = await serveS3(join(host.directory, "storage"), host.address, (argv) => [
    ...inside,
    ...argv,
  ]);
  return storageAt(
    host,
    repository,
    Object.entries(S3_CREDENTIALS)
      .map((each) => each.join("="))
      .join("\n"),
  );
}

/** The server sees its own list of users, so this machine's stays unchanged. */
const SSHD_SCRIPT = `mkdir -p storage /run/sshd
for name in server client; do ssh-keygen -q -t ed25519 -N '' -f $name; done
printf 'root:*:0:0::/:/bin/sh\\nsshd:*:100:65534::/run/sshd:/bin/false\\nstore:*:0:0::/:/bin/sh\\n' > passwd
unshare --mount --propagation private sh -ec 'mount --bind passwd /etc/passwd; exec "$@"' sh \\
  ${SSH_PACKAGE}/usr/sbin/sshd -f /dev/null -h $PWD/server -p ${SSH_PORT} -o AuthorizedKeysFile=$PWD/client.pub \\
  -o StrictModes=no -o PasswordAuthentication=no -o 'Subsystem=sftp internal-sftp' -o ForceCommand=internal-sftp`;

export async function sftpStorage(host: Host): Promise<Storage> {
  const { address, directory } = host;
  await installSsh();
  await host.exec(["sh", "-ec", SSHD_SCRIPT], { cwd: directory });
  const read = (name: string): Promise<string> => readFile(join(directory, name), "utf8");
  const credentials = `${await read("client")}[${address}]:${SSH_PORT} ${await read("server.pub")}`;
  return storageAt(host, `sftp://store@${address}:${SSH_PORT}/${directory}/storage`, credentials);
}

async function storageAt(
  { directory }: Host,
  location: string,
  credentials: string,
): Promise<Storage> {
  const file = join(directory, "credentials");
  await writeFile(file, credentials);
  return {
    location,
    args: [location, "--credentials-file", file],
    listing: () => run(["sh", "-c", "find storage -printf '%p %C@\\n' | sort"], { cwd: directory }),
  };
}
