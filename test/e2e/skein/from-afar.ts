import { mkdir } from "node:fs/promises";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { ExecutionContext } from "ava";
import { IMAGE } from "../rig/engine-image.ts";
import { attempt, until } from "../rig/shell.ts";
import type { Cluster } from "./cluster.ts";
import type { Daemon } from "./daemon.ts";

/** Wraps a command so that it runs in a pseudo-terminal. */
const terminal = (command: string): string => `script -qefc "${command}" /dev/null`;

/** Shell commands in which `IT` is replaced with a container's id or name. */
const COMMANDS: readonly string[] = [
  "docker exec IT hostname",
  "docker exec IT sh -c 'echo out; echo err >&2; exit 7'",
  "echo in | docker exec -i IT sh -c 'cat; exit 3'",
  "docker exec -e TOKEN=verysecret IT sh -c 'echo $TOKEN | wc -c'",
  terminal("docker exec -it IT sh -c 'test -t 0 && stty size; exit 4'"),
  "docker exec -d IT touch /detached",
  "docker exec IT dd if=/dev/zero bs=1M count=32 2>/dev/null | wc -c",
  "head -c 33554432 /dev/zero | docker exec -i IT wc -c",
  "docker exec IT nothing-of-that-name",
  "docker inspect IT --format '{{.Name}} {{.State.Status}} {{.Config.Hostname}}'",
  "docker top IT -o pid,comm | grep -qw sh && echo seen",
  "timeout 3 docker attach --no-stdin --sig-proxy=false IT | head -n 1 | wc -l",
  "timeout 1 docker wait IT",
  "docker stats --no-stream --format '{{.PIDs}}' IT | grep -c '[0-9]'",
  "docker cp IT:/etc/passwd - | tar -xO",
  "docker cp IT:/nothing - ",
  'echo content > "$TMP/in" && docker cp "$TMP/in" IT:/tmp/in >/dev/null && docker exec IT cat /tmp/in',
  "docker logs IT | head -n 3",
  "timeout 2 docker logs -f IT | head -n 12 | tail -n 2",
  "docker diff IT | grep -c /tmp/in",
  "docker export IT | tar -t | grep -c ^etc/",
];

async function runShell(line: string, socket: string, temporary: string): Promise<string> {
  await mkdir(temporary, { recursive: true });
  const { code, stdout, stderr } = await attempt(["sh", "-c", line], {
    env: { DOCKER_HOST: `unix://${socket}`, DOCKER_CONFIG: temporary, TMP: temporary },
    timeoutMs: 60_000,
  });
  // script(1) sends a NUL at the end of its input, which the terminal sometimes echoes.
  return JSON.stringify({ code, out: stdout.replaceAll("^@", ""), err: stderr });
}

/**
 * Checks that container commands behave the same through remote managers as on the container's
 * engine.
 */
export async function reachFromAfar(
  t: ExecutionContext,
  cluster: Cluster,
  service: string,
  { through, worker }: { readonly through: readonly Daemon[]; readonly worker: Daemon },
): Promise<void> {
  const temporary = join(worker.host.directory, "typed");
  const [id = ""] = await cluster.containersOn(worker, service);
  const name = await worker.host.docker("inspect", id, "--format", "{{slice .Name 1}}");
  const differences: string[] = [];
  const references = [name, id, id.slice(0, 12)];
  for (const [at, line] of COMMANDS.entries()) {
    const reference = references[at % references.length] ?? name;
    // Alternate between the managers, so that each handles every kind of reference.
    const daemon = through[at % through.length];
    const [direct, remote] = await Promise.all([
      runShell(line.replaceAll("IT", name), worker.host.socketPath, join(temporary, "straight")),
      runShell(line.replaceAll("IT", reference), daemon?.socket ?? "", join(temporary, "afar")),
    ]);
    // A manager always forwards the full id, even if the client used the name.
    if (remote.replaceAll(id, name) !== direct) {
      differences.push(`${line}\n  from ${daemon?.name ?? ""} ${remote}\n  straight ${direct}`);
    }
  }
  t.is(differences.join("\n\n"), "");
  checkAudit(t, through, worker);
  await checkStandaloneContainer(t, through, worker, temporary);
  await checkDisabling(t, through, name, temporary);
}

function checkAudit(t: ExecutionContext, through: readonly Daemon[], worker: Daemon): void {
  const linesOf = (daemon: Daemon, fragment: string): readonly string[] =>
    readFileSync(daemon.logFile, "utf8")
      .split("\n")
      .filter((line) => line.includes(fragment));
  const managerLines = through.map((daemon) =>
    linesOf(daemon, "forwarded a container request to another node"),
  );
  t.true(
    managerLines.every((lines) => lines.some((line) => line.includes('"client":"local socket"'))),
  );
  const workerLines = linesOf(worker, "container request from a manager");
  t.true(workerLines.some((line) => line.includes("hostname")));
  t.true(workerLines.some((line) => line.includes("/archive?path=/etc/passwd")));
  const leaks = [...through, worker].flatMap((daemon) => linesOf(daemon, "verysecret"));
  t.deepEqual(leaks, []);
}

/** Checks that a container without a task is not reachable from other nodes. */
async function checkStandaloneContainer(
  t: ExecutionContext,
  through: readonly Daemon[],
  worker: Daemon,
  temporary: string,
): Promise<void> {
  const foreign = await worker.host.docker("run", "-d", "--name", "foreign", IMAGE, "sleep", "99");
  for (const daemon of through) {
    for (const reference of ["foreign", foreign]) {
      const output = await runShell(`docker exec ${reference} id`, daemon.socket, temporary);
      t.regex(output, /No such container/, output);
    }
  }
  await worker.host.docker("rm", "-f", "foreign");
}

async function checkDisabling(
  t: ExecutionContext,
  through: readonly Daemon[],
  name: string,
  temporary: string,
): Promise<void> {
  const [first] = through;
  const set = (to: string): Promise<string> | undefined =>
    first?.must("swarm", "update", "--remote-containers", to);
  await set("off");
  for (const { socket } of through) {
    t.regex(await runShell(`docker exec ${name} id`, socket, temporary), /this swarm forbids it/);
  }
  await set("on");
  await until("it is allowed again", async () => {
    const output = await runShell(
      `docker exec ${name} echo allowed`,
      first?.socket ?? "",
      temporary,
    );
    return output.includes("allowed\\n");
  });
}
