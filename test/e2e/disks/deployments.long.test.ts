import { ProjectFolder } from "../projects/project-folder.ts";
import { IMAGE } from "../rig/engine-image.ts";
import { rigTests } from "../rig/guard.ts";
import { startRegistry } from "../rig/registry.ts";
import { Rig } from "../rig/rig.ts";
import { Daemon } from "../skein/daemon.ts";
import { freeMebibytes, publishDistinct, useSmallDisk } from "./small-disk.ts";

const rigTest = await rigTests();
const DEPLOYMENTS = 100;
const DISK_MIB = 300;
const IMAGE_MIB = 8;

/** `noisy` writes up to 3 MB a second. */
const project = (image: string): string => `services:
  app:
    image: ${image}
    restart: always
    network_mode: host
    volumes: [data:/data]
    deploy: { update_config: { monitor: 1ms } }
  noisy:
    image: ${IMAGE}
    pull_policy: never
    restart: always
    command: [sh, -c, "while :; do printf '%0300000d' 0; sleep 0.1; done"]
volumes: { data: {} }
`;

rigTest(
  "disks: 100 images and an endless log fit on a small disk, and a rollback works",
  async (t) => {
    t.timeout(1_800_000);
    await using rig = await Rig.up({ hosts: [{ engine: "local" }] });
    const host = rig.host(1);
    const [disk, registry, daemon] = [
      await useSmallDisk(host, DISK_MIB),
      await startRegistry(host),
      new Daemon(host),
    ];
    await daemon.start();
    await daemon.must("init", "--advertise-addr", host.address);
    const folder = await ProjectFolder.create(daemon, "shop");
    const used: number[] = [];

    for (let number = 1; number <= DEPLOYMENTS; number++) {
      const unpublish = await publishDistinct(host, `${registry}/app:${number}`, IMAGE_MIB);
      await folder.write("compose.yaml", project(`${registry}/app:${number}`));
      await folder.run("skein up");
      await unpublish(); // A rollback must find the image on the node.
      if (number === 1) await folder.run("skein compose exec -T app cp /payload /data/first");
      used.push(DISK_MIB - (await freeMebibytes(disk)));
      if (number % 10 === 0)
        console.log(`${number} deployments, MiB used: ${used.slice(-10).join(" ")}`);
    }

    t.true(Math.max(...used) < 0.95 * DISK_MIB);
    // No container has this image any more.
    await folder.run(`skein compose rollback --to ${DEPLOYMENTS - 8}`);
    t.is(
      await folder.run("skein compose exec -T app head -qn1 /payload /data/first"),
      `${registry}/app:${DEPLOYMENTS - 8}\n${registry}/app:1\n`,
    );
  },
);
