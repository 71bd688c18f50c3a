import { writeFile } from "node:fs/promises";
import type { Prng } from "../../../src/base/prng.ts";
import { publish } from "../rig/publish.ts";
import { MOUNTS, TAGS, type ProjectModel, type ServiceModel } from "./project.ts";
import type { Side } from "./side.ts";

export interface Command {
  readonly verb: string;
  readonly flags: readonly string[];
  readonly service?: string | undefined;
  readonly program?: string;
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

const ROWS: readonly (readonly [weight: number, step: Step])[] = [
  [2, ({ service, number }) => `set ${service.name} to ${(service.setting = number)}`],
  [2, ({ project, number }) => `edit app.conf to ${(project.config = number)}`],
  [1, ({ service, prng }) => `give ${service.name} the tag ${(service.tag = prng.pick(TAGS))}`],
  [2, ({ service, number }) => `rename ${service.name} to ${(service.name = `s${number}`)}`],
  [
    3,
    ({ service, prng }) => `scale ${service.name} to ${(service.scale = prng.pick([0, 1, 2, 2]))}`,
  ],
  [
    2,
    ({ project }) =>
      `enable the profile: ${(project.isProfileEnabled = !project.isProfileEnabled)}`,
  ],
  [2, toggleMount],
  [4, ({ project, service, number }) => moveTag(project, service.tag, number)],
  [4, writeData],
  [10, up],
  [1, () => ({ verb: "up", flags: [], service: "unknown" })],
  [
    4,
    (context) => ({
      ...command("down", ["-v", "--remove-orphans"], 2)(context),
      service: undefined,
    }),
  ],
];

/** Has each step as often as its weight. */
export const STEPS = ROWS.flatMap(([weight, step]) => Array<Step>(weight).fill(step));

/** Each flag has a chance of one in `odds`. */
function command(
  verb: string,
  flags: readonly string[] = [],
  odds = 4,
): (context: StepContext) => Command {
  return ({ prng, service }) => ({
    verb,
    flags: flags.filter(() => prng.below(odds) === 0),
    service: prng.below(3) === 0 ? service.name : undefined,
  });
}

function toggleMount({ service, prng }: StepContext): string {
  const toggled = prng.pick(MOUNTS);
  service.mounts = MOUNTS.filter((each) => service.mounts.includes(each) !== (each === toggled));
  return `mount [${service.mounts.join(" ")}] in ${service.name}`;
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
