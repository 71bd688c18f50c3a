import {
  chmod,
  chown,
  mkdir,
  readFile,
  readdir,
  rename,
  rm,
  stat,
  writeFile,
} from "node:fs/promises";
import { dirname, join } from "node:path";
import { unlessExhausted } from "../exhaustion.ts";
import { HAS_PROC, isHeld } from "./process-pipes.ts";

/** Stored on disk, so that a task can be stopped after its spec is gone. */
export interface StopPlan {
  readonly signal: NodeJS.Signals;
  readonly graceMs: number;
  /**
   * The task's user, if not the daemon's. Prevents the task from passing off another user's process
   * as its own.
   */
  readonly uid?: number | undefined;
}

export type ProcessState =
  | { readonly phase: "absent" }
  | { readonly phase: "prepared" }
  /** A wrapper has claimed the task but has not written its pid yet. */
  | { readonly phase: "starting" }
  | { readonly phase: "running"; readonly programPid: number; readonly group: number }
  /** `group` is set if the process group may still have members and its id has not been reused. */
  | {
      readonly phase: "ended";
      readonly exitCode: number;
      readonly group: number | undefined;
      /** The task received SIGTERM, and the host has restarted since. */
      readonly isInterrupted: boolean;
    };

/** Exit code for SIGKILL, the only exit that the wrapper cannot record. */
const KILLED = 137;

/**
 * The directory of one task. All process state is stored here, so that a restarted daemon can
 * adopt the process:
 *
 *     plan.json          stop signal and grace period, written by `prepare`
 *     status/            working directory of the wrapper:
 *            claim/      lock: only the wrapper that creates it runs the program
 *            wrapper     boot id and /proc/PID/stat of the wrapper
 *            program     the same for the program
 *            *.pipe      without /proc, where those have only a pid: held open by the wrapper, and by its group
 *            exit        the program's exit code
 *            terminated  exists if the wrapper received SIGTERM
 *     work/              default working directory of the program
 *     stdout.log stderr.log
 */
export class ProcessFiles {
  readonly directory: string;
  /** All state changes happen in this directory, so it is the only one to watch. */
  readonly status: string;

  constructor(directory: string) {
    this.directory = directory;
    this.status = join(directory, "status");
  }

  async prepare(plan: StopPlan, user: { uid: number; gid: number } | undefined): Promise<void> {
    // Programs may print passwords.
    await mkdir(dirname(this.directory), { recursive: true, mode: 0o700 });
    for (const part of [this.status, join(this.directory, "work")]) {
      await mkdir(part, { recursive: true });
      if (user !== undefined) await chown(part, user.uid, user.gid);
    }
    // Whatever the umask, the task's user must get from `status` to `work`.
    await chmod(this.directory, 0o711);
    // Write the plan last and atomically: its existence marks the task as prepared.
    const temporary = join(this.directory, "plan.tmp");
    await writeFile(temporary, JSON.stringify({ ...plan, uid: user?.uid }));
    await rename(temporary, join(this.directory, "plan.json"));
  }

  /** Undefined for a task that is not prepared. */
  async plan(): Promise<StopPlan | undefined> {
    const text = await readText(join(this.directory, "plan.json"));
    return text === "" ? undefined : (JSON.parse(text) as StopPlan); // Written by `prepare`.
  }

  async state(): Promise<ProcessState> {
    const plan = await this.plan();
    if (plan === undefined) return { phase: "absent" };
    const names = await readdir(this.status).catch(unlessExhausted<string[]>([]));
    if (!names.includes("claim")) return { phase: "prepared" };
    const wrapper = identityOf(await this.#read("wrapper"));
    if (wrapper === undefined) return { phase: "starting" };
    // Check the process first, so that an exit between the two reads is not mistaken for a kill.
    const holder = HAS_PROC ? await holderOf(wrapper, plan.uid) : this.#pipeHolder();
    const exit = await this.#read("exit");
    if (exit === "" && holder === "same") {
      const program = identityOf(await this.#read("program"));
      if (program === undefined) return { phase: "starting" };
      return { phase: "running", group: wrapper.pid, programPid: program.pid };
    }
    // The kernel does not reuse a pid while a process group with that id has members.
    const group = holder === "other" ? undefined : wrapper.pid;
    const exitCode = exit === "" ? KILLED : Number.parseInt(exit, 10);
    const isInterrupted = names.includes("terminated") && wrapper.bootId !== (await readBootId());
    return { phase: "ended", exitCode, group, isInterrupted };
  }

  async remove(): Promise<void> {
    await rm(this.directory, { recursive: true, force: true, maxRetries: 3 });
  }

  #pipeHolder(): Holder {
    if (isHeld(join(this.status, "wrapper.pipe"))) return "same";
    return isHeld(join(this.status, "group.pipe")) ? "none" : "other";
  }

  #read(name: string): Promise<string> {
    return readText(join(this.status, name));
  }
}

type Holder = "same" | "other" | "none";

/** Identifies a process across pid reuse and reboots. */
interface ProcessIdentity {
  readonly pid: number;
  readonly startTime: string;
  readonly bootId: string;
}

/** Parses a boot id followed by a line of /proc/PID/stat. Source: proc(5), fields 1, 3 and 22. */
function identityOf(text: string): (ProcessIdentity & { readonly isDead: boolean }) | undefined {
  if (!HAS_PROC && Number(text) > 1)
    return { pid: Number(text), startTime: "", bootId: "", isDead: false };
  const [bootId = "", line = ""] = text.split("\n");
  const fields = line.slice(line.lastIndexOf(")") + 2).split(" ");
  const startTime = fields[19];
  if (startTime === undefined) return undefined;
  return { pid: Number.parseInt(line, 10), startTime, bootId, isDead: fields[0] === "Z" };
}

/** Checks if the pid now belongs to the same process, to another process or to no live process. */
async function holderOf(process: ProcessIdentity, uid: number | undefined): Promise<Holder> {
  const bootId = await readBootId();
  const line = await readText(`/proc/${process.pid}/stat`);
  const now = identityOf(`${bootId}\n${line}`);
  if (process.bootId !== bootId) return "other";
  if (now === undefined) return "none";
  if (now.startTime !== process.startTime) return "other";
  if (uid !== undefined && uid !== (await ownerOf(process.pid))) return "other";
  return now.isDead ? "none" : "same";
}

async function readBootId(): Promise<string> {
  return (await readText("/proc/sys/kernel/random/boot_id")).trim();
}

async function ownerOf(pid: number): Promise<number | undefined> {
  return stat(`/proc/${pid}`).then(
    ({ uid }) => uid,
    () => undefined,
  );
}

/** Returns "" if the file does not exist. */
async function readText(path: string): Promise<string> {
  return readFile(path, "utf8").catch(unlessExhausted(""));
}
