import { once } from "node:events";
import { connect, createServer } from "node:net";
import { join } from "node:path";
import { ProjectFolder } from "../test/e2e/projects/project-folder.ts";
import { IMAGE } from "../test/e2e/rig/engine-image.ts";
import type { Host } from "../test/e2e/rig/host.ts";
import { until } from "../test/e2e/rig/shell.ts";
import { Cluster } from "../test/e2e/skein/cluster.ts";
import { Daemon } from "../test/e2e/skein/daemon.ts";
import { compare } from "./swarm/statistics.ts";

const ROUND_TRIP_MS = 50;
/** The first services depend on each other in a chain. The last of them gets the change. */
const CHAIN_LENGTH = 4;

interface Side {
  readonly program: "skein" | "docker";
  readonly host: Host;
  readonly folder: ProjectFolder;
  readonly image: string;
}

/**
 * Times one project under `skein compose` and `docker compose`, each on its own host.
 * `--services 5,50` sets the sizes. A size above 20 gets one round, unless `--rounds` is given.
 */
export async function benchProjects(
  rounds: number,
  print: (text: string) => void,
): Promise<unknown> {
  const { argv } = process;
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
    host: daemon.host,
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
    const [ours, theirs]: [Timings, Timings] = [{}, {}];
    const traffic: Record<string, unknown> = {};
    for (let round = 0; round < (size > 20 && !argv.includes("--rounds") ? 1 : rounds); round++) {
      await timeCommands(skein, size, ours, async () => {
        for (const command of ["up", "ps"])
          traffic[command] ??= await countTraffic(manager, skein, command);
      });
      await timeCommands(docker, size, theirs);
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
  { program, host, folder, image }: Side,
  size: number,
  timings: Timings,
  whileRunning?: () => Promise<void>,
): Promise<void> {
  const time = async (row: string, work: () => Promise<unknown>): Promise<void> => {
    const startMs = performance.now();
    await work();
    (timings[row] ??= []).push(Math.round(performance.now() - startMs));
  };
  const command = (line: string) => () => folder.run(`${program} compose ${line}`);
  const allRun = async (): Promise<boolean> =>
    (await host.containerIds({ name: ["shop"] })).length >= size;
  await folder.write("compose.yaml", composeFile(image, size, 1));
  await Promise.all([
    time("first up", command("up -d")),
    time("all containers run", () => until("all run", allRun, { withinMs: 300_000, everyMs: 250 })),
  ]);
  for (let count = 0; count < 3; count++) {
    await time("unchanged up", command("up -d"));
    await time("ps", command("ps"));
  }
  await whileRunning?.();
  await folder.write("compose.yaml", composeFile(image, size, 2));
  await time("one change", command("up -d"));
  await time("down", command("down"));
  await until("the containers are removed", async () => (await host.docker("ps", "-aq")) === "");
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
  let [requests, roundTrips] = [0, 0];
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
