import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { addRestic } from "../entry/cloud.ts";
import { HostsScene } from "../hosts/scene.ts";
import { IMAGE } from "../rig/engine-image.ts";
import { rigTests } from "../rig/guard.ts";
import { sftpStorage } from "./storage.ts";

const rigTest = await rigTests();

const PROJECT = `services:
  db:
    image: ${IMAGE}
    pull_policy: never
    command: [sh, -c, 'echo rows > /data/table; exec sleep 86400']
    stop_signal: SIGKILL
    volumes: ["data:/data"]
    x-skein: { standby: auto }
  files:
    image: ${IMAGE}
    pull_policy: never
    command: [sh, -c, 'echo file > /files/file; exec sleep 86400']
    stop_signal: SIGKILL
    volumes: ["./files:/files"]
volumes: { data: {} }
`;

rigTest(
  "restore --rehearse: installs a bare host, starts nothing, and can be repeated",
  async (t) => {
    t.timeout(900_000);
    await using scene = await HostsScene.up({ count: 2, isFresh: true });
    await scene.addLoopDevices();
    await addRestic(scene);
    const storage = await sftpStorage(scene.laptop);
    await writeFile(join(scene.folder, "compose.yaml"), PROJECT);
    await scene.sh(`skein node add root@h1; skein up --yes
    skein backup enable ${storage.args.join(" ")} --now > key`);
    const rehearse = `skein restore --from ${storage.args.join(" ")} --key-file key --rehearse`;
    const [spare, stored] = [scene.systems[1]!, await storage.listing()];

    t.regex((await scene.attempt(`${rehearse} root@h1`)).stderr, /is in a cluster/);
    t.regex(await scene.sh(`${rehearse} root@h2 --keep`), /Restored shop_data on h2[^]*h2 keeps/);
    t.is(await spare.sh("docker ps -aq --filter label=com.docker.swarm.task.id"), "");
    t.is(await spare.sh(`docker run --rm -v shop_data:/data ${IMAGE} cat /data/table`), "rows");
    const again = await scene.sh(`${rehearse} root@h2 2>&1`);

    t.regex(again, /earlier rehearsal[^]*Restored shop_data on h2[^]*has succeeded/);
    t.regex(again, /Restored shop_files/);
    t.regex(await spare.sh("skein info"), /inactive/);
    t.is(await scene.sh("skein node ls --format '{{.Hostname}}'"), "h1");
    t.is(await storage.listing(), stored);
  },
);
