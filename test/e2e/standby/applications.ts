import { createHash } from "node:crypto";
import { cp, readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { importImages, tagOf } from "../projects/debian-images.ts";
import { cached } from "../rig/cache.ts";
import { imageArchive } from "../rig/engine-image.ts";
import type { Host } from "../rig/host.ts";
import { run } from "../rig/shell.ts";

export const APPLICATIONS = "test/fixtures/applications";
const DEBIAN_IMAGES = ["nginx", "wordpress", "mariadb", "postgres", "redis"] as const;

/** Adds busybox, npm's packages and the Node.js at $1 to the folder `root`. */
const ORDERS_SCRIPT = `tar -xf busybox.tar -C root
(cd root; npm install --ignore-scripts --no-audit --omit=optional)
cp "$1" root/node
ldd "$1" | grep -o '/[^ ]*' | xargs cp -L --parents -t root
tar -cf image.tar -C root .`;

/** Pushes the project's images from a host that is not a node. */
export async function publishApplications(host: Host, registry: string): Promise<void> {
  await importImages([host], DEBIAN_IMAGES);
  for (const name of DEBIAN_IMAGES) await host.docker("tag", tagOf(name), `${registry}/${name}`);
  await host.docker("import", await ordersArchive(), `${registry}/orders`);
  for (const name of [...DEBIAN_IMAGES, "orders"]) await host.docker("push", `${registry}/${name}`);
}

async function ordersArchive(): Promise<string> {
  const source = join(APPLICATIONS, "orders");
  const hash = createHash("sha256").update(ORDERS_SCRIPT);
  for (const file of ["package.json", "orders.js"]) hash.update(await readFile(join(source, file)));
  return cached(`orders-${hash.digest("hex").slice(0, 12)}.tar`, async (cwd) => {
    await cp(source, join(cwd, "root"), { recursive: true });
    await writeFile(join(cwd, "busybox.tar"), await imageArchive());
    await run(["sh", "-ec", ORDERS_SCRIPT, "sh", process.execPath], { cwd, timeoutMs: 600_000 });
    return "image.tar";
  });
}
