import test from "ava";
import { openRoleScene } from "../../../../api/access/scene.ts";
import { COMPLETED, ProjectScene, script, server } from "./scene.ts";

const LANES = 3;
/** A kill after a read leaves the same writes, so only `KILL_AFTER=all` tries those, with real processes. */
const IS_FULL = process.env["KILL_AFTER"] === "all";
const KEYS = ["db", "migrate", "pool", "assets", "app"];

const isWrite = (request: string): boolean => /^(POST|DELETE)/.test(request);

/** A poll counts once between two writes. Otherwise a slower machine would have ever more requests. */
function counts(request: string, earlier: readonly string[]): boolean {
  return (
    isWrite(request) || (IS_FULL && !earlier.includes(request, earlier.findLastIndex(isWrite) + 1))
  );
}

/** Only `db` and `app` change. Each of the others must get new tasks for another reason. */
function write(scene: ProjectScene, version: string): void {
  const jobs = { migrate: COMPLETED, assets: COMPLETED };
  const services = {
    db: server(version),
    migrate: script(scene.log("migrate"), { depends_on: { db: { condition: "service_healthy" } } }),
    pool: server("0", { depends_on: { db: { condition: "service_started", restart: true } } }),
    assets: script(scene.log("assets")),
    app: server(version, { depends_on: jobs, configs: [{ source: "page", target: "page" }] }),
    [`only${version}`]: server("0"),
  };
  scene.write(services, { configs: { page: { content: version } } });
}

/** Deploys two versions, each with one run that is killed. Returns the result, and if any was killed. */
async function deploy(scene: ProjectScene, limit: number): Promise<readonly [unknown, boolean]> {
  const line = "up --remove-orphans";
  let wasKilled = false;
  for (const version of ["1", "2"]) {
    write(scene, version);
    const requests = await scene.requestsOf(line, limit, counts, IS_FULL ? "spawn" : "start");
    if (requests.length < limit) continue;
    wasKilled = true;
    await scene.run(line);
  }
  const services = await Promise.all(KEYS.map((key) => scene.service(key)));
  const result = {
    runs: scene.events.split(" ").sort(),
    versions: await scene.versions("db", "app"),
    restarts: services.map(({ Spec }) => Spec.TaskTemplate.ForceUpdate),
    tasks: (await scene.run("compose ps --format {{.Name}}")).replaceAll(scene.name, ""),
    plan: await scene.run(`${line} --plan`),
    releases: (await scene.results()).match(/succeeded|failed|running/g),
  };
  await scene.run(`down -p ${scene.name}`);
  return [result, wasKilled];
}

test("up: killed after any of its requests and repeated, it has the result of an undisturbed run", async (t) => {
  t.timeout(30 * 60_000);
  const roles = await openRoleScene(t);
  const [expected] = await deploy(new ProjectScene(roles, "calm"), Infinity);
  t.like(expected, { runs: ["assets", "assets", "migrate", "migrate"], restarts: [0, 1, 1, 1, 0] });

  let next = 1;
  const lane = async (): Promise<void> => {
    for (let wasKilled = true; wasKilled;) {
      const limit = next++;
      const outcome = await deploy(new ProjectScene(roles, `k${limit}`), limit);
      t.deepEqual(outcome[0], expected, `killed after request ${limit}`);
      wasKilled = outcome[1];
    }
  };
  // The daemon must outlast all lanes.
  await Promise.all(
    Array.from({ length: LANES }, () => t.notThrowsAsync(lane).catch(() => (next = Infinity))),
  );
  t.log(`${next - 1} runs`);
});
