import { once } from "node:events";
import { connect, createServer } from "node:net";
import { join } from "node:path";
import { must } from "../src/base/assert.ts";
import { ProjectFolder } from "../test/e2e/projects/project-folder.ts";
import { IMAGE } from "../test/e2e/rig/engine-image.ts";
import { until } from "../test/e2e/rig/shell.ts";
import { Cluster } from "../test/e2e/skein/cluster.ts";
import { Daemon } from "../test/e2e/skein/daemon.ts";
import { profileCommand, type CommandProfile } from "./swarm/command-profile.ts";
import { compare } from "./swarm/statistics.ts";
import { compareEdits } from "./edit-to-prompt.ts";
import { compareReleases } from "./good-release.ts";

const ROUND_TRIP_MS = 50;
/** The first services depend on each other in a chain. The last of them gets the change. */
const CHAIN_LENGTH = 4;

interface Side {
  readonly program: "skein" | "docker";
  readonly daemon: Daemon;
  readonly folder: ProjectFolder;
  readonly image: string;
}

/**
 * Times one project under `skein compose` and `docker compose`, each on its own host.
 * `--services 5,50` sets the sizes. A size above 20 gets one round, unless `--rounds` is given.
 * Prints the profile of each command. With `BASE`, it compares a release instead, or with `--edit` an edit.
 */
export async function benchProjects(
  rounds: number,
  print: (text: string) => void,
): Promise<unknown> {
  const { argv, env } = process;
  if (argv.includes("--edit"))
    return compareEdits(must(env["BASE"], "--edit needs a built checkout in BASE"), rounds, print);
  if (env["BASE"]) return compareReleases(env["BASE"], rounds);
  const sizes = argv.includes("--services") ? (argv[argv.indexOf("--services") + 1] ?? "") : "5,50";
  const hosts = [{ engine: "newer" }, { engine: "newer" }] as const;
  await using cluster = await Cluster.up({ hosts }, { managers: 1, nodes: 1 });
  const manager = cluster.daemon(1);
  const sideOf = async (
    program: Side["program"],
    daemon: Daemon,
    image = IMAGE,
  ): Promise<Side> => ({
    program,
    image,
    daemon,
    folder: await ProjectFolder.create(daemon, "shop"),
  });
  const skein = await sideOf(
    "skein",
    manager,
    (await manager.must("image", "push", IMAGE)).split("\n").at(-1),
  );
  const docker = await sideOf("docker", new Daemon(cluster.rig.host(2)));
  const results: Record<string, unknown> = {};
  for (const size of sizes.split(",").map(Number)) {
    const ours: Timings = {};
    const theirs: Timings = {};
    const traffic: Record<string, unknown> = {};
    for (let round = 0; round < (size > 20 && !argv.includes("--rounds") ? 1 : rounds); round++) {
      await timeCommands(skein, size, { timings: ours, print }, async () => {
        for (const command of ["up", "ps"])
          traffic[command] ??= await countTraffic(manager, skein, command);
      });
      await timeCommands(docker, size, { timings: theirs, print });
      print(`${size} services: ${JSON.stringify({ skein: ours, compose: theirs, traffic })}`);
    }
    const rows = Object.entries(ours).map(
      ([row, ms]) => [row, compare(ms, theirs[row] ?? [])] as const,
    );
    results[`${size} services`] = { ...Object.fromEntries(rows), traffic };
  }
  return results;
}

type Timings = Record<string, number[]>;

async function timeCommands(
  { program, daemon, folder, image }: Side,
  size: number,
  { timings, print }: { readonly timings: Timings; readonly print: (text: string) => void },
  whileRunning?: () => Promise<void>,
): Promise<void> {
  const time = async (row: string, line: string): Promise<CommandProfile> => {
    const profile = await profileCommand(daemon, () => folder.run(`${program} compose ${line}`));
    (timings[row] ??= []).push(profile.total);
    print(`${program}, ${size} services, ${row}: ${JSON.stringify(profile)}`);
    return profile;
  };
  await folder.write("compose.yaml", composeFile(image, size, 1));
  const { events } = await time("first up", "up -d");
  (timings["all containers run"] ??= []).push(events["start"]?.[1] ?? NaN);
  for (let count = 0; count < 3; count++) {
    await time("unchanged up", "up -d");
    await time("ps", "ps");
  }
  await whileRunning?.();
  await folder.write("compose.yaml", composeFile(image, size, 2));
  const change = await time("one change", "up -d");
  (timings["the changed container runs"] ??= []).push(change.events["start"]?.[1] ?? NaN);
  await time("down", "down");
  const areRemoved = async (): Promise<boolean> => (await daemon.host.docker("ps", "-aq")) === "";
  await until("the containers are removed", areRemoved);
}

function composeFile(image: string, size: number, version: number): string {
  const service = (index: number): object => ({
    image,
    init: true,
    restart: "always",
    command: ["sleep", "9999"],
    ...(index > 0 && index < CHAIN_LENGTH && { depends_on: [`s${index - 1}`] }),
    ...(index === CHAIN_LENGTH - 1 && { environment: [`VERSION=${version}`] }),
  });
  const services = Array.from(
    { length: size },
    (_, index) => [`s${index}`, service(index)] as const,
  );
  return JSON.stringify({ services: Object.fromEntries(services) });
}

/** Round trips are the longest chain of requests that each follow the response to the previous one. */
async function countTraffic(
  { socket, host }: Daemon,
  { folder }: Side,
  command: string,
): Promise<object> {
  let requests = 0;
  let roundTrips = 0;
  const server = createServer((client) => {
    const daemon = connect(socket).on("error", () => client.destroy());
    let depth = 0;
    client
      .on("error", () => undefined)
      .on("close", () => daemon.destroy())
      .pipe(daemon);
    client.on("data", (chunk: Buffer) => {
      if (!/^[A-Z]+ \//.test(chunk.toString("latin1", 0, 10))) return;
      requests++;
      depth = roundTrips + 1;
    });
    daemon.on("end", () => setTimeout(() => client.end(), ROUND_TRIP_MS));
    daemon.on("data", (chunk: Buffer) =>
      setTimeout(() => {
        roundTrips = Math.max(roundTrips, depth);
        client.write(chunk);
      }, ROUND_TRIP_MS),
    );
  });
  const path = join(host.directory, "delayed.sock");
  await once(server.listen(path), "listening");
  await folder.run(`skein -H unix://${path} compose ${command}`).finally(() => server.close());
  return { requests, roundTrips };
}
