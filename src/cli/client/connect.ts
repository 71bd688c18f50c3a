import type { Agent } from "node:http";
import type { CliEnvironment } from "../cli-environment.ts";
import { orRefuse, refuse } from "../command.ts";
import { EngineClient } from "./client.ts";
import type { ContextEnvironment } from "./context.ts";
import { chooseHost, DEFAULT_HOST, parseHost } from "./host.ts";
import { clientTls, type TlsFlags } from "./tls.ts";

export interface ConnectFlags extends TlsFlags {
  readonly host?: string;
  readonly context?: string;
}

/** The default socket and state directory. One of them exists on a node, even if skeind is down. */
const NODE_PATHS = [DEFAULT_HOST.slice("unix://".length), "/var/lib/skein"];

export function isNode(cli: Pick<CliEnvironment, "exists">): boolean {
  return NODE_PATHS.some((path) => cli.exists(path));
}

/** Creates the client for the daemon that the flags, the environment or a Docker context select. */
export async function connect(
  flags: ConnectFlags,
  cli: CliEnvironment,
  { mayPrompt = true, isForOneHost = false } = {},
): Promise<EngineClient> {
  if (flags.host && flags.context) refuse("use only one of --host and --context");
  const name = await contextName(flags, cli);
  const context =
    name === "default" ? undefined : await (await import("./context.ts")).readContext(name, cli);
  const host =
    (isForOneHost ? context?.namedHost : context?.host) ?? chooseHost(flags.host, cli.env);
  const token = cli.env["SKEIN_TOKEN"]?.trim();
  if (token) return (await import("./token-agent.ts")).tokenClient(host, token, cli);
  if (/^tcp:.*,/.test(host)) refuse("several addresses need a token: set SKEIN_TOKEN, or name one");
  if (host.startsWith("ssh://")) {
    const { parseSshHost } = await import("./remote/ssh.ts");
    const { SshLogin } = await import("./remote/ssh-login.ts");
    const { path, args } = orRefuse(parseSshHost(host));
    const address = { kind: "unix", path, text: host } as const;
    if (context?.managersPath !== undefined && !isForOneHost) {
      const { ClusterLogin } = await import("./remote/cluster-login.ts");
      const { readKnownManagers } = await import("./remote/known-managers.ts");
      const file = context.managersPath;
      const known = await readKnownManagers(file, host);
      const cluster = new ClusterLogin({ ...context, name, path: file, known, mayPrompt }, cli);
      const newAgent = (keepAlive: boolean): Agent => cluster.agent(keepAlive);
      const client = new EngineClient(address, cli.interrupt, undefined, newAgent);
      return Object.assign(client, { cluster });
    }
    const line = mayPrompt ? args : ["-o", "BatchMode=yes", ...args];
    const login = new SshLogin(host, ["-o", "ServerAliveInterval=15", ...line], cli);
    const newAgent = (keepAlive: boolean): Agent => login.agent(keepAlive);
    return new EngineClient(address, cli.interrupt, undefined, newAgent);
  }
  const tls = orRefuse(await clientTls({ ...context?.tls, ...flags }, cli));
  return new EngineClient(orRefuse(parseHost(host, tls !== undefined)), cli.interrupt, tls);
}

/** Lets the selected context follow a command that has put its host into another cluster. */
export async function followHost(
  flags: ConnectFlags,
  cli: CliEnvironment,
  client: EngineClient,
): Promise<void> {
  const name = await contextName(flags, cli);
  if (name === "default") return;
  const { namedHost: host, managersPath } = await (
    await import("./context.ts")
  ).readContext(name, cli);
  if (managersPath === undefined) return;
  await (await import("./remote/learn-managers.ts")).learnManagers(client, managersPath, host);
}

/** Returns "default" if no Docker context applies. */
export async function contextName(flags: ConnectFlags, cli: ContextEnvironment): Promise<string> {
  const { env } = cli;
  if (flags.context) return flags.context;
  if ([flags.host, env["SKEIN_HOST"], env["DOCKER_HOST"]].some(Boolean)) return "default";
  if (env["DOCKER_CONTEXT"]) return env["DOCKER_CONTEXT"];
  // On a node, `docker context use` must not redirect `skein leave` to another machine.
  if (isNode(cli)) return "default";
  return (await import("./own-context.ts")).ownContext(cli);
}
