import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import type { Host } from "../rig/host.ts";
import { until } from "../rig/shell.ts";
import { MANAGER_ADDRESS } from "./fixture-host.ts";
import type { ProjectFacts } from "./project-fixture.ts";

export const HISTORY_FIXTURE = "test/fixtures/state/sixth-release.tar.gz";
export const POINTS = "/skein/volumes/shop_data/points";
const RECEIVER_PORT = 9000;
export const RECEIVER = `http://${MANAGER_ADDRESS}:${RECEIVER_PORT}`;

/** The contents of `h1/facts.json` in the fixture. The answers are from before the last rewind. */
export interface HistoryFacts extends Pick<ProjectFacts, "answers"> {
  /** By the daemons' clock. */
  readonly stoppedMs: number;
  /** Output of `LIST_FILES` at the point that the last rewind returns to. */
  readonly files: string;
  /** Name of the volume that `./more` has become. */
  readonly converted: string;
  /** Output of `skein logs shop_web`. */
  readonly logs: string;
  /** The requests that the receiver got. */
  readonly alerts: readonly string[];
}

export interface PointJson {
  readonly ID: string;
  readonly TakenAt: string;
  readonly BeforeRelease?: number;
  readonly NodeIDs: readonly string[];
}

/** Serves `RECEIVER` on the manager's host. The result lists the path and body of each request so far. */
export async function receiveAlerts(host: Host): Promise<() => readonly string[]> {
  const file = join(host.directory, "alerts");
  const script = `http.createServer(async (request, response) => {
    const body = Buffer.concat(await request.toArray());
    fs.appendFileSync(process.argv[1], request.url + " " + body + "\\n");
    response.end();
  }).listen(${RECEIVER_PORT}, "${MANAGER_ADDRESS}", () => fs.writeFileSync(process.argv[1], ""))`;
  (await host.spawn([process.execPath, "-e", script, file])).unref();
  await until("the receiver listens", () => existsSync(file));
  return () => readFileSync(file, "utf8").split("\n").slice(0, -1);
}
