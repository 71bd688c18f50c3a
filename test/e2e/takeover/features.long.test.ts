import { join } from "node:path";
import { GATES } from "../../../src/model/node/feature-gate.ts";
import { IMAGE } from "../rig/engine-image.ts";
import { rigTests } from "../rig/guard.ts";
import type { Host } from "../rig/host.ts";
import { DEFAULT_ENGINE, RECENT_ENGINE } from "../rig/newer-engine.ts";
import { startRegistry } from "../rig/registry.ts";
import { Rig } from "../rig/rig.ts";
import { until } from "../rig/shell.ts";
import { Daemon } from "../skein/daemon.ts";
import { DockerSwarm } from "./scene.ts";
import { IDLE } from "./workload.ts";
import { useRestic } from "../rig/backup-programs.ts";
import { addressOf } from "../rig/network.ts";
import { Chat } from "../sick/chat.ts";

const rigTest = await rigTests();

const CREATE = "service create -d --no-resolve-image --stop-signal KILL";
const STACK = "com.docker.stack.namespace=shop";
const REMOVE = "service rm shop_app";

type Use = readonly [begin: string, end: string, refusal?: string];

async function pushImage(host: Host): Promise<string> {
  const image = `${await startRegistry(host)}/app:1`;
  await host.docker("tag", IMAGE, image);
  await host.docker("push", image);
  return image;
}

/** The type makes each new gate need a row. A refusal names the feature's title by default. */
function usesOf(
  deployer: string,
  pushed: string,
  stored: string,
  { location, chatUrl }: { readonly location: string; readonly chatUrl: string },
): Record<Exclude<keyof typeof GATES, "volumeHomes" | "dataGroups">, Use> {
  const create = (flags: string, image = pushed): string =>
    `${CREATE} --name shop_app ${flags} ${image} sleep 9999`;
  return {
    portAddresses: [create("--publish 127.0.0.1:8080:80"), REMOVE],
    clusterEncryption: ["swarm update --encrypt", "swarm update --encrypt=false"],
    canaries: [create("--update-canary 1"), REMOVE],
    atMostOne: [create("--at-most-one"), REMOVE],
    standby: [create("--standby manual --mount src=shop_data,dst=/data"), REMOVE],
    history: [create("--history 1d --mount src=shop_data,dst=/data"), REMOVE],
    origins: [create('--container-label skein.origins={"shop_files.dir":"/srv/files"}'), REMOVE],
    poolSize: [create("--pool-size 1g"), REMOVE],
    confirmedReplies: [create(`--label ${STACK} --route shop.test --confirm`), REMOVE],
    autoscaling: [create("--autoscale 1..2 --autoscale-cpu 0.5"), REMOVE],
    containerOptions: [create("--shm-size 8M"), REMOVE],
    schedules: [create("--mode replicated-job --schedule @yearly"), REMOVE, "schedules"],
    runTimeouts: [create("--mode replicated-job --schedule @yearly --schedule-timeout 1h"), REMOVE],
    entry: [create("--run-on entry", stored), REMOVE],
    entryNames: [create("--run-on entry --label skein.entry.zone=shop.test", stored), REMOVE],
    hooks: [create("--container-label skein.pre-stop=[]"), REMOVE],
    oneOffJobs: [create("--mode replicated-job --label skein.one-off=detached"), REMOVE],
    imageStore: [create("", stored), REMOVE, "image store"],
    backups: [`backups enable ${location}`, "backups disable", "no backups"],
    alerts: [`alerts set ${chatUrl}`, "alerts off", "no alerts"],
    chatFormats: [`alerts set --receiver teams ${chatUrl}`, "alerts off", "no alerts"],
    tokens: ["token create --role viewer ci", "token revoke ci"],
    deployers: [`-H ${deployer} ${create(`--label ${STACK} --container-label ${STACK}`)}`, REMOVE],
    previews: [create("--label skein.preview=pr.test"), REMOVE],
    fixedAddresses: [create("--network fixed --label skein.address=172.30.0.9"), REMOVE],
    hostBridges: [
      "network create -d bridge --label io.skein.bridge=proxy --label io.skein.bridge-node=n1 shop_proxy",
      "network rm shop_proxy",
      "host's bridges",
    ],
    routeSettings: [create("--route-allow 192.0.2.1"), REMOVE],
    proxy: [
      `proxy enable --detach --acme-directory https://127.0.0.1/unused --image ${stored}`,
      "proxy disable",
    ],
  };
}

rigTest(
  "hand-back: each gated feature is refused while in use, and no longer afterwards",
  async (t) => {
    await useRestic();
    await using rig = await Rig.up({ hosts: 1 });
    const host = rig.host(1);
    const deployer = `unix://${join(host.directory, "deployer.sock")}`;
    const daemon = new Daemon(host, ["-H", `${deployer},role=deployer,stack=shop`]);
    const skein = (line: string): Promise<string> => daemon.must(...line.split(/ +/));
    await daemon.start();
    await skein(`init --advertise-addr ${host.address}`);
    await until("the node is ready", async () => (await skein("node ls")).includes("Ready"));
    await skein("network create --subnet 172.30.0.0/24 fixed");
    const [stored] = /127\.0\.0\.1:2378\S+/.exec(await skein(`image push ${IMAGE}`))!;

    const chat = new Chat();
    t.teardown(() => chat.close());
    const uses = usesOf(deployer, await pushImage(host), stored, {
      location: join(host.directory, "backups"),
      chatUrl: await chat.listen(addressOf(rig.slot, 254)),
    });
    for (const [name, [begin, end, refusal]] of Object.entries(uses)) {
      await skein(begin);
      const { stdout, stderr } = await daemon.skein("handback", "host", "--plan");
      t.regex(
        stdout,
        new RegExp(`REFUSED .*${refusal ?? GATES[name as keyof typeof GATES].feature.title}`),
      );
      t.regex(stderr, /nothing was changed/);
      await skein(end);
    }

    await until(
      "the plan has no refusal",
      async () => (await daemon.skein("handback", "host", "--plan")).code === 0,
    );
    t.regex(await skein("handback host --yes"), /Docker runs this host/);
  },
);

rigTest(
  "hand-back: two managers and a worker with homes finish, and can be taken over again",
  async (t) => {
    // Under a leader on 20.10, the second pilot would wait for a snapshot: a known limit in the manual.
    const engines = [RECENT_ENGINE, "newer", DEFAULT_ENGINE] as const;
    await using swarm = await DockerSwarm.up({ engines, managers: 2 });
    const flags = "--name db --replicas 3 --mount src=db{{.Task.Slot}},dst=/db --mount dst=/cache";
    const image = await pushImage(swarm.rig.host(1));
    await swarm.cli(...`${CREATE} ${flags}`.split(" "), image, "sh", "-c", IDLE);
    const before = await swarm.placement(3);
    for (const number of [1, 2, 3]) await swarm.takeover(number);
    await swarm.cli("swarm", "update", "--volumes", "home");

    for (const number of [3, 2, 1]) t.regex(await swarm.handback(number), /homes of volumes/);
    t.deepEqual(await swarm.placement(3), before);
    for (const number of [1, 2, 3]) await swarm.takeover(number);
    t.deepEqual(await swarm.placement(3), before);
  },
);
