import { sftpStorage } from "../backups/storage.ts";
import { addRestic, prepareBuilds } from "../entry/cloud.ts";
import { HostsScene } from "../hosts/scene.ts";
import { tagOf } from "../projects/debian-images.ts";
import { CADDY_IMAGES, importCaddy } from "../proxy/caddy-image.ts";
import { NETWORK, addressOf } from "../rig/network.ts";
import { REGISTRY_PORT, startRegistry } from "../rig/registry.ts";
import type { Chat } from "../sick/chat.ts";
import { makeBusy } from "./busy.ts";
import type { Laptop } from "./laptop.ts";
import { addDisk } from "./server.ts";
import { Shop } from "./shop.ts";

const HOSTS = 3;
const IMAGES = {
  "python:3": tagOf("python"),
  "postgres:18": tagOf("postgres18"),
  "caddy:2": CADDY_IMAGES.current,
};

/** A step's log must have the lines from before a reboot. */
const KEEP_JOURNAL = `sed -i s/volatile/persistent/ etc/systemd/journald.conf
systemctl --quiet --root=. add-wants sysinit.target systemd-journal-flush.service`;

/** Starts three hosts without Skein, and a laptop. */
export function rentHosts(node: string): Promise<HostsScene> {
  return HostsScene.up({
    count: HOSTS,
    isFresh: true,
    node,
    equip: (host) =>
      addDisk(host).then(() => `${trustRegistry(host.record.slot)}\n${KEEP_JOURNAL}`),
  });
}

/** The builder of Docker 20.10 ignores ranges, so a host with a new disk needs the URL. */
function trustRegistry(slot: number): string {
  const registry = `http://${addressOf(slot, HOSTS + 1)}:${REGISTRY_PORT}`;
  return `sed -i 's|{|{ "insecure-registries": ["${NETWORK}", "${registry}"],|' etc/docker/daemon.json`;
}

/** Follows the tutorial, without its DNS. The laptop serves the images and stores the backups. */
export async function install(
  scene: HostsScene,
  laptop: Laptop,
  chat: Chat,
  isBusy: boolean,
): Promise<Shop> {
  const registry = await publishImages(scene);
  const storage = await sftpStorage(scene.laptop);
  await scene.addLoopDevices();
  await addRestic(scene);
  const shop = new Shop(scene.folder, registry, isBusy);
  await shop.checkOut(shop.main);
  await laptop.must(`node add ${scene.systems.map(({ host }) => `root@${host.name}`).join(" ")}`);
  await laptop.must(
    `proxy enable --image ${registry}/caddy:2 --acme-directory https://127.0.0.1/unused`,
  );
  await laptop.must("up");
  if (isBusy) await makeBusy(scene, laptop);
  // Its output has the backups' key.
  await scene.sh(`skein backup enable ${storage.args.join(" ")}`);
  await laptop.must(`swarm alerts set ${await chat.listen(addressOf(scene.rig.slot, 254))}`);
  return shop;
}

async function publishImages(scene: HostsScene): Promise<string> {
  const first = scene.systems[0]!;
  const registry = await startRegistry(scene.laptop);
  await prepareBuilds(scene, ["python", "postgres18"]);
  await importCaddy([{ socketPath: first.path("/run/docker.sock") }], "current");
  await Promise.all(
    Object.entries(IMAGES).map(([name, tag]) =>
      first.sh(`docker tag ${tag} ${registry}/${name}; docker push ${registry}/${name}`),
    ),
  );
  return registry;
}
