import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { rigTests } from "../rig/guard.ts";
import type { Host } from "../rig/host.ts";
import { installPackages, onPath } from "../rig/prerequisites.ts";
import { run, until } from "../rig/shell.ts";
import { Cluster } from "../skein/cluster.ts";

const rigTest = await rigTests();

const NODE_USAGES = ["signing", "server auth", "client auth"];
/** Newer versions of cfssl read `ca_constraint` instead of `is_ca`. */
const CA = { expiry: "8760h", usages: ["cert sign"], is_ca: true, ca_constraint: { is_ca: true } };

/** Writes a root (`ca.pem`) and a TLS certificate (`tls.pem`), with their keys, to the host's directory. */
async function createRoot({ directory, address }: Host): Promise<void> {
  if (!(await onPath("cfssl"))) await installPackages(["golang-cfssl"]);
  const script = `cd "$1"
    echo '{"CN": "own root"}' | cfssl gencert -initca - | cfssljson -bare ca
    echo '{"CN": "signer"}' | cfssl gencert -ca ca.pem -ca-key ca-key.pem -hostname "$2" - | cfssljson -bare tls`;
  await run(["sh", "-ec", script, "sh", directory, address]);
}

async function startCfssl(host: Host, port: number, usages: readonly string[]): Promise<void> {
  const signing = { default: { expiry: "720h", backdate: "1h", usages }, profiles: { CA } };
  await writeFile(join(host.directory, `${port}.json`), JSON.stringify({ signing }));
  const files = `-ca ca.pem -ca-key ca-key.pem -tls-cert tls.pem -tls-key tls-key.pem -config ${port}.json`;
  const script = `cd "$1" && exec cfssl serve -address ${host.address} -port ${port} ${files}`;
  await host.spawn(["sh", "-c", script, "sh", host.directory], { stdio: "ignore" });
  await until("cfssl listens", async () => (await host.exec(["ss", "-ltn"])).includes(`:${port} `));
}

rigTest(
  "own CA: a supplied key or a cfssl server certifies nodes, and the root rotates both ways",
  async (t) => {
    await using cluster = await Cluster.outside({ hosts: 2 });
    const [first, second] = [cluster.daemon(1), cluster.daemon(2)];
    const { host } = first;
    await createRoot(host);
    await startCfssl(host, 8001, NODE_USAGES);
    await startCfssl(host, 8002, ["signing", "server auth"]);
    const external = (port: number): string =>
      `--external-ca=protocol=cfssl,url=https://${host.address}:${port}/api/v1/cfssl/sign`;
    const [working, misconfigured, down] = [external(8001), external(8002), external(8003)];
    const file = (name: string): string => join(host.directory, name);
    const own = `--ca-cert=${file("ca.pem")}`;
    const root = (await readFile(file("ca.pem"), "utf8")).trim();

    await t.throwsAsync(first.must("init", own, "--ca-key", file("tls-key.pem")), {
      message: /does not match/,
    });
    await first.must("init", own, "--ca-key", file("ca-key.pem"), down);
    t.is(await first.must("swarm", "ca"), root);
    await t.throwsAsync(cluster.join(second, "worker"), {
      message: /did not certify this node: No external CA.*:8003/,
    });
    await first.must("leave", "--force");

    await first.must("init", own, down, misconfigured, working);
    const backup = ["--key-file", file("passphrase"), file("backup")];
    await writeFile(file("passphrase"), "a passphrase for the backup");
    await first.must("backup", ...backup);
    await first.must("leave", "--force");
    await first.must("restore", ...backup);
    await cluster.join(second, "manager");
    await cluster.untilReady(2);
    await t.throwsAsync(first.must("swarm", "update", `${working},cacert=${file("tls.pem")}`), {
      message: /external CA corresponding to the current CA/,
    });
    await first.must("swarm", "update", working);

    t.not(await first.must("swarm", "ca", "--rotate"), root);
    await t.throwsAsync(first.must("swarm", "ca", "--rotate", own, misconfigured), {
      message: /needs the usages/,
    });
    t.is(await first.must("swarm", "ca", "--rotate", own, working), root);
    await second.kill();
    await second.start();
    await cluster.untilReady(2, second);
  },
);
