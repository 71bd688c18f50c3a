// Load: busy
import { ProjectFolder } from "../projects/project-folder.ts";
import { IMAGE } from "../rig/engine-image.ts";
import { rigTests } from "../rig/guard.ts";
import { until } from "../rig/shell.ts";
import { Cluster } from "../skein/cluster.ts";
import { AWKWARD_FILES, DESCRIBE, needPython } from "../skein/volume-files.ts";
import { PATIENCE, StandbyScene } from "./scene.ts";

const rigTest = await rigTests();

const PROJECT = `services:
  db:
    image: ${IMAGE}
    pull_policy: never
    restart: always
    command: [sleep, "86400"]
    stop_signal: SIGKILL
    volumes: [data:/data, wal:/wal]
    deploy: { update_config: { monitor: 100ms } }
    x-skein: { standby: manual }
volumes: { data: {}, wal: {} }`;
const POOL = "/run/skein-pools/*";
/** Enough files for a crash to fall between their renames. */
const MANY_FILES = "seq 2000 | xargs touch";
const DAMAGE = "rm -rf dir 1*; echo new > added; chown 0:0 .; chmod 755 .";

rigTest("undo: a rewind keeps all metadata, and outlasts a crash in each phase", async (t) => {
  await needPython();
  await using cluster = await Cluster.up({ hosts: 2 }, { managers: 1, nodes: 2 });
  const scene = new StandbyScene(cluster, 1);
  const inVolumes = async (script: string, suffix = ""): Promise<string> =>
    (await scene.home("shop_data")).host.exec([
      ...[
        "sh",
        "-ec",
        `for name in data wal; do cd ${POOL}/live/shop_$name${suffix}/data; ${script}; done`,
      ],
      ...["sh", DESCRIBE],
    ]);
  const describe = (suffix = ""): Promise<string> =>
    inVolumes('touch -d @0 .; python3 -c "$1" > /tmp/$$; md5sum < /tmp/$$; rm /tmp/$$', suffix);
  await scene.explain(t, async () => {
    const folder = await ProjectFolder.create(scene.manager, "shop");
    await folder.write("compose.yaml", PROJECT);
    await folder.run("skein up");
    await inVolumes(`${MANY_FILES}; ${AWKWARD_FILES}`);
    const good = await describe();
    const home = await scene.home("shop_data");
    const standby = await scene.untilCopied("shop_data");
    await folder.replace("compose.yaml", "86400", "86401");
    await folder.run("skein up");
    const restore = `skein volume restore data wal --yes --at ${new Date().toISOString()}`;

    await home.host.docker(
      "run",
      "-d",
      "--name",
      "own",
      "-v",
      "shop_wal:/wal",
      IMAGE,
      "sleep",
      "600",
    );
    t.regex((await folder.attempt(restore)).stderr, /not rewound: .*container own uses/);
    await home.host.docker("rm", "-f", "own");

    for (const phase of ["clone", "empty", "fill"]) {
      await inVolumes(DAMAGE);
      const damaged = await describe();
      const command = folder.attempt(restore);
      const wait = `until grep -qs ${phase} ${POOL}/rewind.json; do sleep 0.001; done`;
      await home.host.exec(["sh", "-c", wait], { timeoutMs: PATIENCE.withinMs });
      await home.kill();
      t.log(await home.host.exec(["sh", "-c", `cat ${POOL}/rewind.json || true`]));
      await home.start();
      await command;
      await scene.untilVolume("shop_data", "is rewound", ({ problem }) => problem === "");

      t.is(await describe(), good, phase);
      t.is(await describe(".replaced-*"), damaged, phase);
      await until("no clone is left", async () => !(await inVolumes("ls ..")).includes("prepared"));
      const kept = await home.host.docker("volume", "ls", "-q", "-f", "name=replaced");
      const removal = `skein volume rm --yes ${kept.trim().replaceAll("\n", " ")}`;
      await until("they are removed", async () => (await folder.attempt(removal)).code === 0);
    }
    await folder.run(`skein volume move shop_data ${standby.name}`);
    t.is(await describe(), good);
  });
});
