import { rigTests } from "../rig/guard.ts";
import { Rig } from "../rig/rig.ts";
import { until } from "../rig/shell.ts";
import { SystemdHost } from "../rig/systemd-host.ts";
import { SSH_PORT, createSshClient, installSsh, serveSsh } from "./ssh-server.ts";
import { LIST_NODES, LIST_TASKS, runLogged, untilConverged } from "./systemd-swarm.ts";
import { WEB_SERVER, webClient } from "./web-service.ts";

const rigTest = await rigTests();

const PILOT_PORT = 2399;
const FIREWALL = `nft 'table inet site { chain out { type filter hook output priority 0; tcp dport ${PILOT_PORT} drop; }; }'`;
/** The command after each host fails once, for h2. */
const ALL = `host --all --yes --pilot-port ${PILOT_PORT} --ssh 'root@{address}:${SSH_PORT}' \\
  --before 'echo -$NODE_HOSTNAME >> /root/balancer' \\
  --after '[ $NODE_HOSTNAME = h2 ] && mkdir /root/failed && exit 3; echo +$NODE_HOSTNAME >> /root/balancer'`;
const NO_ENGINE = { engine: "none" } as const;

rigTest(
  "--all: switches a manager and two workers that cannot reach the pilot, and continues after a failure",
  async (t) => {
    await installSsh();
    await using rig = await Rig.up({ hosts: [NO_ENGINE, NO_ENGINE, NO_ENGINE] });
    const up = (number: number): Promise<SystemdHost> => SystemdHost.up(rig.host(number));
    const [manager, ...workers] = await Promise.all([up(1), up(2), up(3)]);
    const { address } = manager.host;
    await createSshClient(manager);
    const token = await manager.sh(`docker swarm init --advertise-addr ${address} >/dev/null
    docker swarm join-token -q worker`);
    for (const worker of workers)
      await worker.sh(`${FIREWALL}; docker swarm join --token ${token} ${address}`);
    const create = "docker service create -d --network front --endpoint-mode dnsrr";
    await manager.sh(`docker network create -d overlay front
    ${create} --name web --mode global ${WEB_SERVER}
    ${create} --name db --restart-condition none --mount src=data,dst=/data --constraint node.role==worker ${WEB_SERVER}`);
    await untilConverged(manager);
    await manager.sh(
      `${create} --name client --mode global --mount src=log,dst=/log ${webClient(0.05, "/log/requests")}`,
    );
    await untilConverged(manager);
    const readLogs = async (): Promise<string[]> => {
      const read = (each: SystemdHost): Promise<string> =>
        each.sh("cat /var/lib/docker/volumes/log/_data/requests");
      return (await Promise.all([manager, ...workers].map(read))).flatMap((text) =>
        text.split("\n"),
      );
    };
    const before = await manager.sh(`${LIST_NODES}; ${LIST_TASKS}`);

    await serveSsh(workers[0], manager);
    const refused = await manager.attempt(`skein takeover ${ALL}`);
    t.regex(refused.stderr, /h3: .*Connection refused[^]*changed nothing/);
    await serveSsh(workers[1], manager);

    await workers[1].sh("mv /usr/sbin/nft /root");
    const unfit = await manager.attempt(`skein takeover ${ALL}`);
    t.regex(unfit.stdout, /h3 \| +REFUSED +Skein cannot run overlay networks/);
    t.regex(unfit.stderr, /Nothing was changed on h1, h2, h3/);
    t.notRegex(await manager.sh("docker version"), /Skein/);
    await workers[1].sh("mv /root/nft /usr/sbin");

    const stopped = await manager.attempt(`skein takeover ${ALL}`);
    t.log(stopped.stdout);
    t.regex(stopped.stderr, /--after ended with status 3\nStopped at host h2/);
    await runLogged(t, manager, `skein takeover ${ALL}`);
    for (const each of [manager, ...workers]) t.regex(await each.sh("docker version"), /Skein/);
    await untilConverged(manager);
    t.is(await manager.sh(`${LIST_NODES}; ${LIST_TASKS}`), before);

    await runLogged(t, manager, `skein handback ${ALL}`);
    for (const each of [manager, ...workers]) t.notRegex(await each.sh("docker version"), /Skein/);
    await untilConverged(manager);
    await until(
      "all nodes are as before",
      async () => (await manager.sh(`${LIST_NODES}; ${LIST_TASKS}`)) === before,
    ).catch(async (error: unknown) => {
      t.log(before);
      t.log(await manager.sh(`${LIST_NODES}; docker service ps --no-trunc client db web`));
      throw error;
    });
    t.is(
      await manager.sh("xargs < /root/balancer"),
      "-h1 +h1 -h2 +h2 -h3 +h3 -h2 +h2 -h3 +h3 -h1 +h1",
    );
    const lines = await readLogs();
    const failures = lines.filter((line) => line !== "ok");
    t.log(`${failures.length} of ${lines.length} requests failed`);
    t.deepEqual(failures, []);
  },
);
