import { mkdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { archiveOf } from "../projects/debian-images.ts";
import type { Host } from "../rig/host.ts";
import { run, until } from "../rig/shell.ts";
import { lookUp } from "./visitor.ts";

/** The cluster's own CA signs names in this zone. */
export const ZONE = "shop.internal";

const UNPACK = `tar -xOf "$1" layer.tar | tar -xf -
cp -a /dev/null /dev/random /dev/urandom dev
chroot . /usr/sbin/tsig-keygen entry | tee etc/key.conf`;

/** It asks no other server. */
const CONFIG = `include "/etc/key.conf";
controls {};
options { directory "/var/cache/bind"; pid-file none; session-keyfile none; listen-on-v6 { none; };
  recursion no; dnssec-validation no; notify no; };
zone "${ZONE}" { type primary; file "zone"; allow-update { key entry; }; };`;

/** Starts Debian's BIND on the host, until the rig goes down. Returns the key that may update the zone. */
export async function startBind(host: Host, records = ""): Promise<string> {
  const root = join(host.directory, "bind");
  await mkdir(root);
  const key = await run(["sh", "-ec", UNPACK, "unpack", await archiveOf("bind")], { cwd: root });
  await writeFile(join(root, "etc/named.conf"), CONFIG);
  await writeFile(
    join(root, "var/cache/bind/zone"),
    `$TTL 5\n@ SOA ns admin 1 60 60 600 1\n@ NS ns\nns A ${host.address}\n${records}\n`,
  );
  const named = "exec chroot . /usr/sbin/named -g -n 1 -c /etc/named.conf > named.log 2>&1";
  await host.spawn(["sh", "-c", named], { cwd: root, stdio: "ignore" });
  await until("BIND answers", async () => (await lookUp(host.address, `ns.${ZONE}`)).length > 0);
  return key;
}
