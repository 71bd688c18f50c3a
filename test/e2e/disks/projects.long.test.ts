import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { rigTests } from "../rig/guard.ts";
import { publish } from "../rig/publish.ts";
import { startRegistry } from "../rig/registry.ts";
import { Rig } from "../rig/rig.ts";
import { until } from "../rig/shell.ts";
import { Daemon } from "../skein/daemon.ts";
import { MIB, freeMebibytes, useSmallDisk } from "./small-disk.ts";

const rigTest = await rigTests();

rigTest("cleanup: removes the images that up has pulled, and keeps the user's", async (t) => {
  t.timeout(300_000);
  await using rig = await Rig.up({ hosts: [{ engine: "local" }] });
  const host = rig.host(1);
  const disk = await useSmallDisk(host, 64);
  await writeFile(join(disk, "ballast"), Buffer.alloc(((await freeMebibytes(disk)) - 8) * MIB));
  const [registry, daemon] = [await startRegistry(host), new Daemon(host)];
  await daemon.start();
  await daemon.must("init", "--advertise-addr", host.address);
  const [pulled, own] = [`${registry}/pulled:1`, `${registry}/own:1`];
  await publish(pulled, "pulled", ["/data"]);
  await publish(own, "own");
  await host.docker("pull", own);
  const file = join(host.directory, "compose.yaml");
  const services = { pulled: { image: pulled }, own: { image: own } };
  await writeFile(file, JSON.stringify({ name: "shop", services }));

  await daemon.must("up", "-f", file);
  t.regex(await daemon.must("service", "inspect", "shop_pulled"), /"Target": "\/data"/);
  await daemon.must("down", "-f", file, "-v");

  const isRemoved = async (): Promise<boolean> =>
    !(await host.docker("images")).includes("/pulled");
  await until("the image is gone", isRemoved, { withinMs: 120_000, everyMs: 1000 });
  t.regex(await host.docker("images"), /\/own/);
});
