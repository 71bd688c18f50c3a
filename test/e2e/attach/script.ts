import { IMAGE } from "../rig/engine-image.ts";
import type { Host } from "../rig/host.ts";
import { attempt, until } from "../rig/shell.ts";

/**
 * A shell command and its expected output. Without one, it must only succeed. The output of a failed
 * command is `failed: ` and its error. `eventually` repeats the command until the output matches.
 */
export type Row = readonly [
  command: string,
  expected?: string | RegExp | undefined,
  mode?: "eventually",
];

export interface Side {
  readonly host: Host;
  readonly manager: string;
  readonly worker: string;
  readonly compose?: string;
}

/** `m` and `w` are the docker CLI on the manager and the worker; `engine` bypasses the manager's skeind. */
const PRELUDE = `
m() { docker -H "unix://$MANAGER" "$@"; }
w() { docker -H "unix://$WORKER" "$@"; }
engine() { docker -H "unix://$ENGINE" "$@"; }
compose() { DOCKER_HOST="unix://$MANAGER" "$COMPOSE" -p shop "$@"; }
IDLE="--stop-signal KILL $IMAGE sleep 1000"
PING="ping -4 -c1 -W10"
NETWORKS='{{.HostConfig.NetworkMode}}:{{range $name, $_ := .NetworkSettings.Networks}} {{$name}}{{end}}'
`;

/** Runs the rows in order and returns the mismatches. */
export async function runRows(
  { host, manager, worker, compose = "" }: Side,
  rows: readonly Row[],
): Promise<string[]> {
  const env = {
    IMAGE,
    ADDRESS: host.address,
    MANAGER: manager,
    WORKER: worker,
    ENGINE: host.socketPath,
    COMPOSE: compose,
    DOCKER_CONFIG: `${host.directory}/docker-config`,
  };
  const mismatches: string[] = [];
  for (const [command, expected = /^(?!failed: )/, mode] of rows) {
    let output = "";
    const matches = async (): Promise<boolean> => {
      const { code, stdout, stderr } = await attempt(["sh", "-c", PRELUDE + command], {
        env,
        cwd: host.directory,
      });
      output = (code === 0 ? stdout : `failed: ${stderr}${stdout}`).trim();
      return typeof expected === "string" ? output === expected : expected.test(output);
    };
    await until(command, matches, { withinMs: mode ? 40_000 : 0, everyMs: 200 }).catch(() =>
      mismatches.push(`${command}\nexpected ${String(expected)}, got ${output}`),
    );
  }
  return mismatches;
}
