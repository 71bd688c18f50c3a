import { once } from "node:events";
import { resolve } from "node:path";
import { IMAGE } from "../rig/engine-image.ts";
import { rigTests } from "../rig/guard.ts";
import { installPackages, onPath } from "../rig/prerequisites.ts";
import { Rig } from "../rig/rig.ts";
import { attempt, until, type Outcome } from "../rig/shell.ts";
import { Cluster } from "../skein/cluster.ts";
import { Daemon } from "../skein/daemon.ts";

const rigTest = await rigTests();

const HIDE_NFT = 'mount --bind /dev/null "$(command -v nft)" && exec "$@"';
/** The private mount namespace hides nft from the wrapped command only. */
const WITHOUT_NFT = ["unshare", "--mount", "--propagation", "private", "sh", "-c", HIDE_NFT, "sh"];
const REMEDY = "nft is missing: run 'apt-get install nftables'";

function doctor(daemon: Daemon, args: string[] = [], wrapper: string[] = []): Promise<Outcome> {
  return daemon.host.attempt([
    ...[...wrapper, process.execPath, resolve("build/bin/skein.js")],
    ...["--host", `unix://${daemon.socket}`, "doctor", "--state-dir", daemon.stateDirectory],
    ...["--docker-socket", daemon.host.socketPath, ...args],
  ]);
}

rigTest("doctor: a good host passes, and each fault fails with its fix", async (t) => {
  await using rig = await Rig.up({ hosts: 2 });
  const [manager, joiner] = [new Daemon(rig.host(1)), new Daemon(rig.host(2))];
  const { host } = joiner;
  const { address } = manager.host;
  await manager.start();
  await manager.must("init", "--advertise-addr", address);
  const fails = ({ code, stdout }: Outcome, ...lines: RegExp[]): void => {
    t.is(code, 1);
    for (const line of lines) t.regex(stdout, line);
  };

  const good = await doctor(joiner, [address]);
  t.like(good, { code: 0, stderr: "" }, good.stdout);
  for (const check of ["engine", "tools", "modules", "port 4790/udp", "mtu", "manager"]) {
    t.regex(good.stdout, new RegExp(`^${check} +ok`, "m"));
  }
  t.regex(good.stdout, /^clock +(ok +within 5 s of the manager|warning +not synchronized)/m);
  t.notRegex(await host.exec(["ip", "link"]), /skeinprobe|skwp/);
  const member = await doctor(manager);
  t.is(member.code, 0, member.stdout);
  t.regex(member.stdout, /2377\/tcp +ok +in use/);

  fails(await doctor(joiner, [], WITHOUT_NFT), new RegExp(`tools +failed +${REMEDY}`));

  const listen = 'require("net").createServer().listen(2377, () => console.log("listening"))';
  const server = await host.spawn([process.execPath, "-e", listen], { stdio: "pipe" });
  await once(server.stdout!, "data");
  await host.exec("ip link add other up type vxlan id 9 dstport 4789".split(" "));
  fails(
    await doctor(joiner),
    new RegExp(`2377/tcp +failed +in use by .* \\(pid ${server.pid}\\): stop it`),
    /4789\/udp +failed .*--data-path-port/,
  );
  const otherPorts = ["--listen-addr", ":2378", "--data-path-port", "5000"];
  t.is((await doctor(joiner, otherPorts)).code, 0);

  await host.exec(["ip", "route", "add", "unreachable", address]);
  fails(await doctor(joiner, [...otherPorts, address]), /manager +failed +no route to .*ip route/);

  await host.killEngine();
  fails(await doctor(joiner, otherPorts), /engine +failed .*systemctl start docker/);
});

rigTest(
  "doctor: a worker without managers names them, and does not blame its own port",
  async (t) => {
    await using cluster = await Cluster.up({ hosts: 2 }, { managers: 1, nodes: 2 });
    const [manager, worker] = cluster.daemons as [Daemon, Daemon];
    await manager.kill();
    await until("the worker listens for managers", async () =>
      (await worker.host.exec(["ss", "-lnt"])).includes(":2377 "),
    );
    const { code, stdout } = await doctor(worker);

    t.is(code, 1);
    t.regex(stdout, /2377\/tcp +ok +in use by skeind/);
    t.regex(stdout, new RegExp(`daemon +failed .*Start the managers \\(${manager.host.address}`));
  },
);

rigTest("missing nft: every diagnostic names the install command, and the fix works", async (t) => {
  await using rig = await Rig.up({ hosts: 1 });
  const daemon = new Daemon(rig.host(1));
  await daemon.start(WITHOUT_NFT);
  await daemon.must("init", "--advertise-addr", daemon.host.address);
  await daemon.must("network", "create", "back");
  for (const flags of [
    "--name web --publish 80:80 --network back",
    "--name all --mode global --publish 81:80",
  ]) {
    await daemon.must("service", "create", "--detach", ...flags.split(" "), IMAGE, "sleep", "1000");
  }
  const untilPrints = async (command: string, text: string): Promise<void> => {
    let output = "";
    await until(`${command} prints ${text}`, async () => {
      const { stdout, stderr } = await daemon.skein(...command.split(" "));
      output = stdout + stderr;
      return output.includes(text);
    }).catch((error: unknown) => t.fail(`${String(error)}\n${output}`));
  };

  for (const command of ["service ps web", "explain web"]) {
    await untilPrints(command, `h1: ${REMEDY}`);
  }
  await untilPrints("explain all", "1 task is waiting: missing plugin");
  for (const command of [
    "info",
    "node inspect self",
    "network check ingress",
    "network check back",
  ]) {
    await untilPrints(command, REMEDY);
  }

  await daemon.kill("SIGTERM");
  await daemon.start();
  await untilPrints("explain web", "runs 1 of 1");
  t.false((await daemon.skein("info")).stderr.includes(REMEDY));
});

rigTest("systemd: the unit passes systemd-analyze verify without warnings", async (t) => {
  if (!(await onPath("systemd-analyze"))) await installPackages(["systemd"]);
  const { code, stderr } = await attempt([
    "systemd-analyze",
    "verify",
    "--man=no",
    "deploy/skeind.service",
  ]);
  t.is(code, 0, stderr);
  t.notRegex(stderr, /skeind\.service/);
});
