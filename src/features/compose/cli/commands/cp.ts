import { basename, posix } from "node:path";
import type { Service } from "../../../../cli/engine-api/service.ts";
import { defineCommand, refuse } from "../../../../cli/command.ts";
import { ExitError } from "../../../../cli/exit.ts";
import { switchFlag } from "../../../../cli/flags/flag.ts";
import { PROJECT_FLAGS } from "../project/project-flags.ts";
import { startDocker, withDockerHost } from "../../../images/cli/docker-cli.ts";
import { INDEX_FLAG, containerIdOf, deployedService, runningTasks } from "../project/containers.ts";

/** A local path with a colon must begin with a dot or a slash. */
const SERVICE_PREFIX = /^\w[\w.-]*(?=:)/;

export const cp = defineCommand({
  name: "cp",
  usage: "[OPTIONS] [SERVICE:]SOURCE [SERVICE:]TARGET",
  summary: "Copy files between a service and this machine",
  details:
    "Copies from the first replica, or to all of them. Paths follow the rules of docker cp, " +
    "which must be installed. A local path of - means a tar archive on stdin or stdout.",
  examples: [
    ["skein compose cp db:/tmp/dump.sql .", "Fetch a file"],
    ["skein compose cp ./fixtures web:/tmp", "Send a directory"],
  ],
  seeAlso: ["skein volume export   save a whole volume"],
  arity: { least: 2, most: 2 },
  flags: {
    ...PROJECT_FLAGS,
    archive: switchFlag("archive", "Copy owners and groups too", { short: "a" }),
    followLink: switchFlag("follow-link", "Follow a symbolic link in SOURCE", { short: "L" }),
    index: { ...INDEX_FLAG, describe: "Use only the replica with this number" },
  },
  run: async (context, flags, paths) => {
    const [from, to] = paths.map((path) => SERVICE_PREFIX.exec(path)?.[0]);
    if ((from === undefined) === (to === undefined) || paths.some((path) => /^$|:$/.test(path)))
      refuse("one of SOURCE and TARGET must be SERVICE:PATH, and the other a local path");
    if (context.client.hasToken)
      refuse("cp does not work with SKEIN_TOKEN: pipe the files through 'skein compose exec'");
    const service = await deployedService(context, flags, from ?? to ?? "");
    const containers = (await runningTasks(context, service, flags.index)).map(containerIdOf);
    const isPiped = paths[0] === "-";
    if (isPiped && containers.length > 1)
      refuse("stdin can be copied to only one replica: choose it with --index");
    const input = isPiped ? (context.streamInput?.() ?? refuse("pipe a tar archive to stdin")) : "";
    const options = [`-a=${flags.archive === true}`, `-L=${flags.followLink === true}`];
    await withDockerHost(context, async (host) => {
      for (const id of to === undefined ? containers.slice(0, 1) : containers) {
        const operands = paths.map((path) => path.replace(SERVICE_PREFIX, id));
        const docker = startDocker(context, {
          host,
          input,
          args: ["cp", ...options, "--", ...operands],
        });
        const print = async (): Promise<void> => {
          for await (const chunk of docker.stdout) await context.stdout.writeBytes(chunk as Buffer);
        };
        const [code] = await Promise.all([docker.exitCode, print()]);
        if (code !== 0) throw new ExitError("", code);
      }
    });
    const [source = "", target = ""] = paths.map((path) => path.replace(/^\w[\w.-]*:/, ""));
    if (to !== undefined && !isInVolume(service, posix.join("/", target, basename(source))))
      context.stderr.write(
        `${target} is not in a volume: the copy is lost when ${to} restarts, because it gets a new container\n`,
      );
  },
});

function isInVolume({ Spec: spec }: Service, path: string): boolean {
  return (spec.TaskTemplate.ContainerSpec?.Mounts ?? []).some(
    ({ Type: type, Target: target }) =>
      type !== "tmpfs" && `${path}/`.startsWith(posix.join(target, "/")),
  );
}
