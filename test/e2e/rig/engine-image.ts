import { readFile } from "node:fs/promises";
import { request } from "node:http";
import { cached } from "./cache.ts";
import { staticBusybox } from "./prerequisites.ts";
import { run } from "./shell.ts";

/**
 * The image every engine of a rig has: busybox with all its applets. A node tries to pull a task's
 * image even if it has it, so the rig's images name a registry that cannot exist, not Docker Hub.
 */
export const IMAGE = "rig.invalid/busybox:1";

/** Imports the image into an engine without a registry, also under `extraTags`. */
export async function importImage(
  socketPath: string,
  extraTags: readonly string[] = [],
): Promise<void> {
  const archive = await imageArchive();
  for (const reference of [IMAGE, ...extraTags])
    await importArchive(socketPath, reference, archive);
}

/** Imports a root file system that has its programs in /bin. */
export async function importArchive(
  socketPath: string,
  reference: string,
  archive: Buffer,
): Promise<void> {
  const [repository = "", tag = "latest"] = reference.split(":");
  const query = new URLSearchParams({ fromSrc: "-", repo: repository, tag });
  query.append("changes", 'CMD ["sleep","3600"]');
  query.append("changes", "ENV PATH=/bin");
  await post(socketPath, `/images/create?${query.toString()}`, archive);
}

let cachedArchive: Promise<Buffer> | undefined;

/** Returns the root file system of `IMAGE` as a tar archive. */
export function imageArchive(): Promise<Buffer> {
  cachedArchive ??= cached("busybox.tar", buildArchive).then((path) => readFile(path));
  return cachedArchive;
}

async function buildArchive(cwd: string): Promise<string> {
  const script = [
    "set -e; umask 022; mkdir root; cd root",
    'mkdir -p bin tmp etc root var/run; chmod 1777 tmp; cp "$1" bin/busybox',
    "for applet in $(bin/busybox --list); do [ -e bin/$applet ] || ln -s busybox bin/$applet; done",
    "echo root:x:0:0:root:/root:/bin/sh > etc/passwd; echo nobody:x:65534:65534::/:/bin/sh >> etc/passwd",
    "echo root:x:0: > etc/group; echo nogroup:x:65534: >> etc/group",
    "tar -cf ../image.tar .",
  ].join("\n");
  await run(["sh", "-c", script, "image", (await staticBusybox()) ?? "busybox"], { cwd });
  return "image.tar";
}

function post(socketPath: string, path: string, body: Buffer): Promise<void> {
  return new Promise((resolve, reject) => {
    const headers = { "content-type": "application/x-tar", "content-length": body.length };
    const call = request({ socketPath, path, method: "POST", headers }, (response) => {
      let text = "";
      response.setEncoding("utf8").on("data", (part: string) => (text += part));
      response.once("end", () => {
        const failed = (response.statusCode ?? 500) >= 300 || text.includes('"error"');
        if (failed) reject(new Error(`Cannot import an image: ${text}`));
        else resolve();
      });
    });
    call.once("error", reject);
    call.end(body);
  });
}

export function answersPing(socketPath: string): Promise<boolean> {
  return new Promise((resolve) => {
    const call = request({ socketPath, path: "/_ping", timeout: 1000 }, (response) => {
      response.resume();
      resolve(response.statusCode === 200);
    });
    call.once("timeout", () => call.destroy());
    call.once("error", () => resolve(false));
    call.end();
  });
}
