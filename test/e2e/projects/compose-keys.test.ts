import { ProjectFolder } from "./project-folder.ts";
import { IMAGE } from "../rig/engine-image.ts";
import { rigTests } from "../rig/guard.ts";
import { Cluster } from "../skein/cluster.ts";

const rigTest = await rigTests();

const FILE = `x-idle: &idle
  image: ${IMAGE}
  init: true
  command: sleep 999
  deploy: { update_config: { monitor: 200ms } }
services:
  web:
    <<: *idle
    entrypoint: []
    links: ["db:database"]
    env_file: web.env
    secrets: [empty]
    tmpfs: /scratch:uid=7,exec,size=1m
    post_start: [{ command: touch /scratch/started }]
    platform: linux/${process.arch === "x64" ? "amd64" : process.arch}
  db:
    <<: *idle
    container_name: pg
    volumes: [/data]
    environment: [RELEASE=one]
    mem_limit: 64m
    memswap_limit: 64m
  on-host: { <<: *idle, network_mode: host, ports: ["8080:80"] }
  alone: { <<: *idle, network_mode: none }
secrets:
  empty: { file: empty }
networks:
  default: { driver: bridge }
`;

rigTest("up: aliases, network modes, mounts and limits behave as under Compose", async (t) => {
  await using cluster = await Cluster.up({ hosts: 1 }, { managers: 1, nodes: 1 });
  const folder = await ProjectFolder.create(cluster.daemon(1), "keys");
  await folder.write("compose.yaml", FILE);
  await folder.write("empty", "");
  await folder.write("web.env", 'TEMPLATE="{{ user }}"');
  const containerOf = async (name: string): Promise<string> =>
    (await folder.run(`docker ps -q -f label=com.docker.swarm.service.name=keys_${name}`)).trim();
  const inside = async (name: string, line: string): Promise<string> =>
    (await folder.run(`docker exec ${await containerOf(name)} ${line}`)).trim();

  await folder.run("skein up");

  for (const name of ["pg", "database", "keys-web-1"]) await inside("web", `ping -c1 ${name}`);
  t.is(await inside("web", "ls /scratch"), "started");
  t.is(await inside("web", "stat -c%s /run/secrets/empty"), "0");
  t.regex(await inside("web", "env"), /^TEMPLATE=\{\{ user \}\}$/m);
  t.regex(
    await inside("web", "grep /scratch /proc/mounts"),
    /^(?!.*noexec)tmpfs .*size=1024k,uid=7/,
  );
  t.is(
    await inside("on-host", "readlink /proc/self/ns/net"),
    (await folder.run("readlink /proc/self/ns/net")).trim(),
  );
  const pingHost = `ping -c1 -W2 ${cluster.daemon(1).host.address}`;
  await inside("web", pingHost);
  await t.throwsAsync(inside("alone", pingHost), { message: /100% packet loss|unreachable/ });
  await t.throwsAsync(inside("alone", "ping -c1 db"), { message: /bad address/ });
  t.notRegex(await folder.run("skein up"), /updat/i);

  await inside("db", "touch /data/kept");
  const before = await containerOf("db");
  await folder.replace("compose.yaml", "RELEASE=one", "RELEASE=two");
  await folder.run("skein up");

  t.not(await containerOf("db"), before);
  t.is(await inside("db", "ls /data"), "kept");
  t.regex(await folder.run("skein service inspect keys_db"), /"SwapBytes": 0/);
  await folder.run("skein down -v");
  t.notRegex(await folder.run("docker volume ls -q"), /keys_/);
});
