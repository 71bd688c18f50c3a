import { join } from "node:path";
import type { Host } from "../rig/host.ts";
import { installPackages, onPath } from "../rig/prerequisites.ts";

/** Creates every kind of file and metadata that a copy could lose. */
export const AWKWARD_FILES = `
mkdir -p dir/empty sticky && chmod 1777 sticky
head -c 3000000 /dev/urandom > dir/random && chown 70:999 dir/random && chmod 4640 dir/random
ln dir/random hard && ln -s /etc/passwd absolute && ln -s ../nowhere dir/dangling && chown -h 5:6 absolute
truncate -s 200M sparse && echo middle | dd of=sparse bs=1 seek=100000000 conv=notrunc status=none
mkfifo fifo && mknod device c 1 3 && : > empty
echo x > "$(printf 'not utf-8 \\377, a\\nnewline')" && echo x > ./--help && echo x > "$(printf %0200d 0)"
python3 -c "
import os, socket, struct
os.setxattr('dir/random', 'user.note', b'a=b\\\\0\\\\xff')
os.setxattr('dir', 'trusted.note', b'directory')
os.setxattr('empty', 'security.capability', struct.pack('<5I', 0x2000001, 1 << 13, 0, 0, 0))
acl = [(1, 6, -1), (2, 4, 1234), (4, 4, -1), (16, 4, -1), (32, 0, -1)]
os.setxattr('sparse', 'system.posix_acl_access', struct.pack('<I', 2) + b''.join(struct.pack('<HHi', *each) for each in acl))
socket.socket(socket.AF_UNIX).bind('socket')"
touch -d '1969-07-20 20:17:40.5' empty && touch -d '2100-01-01' dir/empty
chown 999:999 . && chmod 700 .`;

/** Independent of the product's fingerprint. A sparse file must stay below 1 MiB on disk. */
export const DESCRIBE = `
import hashlib, os, stat
paths = [b'.'] + sorted(os.path.join(top, name) for top, dirs, files in os.walk(b'.') for name in dirs + files)
for path in paths:
  s = os.lstat(path)
  if stat.S_ISSOCK(s.st_mode): continue
  row = [path, oct(s.st_mode), s.st_uid, s.st_gid, s.st_rdev, s.st_nlink, s.st_mtime_ns]
  row += sorted((key, os.getxattr(path, key, follow_symlinks=False)) for key in os.listxattr(path, follow_symlinks=False))
  if stat.S_ISLNK(s.st_mode): row.append(os.readlink(path))
  if stat.S_ISREG(s.st_mode): row += [s.st_size, s.st_blocks < 2048, hashlib.file_digest(open(path, 'rb'), 'sha1').hexdigest()]
  print(row)`;

export function volumeDirectory({ directory }: Host, volume: string): string {
  return join(directory, "data/volumes", volume, "_data");
}

export async function writeAwkwardFiles(host: Host, volume: string): Promise<void> {
  await needPython();
  await host.exec(["sh", "-ec", AWKWARD_FILES], { cwd: volumeDirectory(host, volume) });
}

/** Returns one line for each file, with its metadata and checksum. */
export async function describeFiles(host: Host, volume: string): Promise<readonly string[]> {
  await needPython();
  const cwd = volumeDirectory(host, volume);
  return (await host.exec(["python3", "-c", DESCRIBE], { cwd })).split("\n");
}

/** Node.js cannot read or write extended attributes. */
export async function needPython(): Promise<void> {
  if (!(await onPath("python3"))) await installPackages(["python3"]);
}
