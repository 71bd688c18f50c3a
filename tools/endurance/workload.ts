import { once } from "node:events";
import { get, type IncomingMessage } from "node:http";
import { ProjectFolder } from "../../test/e2e/projects/project-folder.ts";
import { IMAGE } from "../../test/e2e/rig/engine-image.ts";
import { publish } from "../../test/e2e/rig/publish.ts";
import { startRegistry } from "../../test/e2e/rig/registry.ts";
import type { Daemon } from "../../test/e2e/skein/daemon.ts";

const LOGS = "logs?stdout=1&stderr=1&follow=1";

/** A project remembers up to 200 tags, which would take most of the run to reach. */
const TAGS = 5;

/** Each round has another image, config and published port. */
const project = (image: string, round: number): string => `services:
  web:
    image: ${image}
    pull_policy: always
    restart: always
    command: [sh, -c, "httpd -h /etc; while date; do sleep 1; done"]
    ports: ["${10_000 + (round % 10_000)}:80"]
    configs: [round]
    deploy: { replicas: 2, update_config: { parallelism: 2, monitor: 100ms } }
  db:
    image: ${IMAGE}
    pull_policy: never
    restart: always
    command: [httpd, -f, -h, /etc]
    volumes: [data:/data]
  tick:
    image: ${IMAGE}
    pull_policy: never
    command: [date]
    deploy: { mode: replicated-job, labels: { skein.schedule: "*/15 * * * * *" } }
configs: { round: { content: "${round}" } }
volumes: { data: {} }
`;

/** Deploys a project, and returns a function that runs one round on it. */
export async function startWorkload(manager: Daemon): Promise<(round: number) => Promise<void>> {
  const registry = await startRegistry(manager.host);
  const folder = await ProjectFolder.create(manager, "shop");
  const deploy = async (round: number): Promise<void> => {
    const image = `${registry}/web:${round % TAGS}`;
    await publish(image, String(round));
    await folder.write("compose.yaml", project(image, round));
    await folder.run("skein up");
  };
  await deploy(0);
  const paths = [`/services/shop_web/${LOGS}`, `/services/shop_tick/${LOGS}`, "/events"];
  const lasting = await Promise.all(paths.map((path) => follow(manager, path)));
  return async (round) => {
    const brief = await Promise.all(paths.map((path) => follow(manager, path)));
    await deploy(round);
    await folder.run("skein compose run --rm -T --no-deps tick wget -qO- web/passwd db/passwd");
    await folder.run("skein compose logs --tail 5");
    for (const reader of brief) reader.destroy();
    const ended = paths.find((_, index) => lasting[index]?.destroyed);
    if (ended !== undefined) throw new Error(`the stream of ${ended} has ended`);
  };
}

async function follow({ socket }: Daemon, path: string): Promise<IncomingMessage> {
  const request = get({ socketPath: socket, path, agent: false });
  const [response] = (await once(request, "response")) as [IncomingMessage];
  if (response.statusCode !== 200) throw new Error(`${path}: status ${response.statusCode}`);
  request.on("error", () => response.destroy());
  return response.resume();
}
