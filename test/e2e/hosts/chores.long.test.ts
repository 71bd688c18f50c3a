import type { ExecutionContext } from "ava";
import { unpackedPackages } from "../firewall/packages.ts";
import { rigTests } from "../rig/guard.ts";
import { run } from "../rig/shell.ts";
import type { SystemdHost } from "../rig/systemd-host.ts";
import { HostsScene } from "./scene.ts";
import { deployShop } from "./shop.ts";

const rigTest = await rigTests();

const SETTINGS = "/etc/docker/daemon.json";
const UFW = `cp /usr/share/ufw/iptables/*.rules /usr/share/ufw/ufw.conf /etc/ufw
  ufw logging off; ufw allow 22/tcp; ufw --force enable`;
/** The interface is not in the default zone, and one rule is not saved. Docker's first start reloads firewalld. */
const FIREWALLD = `getent passwd messagebus || useradd --system --no-log-init messagebus
  policy=/usr/share/polkit-1/actions/org.fedoraproject.FirewallD1; ln -sf $policy.server.policy.choice $policy.policy
  sed -i s/^IPv6_rpfilter=.*/IPv6_rpfilter=no/ /etc/firewalld/firewalld.conf
  systemctl daemon-reload; systemctl start dbus firewalld || { journalctl -n 30 >&2; exit 1; }
  systemctl restart docker; firewall-cmd --zone=work --add-interface=eth0; firewall-cmd --zone=work --add-port=99/tcp`;
/** Holds the lock of apt's downloads until apt has failed once more than the script's own fallbacks allow. */
const HOLD_LOCK = `import fcntl, os, time
lock, log = open("/var/cache/apt/archives/lock", "w"), "/var/log/skein-install.log"
fcntl.lockf(lock, fcntl.LOCK_EX)
while not os.path.exists(log) or open(log).read().count("Could not get lock") < 4: time.sleep(0.2)`;

async function enableFirewall(system: SystemdHost, script: string): Promise<void> {
  const copy = 'tar -C "$0" -c usr etc | tar -C "$1" -x --skip-old-files --keep-directory-symlink';
  await run(["sh", "-c", copy, await unpackedPackages(), system.path("/")]);
  await system.sh(script);
}

/** apt is locked, and Docker's settings are a link to a private file. */
async function addFirst(t: ExecutionContext, scene: HostsScene, first: SystemdHost): Promise<void> {
  await first.write("/root/hold.py", HOLD_LOCK);
  const before = await first.sh(`systemd-run --quiet python3 /root/hold.py
    mv ${SETTINGS} /etc/ours.json; chmod 640 /etc/ours.json; ln -s /etc/ours.json ${SETTINGS}; cat ${SETTINGS}`);

  t.log(await scene.sh("skein node add root@h1"));

  await first.sh("grep 'Could not get lock /var/cache/apt' /var/log/skein-install.log");
  t.is(await first.sh("cat /etc/ours.json"), before.replace("{", '{ "live-restore": true,'));
  t.is(await first.sh("stat -c %a /etc/ours.json*"), "640");
}

/** h2's engine has rejected its file. Once that is repaired, the advice works and restarts nothing. */
async function followAdvice(
  t: ExecutionContext,
  scene: HostsScene,
  second: SystemdHost,
): Promise<void> {
  t.notRegex(await second.sh(`cat ${SETTINGS}*`), /live-restore/);
  t.regex((await scene.attempt("skein risks")).stdout, /all containers on h2 \(live-restore\)/);
  await second.sh(`sed -i 's/"typo": 1,//' ${SETTINGS}`);
  const pids = "docker inspect -f '{{.State.Pid}}' $(docker ps -qf name=shop_web)";
  const before = await second.sh(pids);
  t.notRegex(await scene.sh("skein node add --open-ports root@h2 2>&1"), /WARNING/);
  t.is(await second.sh(`systemctl restart docker; ${pids}`), before);
  await scene.untilPrinted("skein risks | grep -c live-restore", /^0/);
}

rigTest(
  "node add: waits for apt, sets live-restore, opens ufw and firewalld, and waits for the spread",
  async (t) => {
    await using scene = await HostsScene.up({ count: 2, isFresh: true, isPublic: true });
    const [first, second] = [scene.systems[0]!, scene.systems[1]!];
    await Promise.all([enableFirewall(first, UFW), enableFirewall(second, FIREWALLD)]);
    await addFirst(t, scene, first);
    await deployShop(scene);
    await second.sh(`sed -i 's/^{/{ "typo": 1,/' ${SETTINGS}`);
    t.regex((await scene.attempt("skein node add --yes root@h2")).stderr, /--open-ports does that/);
    t.notRegex(await first.sh("ufw status"), /2377/);

    const output = await scene.sh("echo y | script -qec 'skein node add root@h2' /dev/null");
    t.log(output);

    t.regex(
      output,
      /h2: open 2377.* in firewalld to 203.0.113.1.*\s+h1: open .* in ufw to 203.0.113.2/,
    );
    t.regex(output, /cannot set live-restore[^]*moving from h1 to h2/);
    t.is(
      await scene.sh(
        "skein service ps shop_web -f desired-state=running --format '{{.Node}}' | sort | xargs",
      ),
      "h1 h2",
    );
    t.regex(await first.sh("cat /etc/ufw/user.rules"), /dport 22 [^]*dport 2377 -s 203.0.113.2/);
    t.regex(await second.sh("cat /etc/firewalld/zones/work.xml"), /203.0.113.1[^]*4790/);
    await second.sh("firewall-cmd --zone=work --query-port=99/tcp");
    await followAdvice(t, scene, second);

    const checks = await scene.sh("skein doctor");
    t.log(checks);
    t.regex(checks, /^h1 +engine +ok[^]*^h2 +manager +ok/m);
    await scene.rig.network.cut("h2");
    const { code, stdout } = await scene.attempt("skein doctor --quiet");
    t.regex(stdout, /^h2 +login +failed/m);
    t.is(code, 1);
  },
);
