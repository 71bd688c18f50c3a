import { readFile, writeFile } from "node:fs/promises";
import { until } from "../rig/shell.ts";
import { PATIENCE } from "../standby/scene.ts";
import { limitHost } from "./limits.ts";
import { commandOf } from "./project.ts";
import { siteTests, type SickSite } from "./site.ts";

const siteTest = await siteTests();

const FORWARDING = "/proc/sys/net/ipv4/ip_forward";
/** Each `dd` holds its buffer, because nothing reads the pipe. */
const HOG = `mkfifo /tmp/pipe; exec 3<>/tmp/pipe; until [ -e /tmp/go ]; do sleep 1; done
for i in $(seq 25); do dd if=/dev/zero of=/tmp/pipe bs=40M count=1 & sleep 0.2; done`;
const HOLD =
  "mkfifo /tmp/pipe; exec 3<>/tmp/pipe; (dd if=/dev/zero of=/tmp/pipe bs=150M count=1; kill -9 $$$$) &";

function shell(site: SickSite, hostname: string, script: string): Promise<string> {
  return site.daemonOf(hostname).host.exec(["sh", "-ec", script]);
}

async function untilWell(site: SickSite): Promise<void> {
  const isWell = async (): Promise<boolean> =>
    (await site.manager.skein("node", "ls")).stderr === "";
  await until("no node has a fault", isWell, { ...PATIENCE, everyMs: 1000 });
}

siteTest(
  "each failed check is posted with its cause, and ends with its repair",
  { disks: ["h2"], standby: "auto" },
  async (t, site) => {
    await site.skein("swarm update --sick-hosts report");
    const [disk, { host }] = [site.disk("h2"), site.daemonOf("h3")];

    site.begin("a disk and an engine hang", "h2");
    await Promise.all([disk.freeze(), host.pauseEngine()]);
    await site.untilPosted(/h2 has a disk that hangs/);
    await disk.thaw();
    await site.untilPosted(/h3 gets no answer from its Docker Engine/);
    const listed = await site.manager.skein("node", "ls", "--filter", "name=h3");
    t.regex(listed.stdout, /h3 +Ready +Active/);
    t.regex(listed.stderr, /^WARNING: h3 gets no answer .*"systemctl restart docker"/);
    t.regex(await site.skein("node inspect --pretty h3"), /Fault:\s+h3 gets no answer/);
    await host.resumeEngine();

    site.begin("no inodes are left, and forwarding cannot be turned on", "h2");
    await disk.useAllInodes();
    await shell(
      site,
      "h3",
      `exec 3>${FORWARDING}; mount --bind -o ro ${FORWARDING} ${FORWARDING}; echo 0 >&3`,
    );
    await site.untilPosted(/h2 has a disk without free inodes/);
    await disk.free();
    await site.untilPosted(/h3 does not forward packets/);
    t.regex(
      (await site.daemonOf("h3").skein("doctor", "--docker-socket", host.socketPath)).stdout,
      /IP forwarding is off/,
    );
    t.regex(
      (await site.manager.skein("network", "check", "shop_default")).stdout,
      /IP forwarding is off/,
    );
    await shell(site, "h3", `umount ${FORWARDING}`);
    await untilWell(site);
    t.is((await shell(site, "h3", `cat ${FORWARDING}`)).trim(), "1");

    site.begin("the pool's device refuses writes", "h2");
    await shell(
      site,
      "h2",
      `pool=$(echo /run/skein-pools/*); loop=$(findmnt -no SOURCE --mountpoint $pool)
      file=$(cat /sys/block/$(basename $loop)/loop/backing_file); case $file in */skein-pool-*.img) ;; *) exit 1; esac
      truncate -s 1M $file; losetup --set-capacity $loop`,
    );
    await site.untilPosted(/h2 has a disk that fails writes: the pool of shop_data/);

    await site.skein("swarm update --sick-hosts heal");
    await site.untilPosted(/shop_data failed over from h2/);
    await site.untilCopied("shop_data");
    await site.skein("volume rm --superseded --yes shop_data");
    await site.skein("swarm update --sick-hosts report");
    await untilWell(site);
  },
);

siteTest(
  "the database outlasts a memory hog, and the site a hung containerd and a lack of processes",
  {
    on: { hog: ["h2"] },
    prepare: (site) => limitHost(site, "h2", "memory", 800e6),
    change: (services) => {
      const [, , script] = services.db["command"] as string[];
      services.db["command"] = ["sh", "-c", `${HOLD}\n${script}`];
      services["hog"] = { command: commandOf(HOG) };
    },
  },
  async (t, site) => {
    const database = await site.pidOf("h2", "db");
    site.begin("a worker takes all memory");
    await writeFile(`/proc/${await site.pidOf("h2", "hog")}/root/tmp/go`, "");
    await site.untilPosted(/h2 ran out of memory: the largest measured user was shop_hog/);
    await site.skein("service rm shop_hog");
    t.is(await site.pidOf("h2", "db"), database);

    site.begin("containerd hangs, and a replica crashes", "h3");
    const web = await site.pidOf("h3", "web");
    const pidFile = site.daemonOf("h3").host.enginePath("/run/docker/containerd/containerd.pid");
    const containerd = Number(await readFile(pidFile, "utf8"));
    process.kill(containerd, "SIGSTOP");
    process.kill(web, "SIGKILL");
    await site.untilPosted(/h3 gets no answer from containerd/);
    await site.untilWhole();
    t.regex(await site.skein("explain shop_web"), /h3 gets no answer from containerd/);
    await shell(site, "h3", `kill -CONT ${containerd} || true`);
    // An engine that is still catching up needs new threads, and exits without them.
    const isRecovering = async (): Promise<boolean> =>
      (await site.manager.skein("status")).stdout.includes("h3 is recovering");
    await until("h3 is recovering", isRecovering, { ...PATIENCE, everyMs: 1000 });

    site.begin("no process can start", "h3");
    await limitHost(site, "h3", "pids", 1);
    await site
      .untilPosted(/h3 cannot start processes/)
      .finally(() => limitHost(site, "h3", "pids", "max"));
  },
);
