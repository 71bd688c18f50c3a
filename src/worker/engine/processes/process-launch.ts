import { constants as fsConstants } from "node:fs";
import { access, open, readFile, stat, type FileHandle } from "node:fs/promises";
import { getPriority, constants as osConstants, setPriority } from "node:os";
import { isAbsolute, join, resolve } from "node:path";
import { OperationalError, messageOf } from "../../../base/errors.ts";
import type { ContainerSpec } from "../../../model/generated/types.ts";
import { failureCode, unlessExhausted } from "../exhaustion.ts";
import type { ProcessFiles } from "./process-files.ts";
import { startProgram } from "../start-program.ts";
import { HAS_PROC } from "./process-pipes.ts";

const HOLD_PIPES = "mkfifo wrapper.pipe group.pipe && exec 8<>group.pipe 9<>wrapper.pipe";
const IDENTIFY = HAS_PROC ? "cat /proc/sys/kernel/random/boot_id /proc/$$/stat" : "echo $$";

/**
 * Runs the program ("$@", in directory $1) and records its exit code. The wrapper leads its own
 * session and process group, so it outlives the daemon and one signal reaches all descendants.
 * `mkdir claim` ensures that only one wrapper per task proceeds.
 *
 * The wrapper must survive the stop signal to record the exit code, so it traps every signal.
 * Unlike ignored signals, trapped signals are reset to their defaults in the program. SIGTERM
 * is recorded, because a host that shuts down sends it to every process.
 */
const WRAPPER = `
mkdir claim 2>/dev/null || exit 0
s=1
while [ $s -le 64 ]; do
  case $s in 9|1[7-9]|2[0-2]|3[23]) ;; *) trap : $s ;; esac
  s=$((s + 1))
done 2>/dev/null
trap 'true > terminated' TERM
${HAS_PROC ? "" : HOLD_PIPES}
${IDENTIFY} > wrapper.tmp && mv wrapper.tmp wrapper
/bin/sh -c 'exec 9>&-; ${IDENTIFY} > program.tmp && mv program.tmp program && cd -P "$1" && shift && exec "$@"' sh "$@"
echo $? > exit.tmp && mv exit.tmp exit
kill -9 0`;

/** Used if neither the task nor the daemon sets PATH. */
const DEFAULT_PATH = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

export interface Launch {
  readonly argv: readonly string[];
  readonly environment: Readonly<Record<string, string>>;
  readonly workingDirectory: string;
  readonly user: { readonly uid: number; readonly gid: number } | undefined;
}

/** Resolves a spec's command, environment, directory and user on this host. */
export async function planLaunch(
  spec: ContainerSpec,
  inherited: Readonly<Record<string, string>>,
): Promise<Launch> {
  return {
    argv: [...spec.command, ...spec.args],
    environment: { PATH: DEFAULT_PATH, ...inherited, ...variablesOf(spec.env) },
    // Relative to the status directory, because the task's user may not be able to traverse the
    // full path.
    workingDirectory: spec.dir === "" ? "../work" : resolve("/", spec.dir),
    user: spec.user === "" ? undefined : await lookUpUser(spec.user),
  };
}

/** Starts the wrapper of a prepared task. Resolves once it is spawned. */
export async function launch(plan: Launch, files: ProcessFiles): Promise<void> {
  const { argv, environment, workingDirectory, user } = plan;
  await findProgram(plan, files.status);
  const outputs: FileHandle[] = [];
  try {
    for (const name of ["stdout.log", "stderr.log"]) {
      outputs.push(await open(join(files.directory, name), "a"));
    }
    const wrapper = ["-c", WRAPPER, "skein-task", workingDirectory, ...argv];
    const child = await startProgram("/bin/sh", wrapper, {
      cwd: files.status,
      env: environment,
      detached: true,
      stdio: ["ignore", ...outputs.map(({ fd }) => fd)],
      ...user,
    });
    if (child.pid !== undefined) resetPriority(child.pid);
    child.unref();
  } catch (error) {
    throw cannotStart(argv[0], messageOf(error), error);
  } finally {
    for (const output of outputs) await output.close();
  }
}

/** Tasks must not inherit the daemon's raised priority. */
function resetPriority(pid: number): void {
  if (getPriority() >= 0) return;
  try {
    setPriority(pid, 0);
  } catch {
    // The process has already exited.
  }
}

/** Normalizes "SIGTERM", "TERM" or "15" to a signal name. */
export function signalOf(name: string): NodeJS.Signals {
  if (name === "") return "SIGTERM";
  const fullName = name.toUpperCase().replace(/^(?!SIG)(?=[A-Z])/, "SIG");
  for (const [signal, number] of Object.entries(osConstants.signals)) {
    // The keys of this table are exactly `NodeJS.Signals`.
    if (signal === fullName || String(number) === name) return signal as NodeJS.Signals;
  }
  throw new OperationalError("invalidArgument", `Cannot stop by signal "${name}": no such signal`);
}

/**
 * Throws if the program is missing. The shell would report that only as an exit code, after the
 * task counts as started.
 */
async function findProgram(
  { argv, environment, workingDirectory: relative }: Launch,
  status: string,
): Promise<void> {
  const program = argv[0] ?? "";
  const workingDirectory = resolve(status, relative);
  const isDirectory = await stat(workingDirectory).then(
    (found) => found.isDirectory(),
    () => false,
  );
  if (!isDirectory) throw cannotStart(program, `no directory "${workingDirectory}"`);
  const directories = program.includes("/")
    ? [workingDirectory]
    : (environment["PATH"] ?? "").split(":");
  for (const directory of directories) {
    const path = isAbsolute(program) ? program : resolve(workingDirectory, directory, program);
    const isExecutable = await access(path, fsConstants.X_OK).then(
      () => true,
      () => false,
    );
    if (isExecutable) return;
  }
  throw cannotStart(program, "no such program, or it is not executable");
}

function cannotStart(
  program: string | undefined,
  reason: string,
  cause?: unknown,
): OperationalError {
  const text = `Cannot start "${program ?? ""}": ${reason}`;
  return new OperationalError(failureCode(cause), text, { cause });
}

function variablesOf(env: readonly string[]): Record<string, string> {
  return Object.fromEntries(
    env.flatMap((entry) => {
      const end = entry.indexOf("=");
      return end > 0 ? [[entry.slice(0, end), entry.slice(end + 1)]] : [];
    }),
  );
}

/** Resolves `user` or `user:group`, as names or numeric ids. Source: docker run --user. */
async function lookUpUser(text: string): Promise<{ uid: number; gid: number }> {
  // Such a task could pass off any process as its own.
  if (!HAS_PROC)
    throw new OperationalError("invalidArgument", `Cannot run as user "${text}" without /proc`);
  const [user = "", group] = text.split(":");
  const users = await readFile("/etc/passwd", "utf8").catch(unlessExhausted(""));
  const found = entryOf(users, user);
  const uid = found?.[2] ?? user;
  const groups = await readFile("/etc/group", "utf8").catch(unlessExhausted(""));
  const gid = group === undefined ? (found?.[3] ?? "0") : (entryOf(groups, group)?.[2] ?? group);
  if (/^\d+$/.test(uid) && /^\d+$/.test(gid)) return { uid: Number(uid), gid: Number(gid) };
  throw new OperationalError(
    "invalidArgument",
    `Cannot run as user "${text}": no such user or group on this node`,
  );
}

/** Returns the fields of an entry in /etc/passwd or /etc/group. */
function entryOf(table: string, nameOrId: string): readonly string[] | undefined {
  const rows = table.split("\n").map((line) => line.split(":"));
  return (
    rows.find(([name]) => name === nameOrId) ?? rows.find(([, , number]) => number === nameOrId)
  );
}
