import { writeFile } from "node:fs/promises";
import { basename } from "node:path";
import { IMAGE } from "../rig/engine-image.ts";
import type { Outcome } from "../rig/shell.ts";
import { ANONYMOUS_PATHS, enabledServices, type ProjectModel } from "./project.ts";
import { filesIn, type Side } from "./side.ts";
import type { Command } from "./steps.ts";

export interface Oracle {
  readonly project: ProjectModel;
  readonly side: Side;
  /** The last seen files of each anonymous volume, by `SERVICE.N/PATH`. */
  readonly anonymous: Map<string, readonly string[]>;
}

interface Invocation extends Command {
  readonly files: ProjectModel;
}

export type Run = (command: Invocation) => Promise<Outcome>;

/** Makes `docker compose` do what Skein is meant to do, so that nothing is exempt from the comparison. */
type Adapter = (command: Invocation, run: Run, oracle: Oracle, skein: Outcome) => Promise<Outcome>;

/**
 * The intended differences, by the first cell of their row in docs/reference/projects.md. The generated
 * projects have no jobs, conditions or network settings.
 */
export const DIFFERENCES: Readonly<Record<string, Adapter | undefined>> = {
  "`up`": (command, run) =>
    run(command.verb === "up" ? { ...command, flags: ["--detach", ...command.flags] } : command),
  "a completed job": undefined,
  "no `restart`": withDefaultRestart,
  "`service_healthy` without a check": undefined,
  "a changed network": undefined,
  "an edited read-only file": ({ files, ...command }, run) =>
    run({ ...command, files: { ...files, configName: `app.${files.config}.conf` } }),
  "a renamed service with data": refuseSecondWriter,
  "an anonymous volume": keepAnonymousVolumes,
  "data on two nodes": undefined, // See `followAdvice`.
  "`start`, `restart`": refuseUndeployed,
  "`down`": downOtherProfiles,
  "`down SERVICE`": keepNetwork,
  "`down -v SERVICE`": downOwnVolumes,
};

function withDefaultRestart(
  ...[{ files, ...command }, run]: Parameters<Adapter>
): Promise<Outcome> {
  const services = files.services.map((each) => ({
    ...each,
    restart: each.restart ?? "on-failure",
  }));
  return run({ ...command, files: { ...files, services } });
}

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
  const names = command.service
    ? [command.service]
    : enabledServices(project).map(({ name }) => name);
  const before = await Promise.all(names.map((name) => side.mountsOf(name)));
  const outcome = await run(command);
  const isRenewed = command.flags.includes("-v") || command.flags.includes("-V");
  for (const [index, name] of isRenewed ? names.entries() : []) {
    // `rm` deletes only the volumes of the containers that it removes.
    const removed = (await side.mountsOf(name)) ? [] : (before[index] ?? []);
    for (const key of anonymous.keys()) {
      const isReached = command.verb !== "rm" || removed.some((path) => key.endsWith(path));
      if (key.startsWith(`${name}.`) && isReached) anonymous.delete(key);
    }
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
    const paths = await side.mountsOf(name);
    if (!paths?.some((path) => deleted.includes(`${path.slice(1)}:${path}`)))
      await run({ ...command, verb: "rm", flags: ["--stop", "--force"], service: name });
  }
  return outcome;
}

/** Compose keeps a network only while a running container uses it. */
async function keepNetwork(
  ...[command, run, { side, project }]: Parameters<Adapter>
): Promise<Outcome> {
  if (command.verb !== "down" || !command.service) return run(command);
  const name = `${project.name}_default`;
  await side.folder.attempt(`docker run -d --name ${name} --network ${name} ${IMAGE} sleep 600`);
  return run(command).finally(() => side.folder.attempt(`docker rm -f ${name}`));
}

async function downOwnVolumes(
  ...[command, run, { side, project }]: Parameters<Adapter>
): Promise<Outcome> {
  const { service, flags } = command;
  if (command.verb !== "down" || !service || !flags.includes("-v")) return run(command);
  const paths = await side.mountsOf(service);
  const outcome = await run({ ...command, flags: flags.filter((flag) => flag !== "-v") });
  for (const path of paths ?? [])
    await side.folder.attempt(`docker volume rm ${project.name}_${path.slice(1)}`);
  return outcome;
}

/** Compose has no trace of a deployed service without replicas, so Skein's status counts if there is no container. */
async function refuseUndeployed(
  ...[command, run, { side, project }, skein]: Parameters<Adapter>
): Promise<Outcome> {
  if (!["start", "restart"].includes(command.verb)) return run(command);
  const names = command.service
    ? [command.service]
    : enabledServices(project).map(({ name }) => name);
  for (const name of names) if (await side.mountsOf(name)) return run(command);
  if (skein.code === 0) await run(command);
  return skein;
}

/** Moves a volume to h1 if `up` has refused, before any change, to join data of two nodes. */
export async function followAdvice({ stderr }: Outcome, { folder }: Side): Promise<boolean> {
  const [, volume] = /(\S+) (?:has its data|keeps \w+) on h2.*skein volume move/.exec(stderr) ?? [];
  if (volume === undefined) return false;
  await folder.run(`skein volume move ${volume} h1`);
  // A move leaves the old copies, also of volumes that move along.
  for (const key of ["one", "two"])
    await folder.attempt(`skein volume rm --yes --superseded ${basename(folder.path)}_${key}`);
  return true;
}
