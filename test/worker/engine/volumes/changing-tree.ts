import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdir, mkdtemp, readFile, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import type { ExecutionContext } from "ava";
import { run, until } from "../../../e2e/rig/shell.ts";
import { AWKWARD_FILES, DESCRIBE } from "../../../e2e/skein/volume-files.ts";

/**
 * Makes random changes, also those that leave the modification time alone. All files start with one
 * size and time, so that only their contents differ. Node.js cannot map files.
 */
const WRITER = `
import mmap, os, random, shutil, sys, time
random.seed(sys.argv[1]); R = random.randrange
def create(path): open(path, 'wb').write(os.urandom(4096)); os.utime(path, (1, 1))
for d in range(12):
  os.mkdir(f'd{d}')
  for n in range(20): create(f'd{d}/f{n}')
  os.link(f'd{d}/f0', f'd0/link{d}')
create('mapped'); mapped = mmap.mmap(os.open('mapped', os.O_RDWR), 0)
directory = lambda: f'd{R(14)}'
name = lambda: f'{directory()}/f{R(24)}'
def overwrite():
  path = name(); open(path, 'r+b').write(os.urandom(9)); os.utime(path, (1, 1))
def swap():
  os.rename('d1', 'swap'); os.rename('d2', 'd1'); os.rename('swap', 'd2')
changes = [lambda: create(name()), overwrite, swap, lambda: os.unlink(name()), lambda: os.rename(name(), name()),
  lambda: os.link(name(), name()), lambda: os.rename(f'd{R(3, 14)}', f'd{R(3, 14)}'), lambda: os.chmod(name(), R(512)),
  lambda: os.symlink('f1', name()), lambda: os.mkdir(name()), lambda: shutil.rmtree(name()),
  lambda: os.truncate(name(), R(99999)), lambda: os.setxattr(random.choice([name, directory])(), 'user.n', os.urandom(2))]
print(flush=True)
parent = os.getppid()
while os.getppid() == parent:
  mapped[R(4096)] = R(256); time.sleep(.01)
  try: random.choice(changes)()
  except OSError: pass`;

export async function scratchDirectory(t: ExecutionContext): Promise<string> {
  const directory = await mkdtemp(join(tmpdir(), "copies-"));
  t.teardown(() => rm(directory, { recursive: true }));
  return directory;
}

export function shellIn(directory: string, script: string): Promise<string> {
  return run(["env", "-C", directory, "sh", "-ec", script]);
}

export async function describeTree(root: string): Promise<readonly string[]> {
  return (await run(["env", "-C", root, "python3", "-c", DESCRIBE])).split("\n");
}

/** Files that have changed in the last second are always copied again. */
export function untilSettled(): Promise<void> {
  return sleep(1_200);
}

export type WhileStopped = (work: () => Promise<void>) => Promise<void>;

/** Creates `root` with every kind of file, and changes it until the test ends. */
export async function startWriter(t: ExecutionContext, root: string): Promise<WhileStopped> {
  await mkdir(root);
  await shellIn(root, `${AWKWARD_FILES}; truncate -s 4M sparse; echo end >> sparse`);
  const writer = spawn("python3", ["-c", WRITER, t.title], { cwd: root });
  const closed = once(writer, "close");
  t.teardown(async () => {
    writer.kill("SIGKILL");
    await closed;
  });
  await once(writer.stdout, "data");
  await untilSettled();
  return async (work) => {
    writer.kill("SIGSTOP");
    await until("the writer has stopped", async () =>
      (await readFile(`/proc/${writer.pid}/stat`, "utf8")).includes(") T "),
    );
    await work();
    writer.kill("SIGCONT");
  };
}
