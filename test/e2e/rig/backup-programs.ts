import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdir } from "node:fs/promises";
import { dirname, join } from "node:path";
import { condaProgram } from "./conda.ts";
import { trixieProgram } from "./newer-engine.ts";
import { environment, until } from "./shell.ts";

/** Without credentials, restic would ask a cloud's metadata service for some. */
export const S3_CREDENTIALS = {
  AWS_ACCESS_KEY_ID: "skein-test",
  AWS_SECRET_ACCESS_KEY: "skein-test-secret",
} as const;

export interface S3Server {
  /** The bucket, in restic's notation. */
  readonly repository: string;
  stop(): Promise<void>;
}

/** Returns the path of a cached program from conda-forge, or from Debian 13 without micromamba. */
export async function backupProgram(name: "restic" | "rclone"): Promise<string> {
  return (await condaProgram(name)) ?? trixieProgram(name, `usr/bin/${name}`);
}

/** Puts restic on the search path of this process, and of the daemons that it starts afterwards. */
export async function useRestic(): Promise<string> {
  const program = await backupProgram("restic");
  for (const name of ["PATH", "RIG_PROGRAMS"])
    process.env[name] = [dirname(program), process.env[name]].filter(Boolean).join(":");
  return program;
}

/**
 * Serves `directory`/bucket on a free port of `address`. `wrap` can move the server into a host's
 * network. Needs micromamba, because Debian's rclone has no S3 server.
 */
export async function serveS3(
  directory: string,
  address = "127.0.0.1",
  wrap: (argv: readonly string[]) => readonly string[] = (argv) => argv,
): Promise<S3Server> {
  await mkdir(join(directory, "bucket"), { recursive: true });
  const [program = "", ...args] = wrap([
    ...[await backupProgram("rclone"), "serve", "s3", directory, "--config", "/dev/null"],
    ...["--addr", `${address}:0`, "--auth-key", Object.values(S3_CREDENTIALS).join(",")],
  ]);
  const server = spawn(program, args, { env: environment(), stdio: ["ignore", "ignore", "pipe"] });
  const closed = once(server, "close");
  let log = "";
  server.stderr.setEncoding("utf8").on("data", (text: string) => (log += text));
  const url = (): string | undefined => /(http:\/\/\S+:\d+)\//.exec(log)?.[1];
  await until("rclone listens", () => {
    if (server.exitCode !== null) throw new Error(`rclone exited: ${log}`);
    return url() !== undefined;
  });
  return {
    repository: `s3:${url() ?? ""}/bucket`,
    async stop() {
      server.kill("SIGKILL");
      await closed;
    },
  };
}
