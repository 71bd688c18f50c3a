import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync } from "node:fs";
import { join } from "node:path";
import type { Host } from "../rig/host.ts";
import { run, until } from "../rig/shell.ts";

const FORMAT = `rm -f disk.img; truncate -s "$1"G disk.img; mkfs.ext4 -q -m 0 -N "$2" -J size=16 disk.img`;
const MOUNT = `mkdir -p disk data skein; mount -o loop,errors=remount-ro disk.img disk
for each in data skein; do mkdir -p -m 700 disk/$each; mount --bind disk/$each $each; done`;
/** Without this check, a failed mount would direct a fault at this machine's own file system. */
const FIND_LOOP = `mountpoint -q "$1"; loop=$(basename "$(findmnt -no SOURCE "$1")")
[ "$(cat /sys/block/$loop/loop/backing_file)" = "$1.img" ]`;
const THROTTLE = "/sys/fs/cgroup/blkio/blkio.throttle";
const EXT4_SHUTDOWN = "0x8004587d";

/** A file system that holds one host's engine data and state directory, and that can fail. */
export class OwnDisk {
  readonly #host: Host;
  readonly #path: string;
  #thaw: (() => Promise<unknown>) | undefined;

  constructor(host: Host) {
    this.#host = host;
    this.#path = join(host.directory, "disk");
  }

  /** The host's engine and daemon must not have started yet. */
  static async mount(host: Host, gibibytes = 5, inodes = 16_000): Promise<OwnDisk> {
    const format = ["sh", "-ec", FORMAT, "sh", String(gibibytes), String(inodes)];
    await host.exec(format, { cwd: host.directory });
    const disk = new OwnDisk(host);
    await disk.attach();
    return disk;
  }

  async attach(): Promise<void> {
    await this.#host.exec(["sh", "-ec", MOUNT], { cwd: this.#host.directory });
  }

  /** The host must be off. After `fail`, the next `attach` finds only what was synced. */
  async detach(): Promise<void> {
    await this.run('cd "$(dirname "$1")"; umount -l data skein disk');
    const findLoops = ["losetup", "--associated", `${this.#path}.img`];
    await until("the disk is released", async () => (await run(findLoops)) === "");
  }

  /** Runs a script in which `$1` is the mount point, and `$loop` the name of the device. */
  run(script: string): Promise<string> {
    return this.#host.exec(["sh", "-ec", `${FIND_LOOP}\n${script}`, "sh", this.#path]);
  }

  /** Blocks every write until `thaw`, or until this process ends. */
  async freeze(): Promise<void> {
    const inHost = ["nsenter", "--target", String(this.#host.record.anchorPid), "--mount"];
    this.#thaw = undoneBy([...inHost, "sh", "-c", 'read _; fsfreeze -u "$0"', this.#path]);
    await this.run('fsfreeze -f "$1"');
  }

  async thaw(): Promise<void> {
    const thaw = this.#thaw;
    this.#thaw = undefined;
    await thaw?.();
  }

  /** Limits the device's writes, as a small cloud disk does. */
  async slowDown(bytesPerSecond: number, writesPerSecond: number): Promise<AsyncDisposable> {
    const device = await this.run("cat /sys/block/$loop/dev");
    const undo = undoneBy(["sh", "-c", `read _; ${throttleScript(device, 0, 0)}`]);
    await run(["sh", "-ec", throttleScript(device, bytesPerSecond, writesPerSecond)]);
    return { [Symbol.asyncDispose]: undo };
  }

  async turnReadOnly(): Promise<void> {
    await this.run("echo test >/sys/fs/ext4/$loop/trigger_fs_error");
  }

  /** Makes every access fail with EIO. */
  async fail(): Promise<void> {
    const program = `open(F, "<", $ARGV[0]) && ioctl(F, ${EXT4_SHUTDOWN}, $how = pack("L", 2)) or die $!`;
    await this.run(`perl -e '${program}' "$1"`);
  }

  async useAllSpace(): Promise<void> {
    await this.run(`mkdir -p "$1/filler"; cd "$1/filler"
fallocate -l $(($(df -k --output=avail . | tail -1) - 8192))K large
cat /dev/zero >rest || sync -f .; cat /dev/zero >>rest || true`);
  }

  async useAllInodes(): Promise<void> {
    await this.run(`mkdir -p "$1/filler"; cd "$1/filler"
seq $(df --output=itotal . | tail -1) | xargs touch 2>/dev/null || true`);
  }

  /** Undoes `useAllSpace` and `useAllInodes`. */
  async free(): Promise<void> {
    await this.run('rm -r "$1/filler"');
  }
}

/** Works with cgroup v1 and v2. 0 removes a limit. */
function throttleScript(device: string, bytes: number, writes: number): string {
  if (existsSync(`${THROTTLE}.write_bps_device`))
    return `echo ${device} ${bytes} >${THROTTLE}.write_bps_device; echo ${device} ${writes} >${THROTTLE}.write_iops_device`;
  return `cd /sys/fs/cgroup; echo +io >cgroup.subtree_control
echo ${device} wbps=${bytes || "max"} wiops=${writes || "max"} >skein-rig/io.max`;
}

/** Starts a command that undoes a fault once its input ends: by the returned function, or if this process dies. */
function undoneBy([program = "", ...args]: readonly string[]): () => Promise<void> {
  const guard = spawn(program, args, { stdio: ["pipe", "ignore", "ignore"], detached: true });
  return async () => {
    guard.stdin.end();
    await once(guard, "exit");
  };
}
