import { mkdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { aptGet } from "./apt.ts";
import { cached } from "./cache.ts";
import type { Host } from "./host.ts";
import { run, until } from "./shell.ts";

export const REGISTRY_PORT = 5000;
/** Credentials for a locked registry. `hash` is the bcrypt hash of the password. */
export const ACCOUNT = {
  user: "ship",
  password: "ahoy",
  hash: "$2y$04$rEtC6bft4as2rxirn2MAb.6fEvhgZ7uqHPNYjnGr7CjyhVkxsPLz2",
};

interface RegistryOptions {
  readonly locked?: boolean;
  readonly listen?: string;
}

/**
 * Starts an empty image registry on a host and returns its address, `10.77.N.I:5000`. All engines
 * of the rig can use it until the rig goes down. With `locked`, it listens on 5001 and requires
 * ACCOUNT.
 */
export async function startRegistry(
  host: Host,
  { locked = false, listen = host.address }: RegistryOptions = {},
): Promise<string> {
  const port = locked ? REGISTRY_PORT + 1 : REGISTRY_PORT;
  const program = await registryProgram();
  const directory = join(host.directory, `registry-${port}`);
  await mkdir(directory, { recursive: true });
  const config = join(directory, "config.yml");
  const accounts = join(directory, "accounts");
  if (locked) await writeFile(accounts, `${ACCOUNT.user}:${ACCOUNT.hash}\n`);
  await writeFile(
    config,
    [
      "version: 0.1",
      "log: { accesslog: { disabled: true }, level: error }",
      `storage: { filesystem: { rootdirectory: ${directory}/data }, delete: { enabled: true } }`,
      `http: { addr: "${listen}:${port}" }`,
      ...(locked ? [`auth: { htpasswd: { realm: rig, path: ${accounts} } }`] : []),
    ].join("\n"),
  );
  const child = await host.spawn([program, "serve", config]);
  child.unref();
  const address = `${host.address}:${port}`;
  await until(`the registry at ${address} answers`, () =>
    fetch(`http://${address}/v2/`).then(
      ({ ok, status }) => ok || (locked && status === 401),
      () => false,
    ),
  );
  return address;
}

/**
 * Unpacks Debian's registry into the cache. Installing the package would start a system service.
 */
async function registryProgram(): Promise<string> {
  const tree = await cached("docker-registry", async (cwd) => {
    await aptGet(["download", "docker-registry"], cwd);
    await run(["sh", "-c", "dpkg -x docker-registry_*.deb ."], { cwd });
    return ".";
  });
  return join(tree, "usr/bin/docker-registry");
}
