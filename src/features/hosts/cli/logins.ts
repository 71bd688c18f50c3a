import { err, ok, type Result } from "../../../base/result.ts";
import { parseSshLogin } from "../../../cli/client/remote/ssh.ts";

export const DEFAULT_LOGIN = "root@{address}";

export interface SwarmHost {
  readonly NodeID: string;
  readonly Hostname: string;
  readonly Address: string;
  readonly Role: string;
  readonly IsLocal: boolean;
  readonly IsUnfinished?: boolean;
}

/** Checks the value of `--ssh`. */
export function parseLogin(template: string): Result<string, string> {
  const login = loginFor(template, { Hostname: "host", Address: "192.0.2.1" });
  return login !== template && sshArgsOf(login).ok
    ? ok(template)
    : err('use "[USER@]HOST[:PORT]", with {address} or {hostname} in HOST');
}

export function loginFor(
  template: string,
  { Hostname, Address }: Pick<SwarmHost, "Hostname" | "Address">,
): string {
  const address = Address.includes(":") ? `[${Address}]` : Address;
  return template.replace(/\{(address|hostname)\}/g, (_, name) =>
    name === "address" ? address : Hostname,
  );
}

/** A node chooses its own host name, so each login is parsed before its use. */
export function sshArgsOf(login: string): Result<readonly string[], string> {
  const target = parseSshLogin(`ssh://${login}`);
  if (target.ok && !login.includes("/")) return ok(target.value.args);
  const withoutPassword = login.replace(/:(?!\/\/).*@/s, ":…@");
  return err(`${JSON.stringify(withoutPassword)} is not an SSH host: use "[USER@]HOST[:PORT]"`);
}

/** A hook gets its host in the environment, because a shell must not interpret the name. */
export function hookVariables(host: SwarmHost): Readonly<Record<string, string>> {
  return {
    NODE_ID: host.NodeID,
    NODE_HOSTNAME: host.Hostname,
    NODE_ADDRESS: host.Address,
    NODE_ROLE: host.Role,
  };
}
