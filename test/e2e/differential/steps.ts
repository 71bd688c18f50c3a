import { writeFile } from "node:fs/promises";
import type { Prng } from "../../../src/base/prng.ts";
import { publish } from "../rig/publish.ts";
import { MOUNTS, type ProjectModel, type ServiceModel } from "./project.ts";
import type { Side } from "./side.ts";

export interface Command {
  readonly verb: string;
  readonly flags: readonly string[];
  readonly service?: string | undefined;
  readonly program?: string;
  /** Both tools must print the same lines, in any order. */
  readonly printsNames?: boolean;
}

export interface StepContext {
  readonly prng: Prng;
  readonly project: ProjectModel;
  /** A random one of the enabled services. */
  readonly service: ServiceModel;
  /** Counts the steps, and serves as a new value. */
  readonly number: number;
  readonly sides: readonly Side[];
}

/** Returns a command for both tools, or makes a change and describes it. */
export type Step = (context: StepContext) => Command | string | Promise<string>;

export const up = command("up", [
  "--force-recreate",
  "--no-deps",
  "--pull=always",
  "--remove-orphans",
  "--no-build",
  "-V",
]);

const down = command("down", ["-v", "--remove-orphans", "--timeout=0", "--rmi=local"], 2);

/** Exits with 1 unless all of them are mounted. */
const LIST = "ls /one /two /data /app.conf";

const ROWS: readonly (readonly [weight: number, step: Step])[] = [
  [2, edit(({ number }) => ({ setting: number }))],
  [1, edit(({ service }) => ({ tag: service.tag === "db" ? "app" : "db" }))],
  [2, edit(({ number }) => ({ name: `s${number}` }))],
  [3, edit(({ service, prng }) => ({ scale: service.scale === 1 ? prng.pick([0, 2, 2]) : 1 }))],
  [2, edit(toggleMount)],
  [2, ({ project, number }) => `edit app.conf to ${(project.config = number)}`],
  [2, ({ project }) => `enable profile: ${(project.isProfileEnabled = !project.isProfileEnabled)}`],
  [4, ({ project, service, number }) => moveTag(project, service.tag, number)],
  [4, writeData],
  [9, up],
  [1, ({ service }) => ({ verb: "up", flags: [`--scale=${service.name}=2`] })],
  [1, ({ prng }) => ({ verb: prng.pick(["up", "down", "stop"]), flags: [], service: "unknown" })],
  [4, down],
  [2, command("up", ["--no-deps", "--quiet-pull", "--remove-orphans"], 4, ["--no-recreate"])],
  [
    1,
    ({ service, prng }) => ({ verb: "scale", flags: [`${service.name}=${prng.pick([0, 1, 2])}`] }),
  ],
  [1, command("stop", ["--timeout=1"], 2)],
  [1, command("kill")],
  [2, command("rm", ["--stop", "-v"], 2, ["--force"])],
  [1, () => ({ verb: "ps", flags: ["--services", "--status=running"], printsNames: true })],
  [1, command("start")],
  [1, command("restart")],
  [1, command("pull")],
  [1, ({ service }) => ({ verb: "exec", flags: ["-T"], service: service.name, program: LIST })],
  [
    1,
    ({ service }) => ({
      verb: "run",
      flags: ["--rm", "--quiet-pull"],
      service: service.name,
      program: LIST,
    }),
  ],
];

/** Has each step as often as its weight. */
export const STEPS = ROWS.flatMap(([weight, step]) => Array<Step>(weight).fill(step));

/** Each of `flags` has a chance of one in `odds`. */
function command(
  verb: string,
  flags: readonly string[] = [],
  odds = 4,
  fixed: readonly string[] = [],
): (context: StepContext) => Command {
  return ({ prng, service }) => ({
    verb,
    flags: [...fixed, ...flags.filter(() => prng.below(odds) === 0)],
    service: prng.below(3) === 0 ? service.name : undefined,
  });
}

function edit(changesOf: (context: StepContext) => Partial<ServiceModel>): Step {
  return (context) => {
    const [{ name }, changes] = [context.service, changesOf(context)];
    Object.assign(context.service, changes);
    return `edit ${name}: ${JSON.stringify(changes)}`;
  };
}

function toggleMount({ service, prng }: StepContext): Partial<ServiceModel> {
  const toggled = prng.pick(MOUNTS);
  return { mounts: MOUNTS.filter((each) => service.mounts.includes(each) !== (each === toggled)) };
}

export async function moveTag(
  project: ProjectModel,
  tag: string,
  version: number,
): Promise<string> {
  await publish(
    `${project.repository}:${tag}`,
    `${tag} ${version}`,
    tag === "db" ? ["/image"] : [],
  );
  return `move the tag ${tag}`;
}

/** Adds a file to every data directory of every container. */
export async function writeData({ sides, number }: StepContext): Promise<string> {
  for (const side of sides) {
    for (const { name, root, dataPaths } of await side.containers())
      for (const path of dataPaths) await writeFile(`${root}${path}/${number}-${name}`, "");
  }
  return "write data";
}

export function lineOf({ verb, flags, service, program }: Command): string {
  return [verb, flags, service ?? [], program ?? []].flat().join(" ");
}
