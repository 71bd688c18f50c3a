import { writeFile } from "node:fs/promises";
import type { Outcome } from "../rig/shell.ts";
import { ANONYMOUS_PATHS, enabledServices, filesOf, type ProjectModel } from "./project.ts";
import { filesIn, type Side } from "./side.ts";
import type { Command } from "./steps.ts";

export interface Oracle {
  readonly project: ProjectModel;
  readonly side: Side;
  /** The last seen files of each anonymous volume, by `SERVICE.N/PATH`. */
  readonly anonymous: Map<string, readonly string[]>;
}

export type Run = (command: Command) => Promise<Outcome>;

/** Makes `docker compose` do what Skein is meant to do, so that nothing is exempt from the comparison. */
type Adapter = (command: Command, run: Run, oracle: Oracle, skein: Outcome) => Promise<Outcome>;

/**
 * The intended differences, by the first cell of their row in docs/deploy/compose.md. Those without
 * an adapter do not occur in the generated projects.
 */
export const DIFFERENCES: Readonly<Record<string, Adapter | undefined>> = {
  "`up`": (command, run) =>
    run(command.verb === "up" ? { ...command, flags: ["--detach", ...command.flags] } : command),
  "a completed job": undefined,
  "an edited read-only file": async (command, run, { side, project }) => {
    await side.write(filesOf(project, `app.${project.config}.conf`));
    return run(command);
  },
  "a renamed service with data": refuseSecondWriter,
  "an anonymous volume": keepAnonymousVolumes,
  "`down`": downOtherProfiles,
};

async function refuseSecondWriter(
  ...[command, run, { side, project }, skein]: Parameters<Adapter>
): Promise<Outcome> {
  const [, orphan] =
    /is written by service (\w+), which is not in the files/.exec(skein.stderr) ?? [];
  const isJustified =
    !command.flags.includes("--remove-orphans") &&
    !project.services.some(({ name }) => name === orphan) &&
    (await side.containers()).some(({ service }) => service === orphan);
  return isJustified ? { code: 1, stdout: "", stderr: "" } : run(command);
}

async function keepAnonymousVolumes(
  ...[command, run, { side, project, anonymous }]: Parameters<Adapter>
): Promise<Outcome> {
  const mounted = async (): Promise<readonly (readonly [key: string, directory: string])[]> =>
    (await side.containers()).flatMap(({ name, root, dataPaths }) =>
      dataPaths
        .filter((path) => ANONYMOUS_PATHS.includes(path))
        .map((path) => [name + path, root + path] as const),
    );
  for (const [key, directory] of await mounted()) anonymous.set(key, filesIn(directory));
  const outcome = await run(command);
  if (command.flags.includes("-v") || command.flags.includes("-V")) {
    const names = command.service
      ? [command.service]
      : enabledServices(project).map(({ name }) => name);
    for (const key of anonymous.keys())
      if (names.some((name) => key.startsWith(`${name}.`))) anonymous.delete(key);
  }
  for (const [key, directory] of await mounted())
    for (const file of anonymous.get(key) ?? []) await writeFile(`${directory}/${file}`, "");
  return outcome;
}

async function downOtherProfiles(
  ...[command, run, { side, project }]: Parameters<Adapter>
): Promise<Outcome> {
  const outcome = await run(command);
  if (command.verb !== "down" || command.service) return outcome;
  const enabled = enabledServices(project);
  const deleted = command.flags.includes("-v") ? enabled.flatMap(({ mounts }) => mounts) : [];
  for (const { name } of project.services.filter((each) => !enabled.includes(each))) {
    const paths = (await side.containers()).find(({ service }) => service === name)?.dataPaths;
    if (!paths?.some((path) => deleted.includes(`${path.slice(1)}:${path}`)))
      await run({ verb: "rm", flags: ["--stop", "--force"], service: name });
  }
  return outcome;
}
