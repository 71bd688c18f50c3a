// Load: alone. It asserts the length of an outage.
import { condaProgram } from "../rig/conda.ts";
import { IMAGE } from "../rig/engine-image.ts";
import { rigTests } from "../rig/guard.ts";
import { Rig } from "../rig/rig.ts";
import { until } from "../rig/shell.ts";
import { SystemdHost } from "../rig/systemd-host.ts";
import { SOCKET_MOUNT, mainPid } from "../socket/checks.ts";
import { answers, trafficDuring } from "./outside-client.ts";
import { LIST_NODES, LIST_SPECS, runLogged, untilConverged } from "./systemd-swarm.ts";
import { WEB_SERVER } from "./web-service.ts";

const rigTest = await rigTests();

const MAX_OUTAGE_MS = 15_000;
/** The programs come from the host, and need its C library. */
const LIBRARIES = ["/lib", "/lib64", "/usr/bin"]
  .map((path) => `--mount type=bind,src=${path},dst=${path},ro`)
  .join(" ");

function routedService(name: string, flags = ""): string {
  return `docker service create -d --name ${name} --network front --endpoint-mode dnsrr ${flags} \\
    --constraint node.role==manager --label 'traefik.http.routers.${name}.rule=PathPrefix(\`/${name}\`)' \\
    --label traefik.http.routers.${name}.middlewares=${name} \\
    --label traefik.http.middlewares.${name}.replacepath.path=/ \\
    --label traefik.http.services.${name}.loadbalancer.server.port=80 ${WEB_SERVER}`;
}

rigTest(
  "takeover host: one host with autolock keeps a standalone Traefik and a panel that mount the socket",
  async (t) => {
    const traefik = await condaProgram("traefik");
    if (traefik === undefined)
      throw new Error("Traefik comes from conda-forge: install micromamba");
    await using rig = await Rig.up({ hosts: [{ engine: "none" }] });
    const system = await SystemdHost.up(rig.host(1));
    const url = `http://${system.host.address}`;
    const untilRouted = (name: string): Promise<void> =>
      until(`Traefik routes to ${name}`, () => answers(`${url}/${name}`), { everyMs: 200 });
    const askPanel = "docker exec $(docker ps -qf name=panel) /usr/bin/docker service ls -q";
    const key =
      await system.sh(`docker swarm init --autolock --advertise-addr ${system.host.address} >/dev/null
    docker swarm unlock-key -q`);
    await system.sh(`docker network create -d overlay --attachable front
    ${routedService("panel", `${LIBRARIES} --mount type=bind,src=/var/run/docker.sock,dst=/var/run/docker.sock`)}
    docker run -d --name traefik --restart always --network front -p 80:80 -v ${SOCKET_MOUNT} \\
      ${LIBRARIES} -v ${traefik}:/traefik:ro ${IMAGE} /traefik --entrypoints.web.address=:80 \\
      --providers.swarm.network=front --providers.swarm.refreshSeconds=2 \\
      --global.checkNewVersion=false --global.sendAnonymousUsage=false`);
    await untilRouted("panel");
    const before = await system.sh(`${LIST_NODES}; ${LIST_SPECS}`);

    const { longestGapMs } = await trafficDuring(`${url}/panel`, 100, async () => {
      await runLogged(t, system, "skein takeover host --yes");
      await untilRouted("panel");
    });
    t.log(await system.sh("journalctl -o cat -u skeind | grep 'switch step'"));
    t.log(`The outage lasted ${longestGapMs} ms`);
    t.regex(await system.sh("docker version"), /Skein/);
    t.is(await system.sh(`${LIST_NODES}; ${LIST_SPECS}`), before);
    t.not(await system.sh(askPanel), "");

    await system.sh(`kill -9 ${await mainPid(system, "skeind")}`);
    await system.sh(`echo ${key} | docker swarm unlock; ${routedService("shop")}`);
    await untilRouted("shop");
    await untilRouted("panel");
    t.is((await system.sh(askPanel)).split("\n").length, 2);

    await runLogged(t, system, "skein handback host --yes");
    t.notRegex(await system.sh("docker version"), /Skein/);
    await untilConverged(system);
    await untilRouted("shop");
    t.is((await system.sh(askPanel)).split("\n").length, 2);
    t.true(longestGapMs < MAX_OUTAGE_MS);
  },
);
