import { ProjectFolder } from "../projects/project-folder.ts";
import { IMAGE } from "../rig/engine-image.ts";
import { rigTests } from "../rig/guard.ts";
import { Cluster } from "../skein/cluster.ts";
import { Daemon } from "../skein/daemon.ts";

const rigTest = await rigTests();

const base = {
  image: IMAGE,
  init: true,
  restart: "no",
  deploy: { update_config: { monitor: "100ms" } },
};
const shell = (script: string, more: object = {}): object => ({
  ...base,
  command: ["sh", "-c", script],
  ...more,
});
const SERVICES = {
  web: shell("sleep 9999", { ports: ["8080:80"] }),
  db: shell("sleep 9999"),
  // Compose waits only for a container that still runs.
  batch: shell("until [ -e /end ]; do sleep 0.2; done; sleep 10; exit 4", { profiles: ["batch"] }),
  passing: shell("echo result passed", { profiles: ["tests"], depends_on: ["db"] }),
  failing: shell("echo result failed; exit 3", { profiles: ["tests"], depends_on: ["db"] }),
};

const RUNNING = ["ps --services --status running", /\w+/g] as const;
const RESULT = /result \w+/g;

/** Commands whose outcome depends on ports and exits, with the parts of stdout that must agree. */
const SCRIPT: readonly (readonly [line: string, compared?: RegExp])[] = [
  ["up -d"],
  ["port web 80", /^0\.0\.0\.0:\d+$/gm],
  ["port web 81"],
  ["port --protocol udp web 80"],
  ["port db 80"],
  ["images --format json", /"(?:Repository|Tag)":"[^"]*"/g],
  ["images --format json web", /"(?:Repository|Tag)":"[^"]*"/g],
  ["up -d batch"],
  ["exec -T batch touch /end"],
  ["wait batch"],
  RUNNING,
  ["wait unknown"],
  ["stop web"],
  ["port web 80"],
  ["down"],
  ["up --exit-code-from failing failing", RESULT],
  ["up --exit-code-from failing failing", RESULT],
  ["up --exit-code-from passing passing", RESULT],
  RUNNING,
  ["up --abort-on-container-exit web failing", RESULT],
  RUNNING,
  ["up --abort-on-container-failure web failing", RESULT],
  ["up --exit-code-from unknown"],
  ["down"],
];

rigTest("differential: both tools agree on attached up, wait, port and images", async (t) => {
  await using cluster = await Cluster.up({ hosts: 3 }, { managers: 1, nodes: 2 });
  const errors: string[] = [];
  const transcriptOf = async (daemon: Daemon, tool: string): Promise<readonly string[]> => {
    const folder = await ProjectFolder.create(daemon, "shop");
    await folder.write("compose.yaml", JSON.stringify({ services: SERVICES }));
    const transcript: string[] = [];
    for (const [line, compared] of SCRIPT) {
      const { code, stdout, stderr } = await folder.attempt(`${tool} compose ${line}`);
      errors.push(`${tool} compose ${line}: ${stderr}`);
      const parts = [...((compared && stdout.match(compared)) ?? [])];
      transcript.push(`${line}: exit ${code} ${parts.sort().join()}`);
    }
    return transcript;
  };

  const [actual, expected] = await Promise.all([
    transcriptOf(cluster.daemon(1), "skein"),
    transcriptOf(new Daemon(cluster.rig.host(3)), "docker"),
  ]);

  t.deepEqual(actual, expected, errors.join("\n"));
  t.true(expected.includes("wait batch: exit 4 "));
});
