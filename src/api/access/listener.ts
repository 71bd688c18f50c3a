import { OperationalError } from "../../base/errors.ts";
import { parseGrant, type Grant } from "../../model/access/rules/role.ts";
import { addressesOf } from "../http/listen.ts";

/** A value of `--host`, such as `unix:///run/skein-view/docker.sock,role=viewer`. */
export interface Listener extends Grant {
  readonly address: string;
  /** Set by `auth=token`: clients need a token, and TLS uses the cluster's API CA. */
  readonly needsToken?: true;
}

/** Throws `invalidArgument` for an unknown option, because ignoring it would grant full access. */
function parseListener(host: string): Listener {
  const fail = (reason: string): never => {
    throw new OperationalError("invalidArgument", `Cannot listen on "${host}": ${reason}`);
  };
  // Any other comma is part of a socket's path.
  const [address = "", ...options] = host.split(
    /,\s*(?=[\w-]+\s*=|(?:role|viewer|deployer|auth|token)(?:,|$))/,
  );
  const valuesOf = (key: string): string[] =>
    options.flatMap((option) => (option.startsWith(`${key}=`) ? option.slice(key.length + 1) : []));
  const [roles, stacks] = [valuesOf("role"), valuesOf("stack")];
  const needsToken = options.includes("auth=token");
  if (roles.length > 1 || roles.length + stacks.length + Number(needsToken) < options.length)
    fail("the options are role=viewer, role=deployer,stack=NAME and auth=token");
  if (needsToken && !address.startsWith("tcp://"))
    fail("auth=token needs a tcp:// address, because tokens travel only over TLS");
  const grant = parseGrant(roles[0] ?? "admin", stacks);
  return {
    address,
    ...(grant.ok ? grant.value : fail(grant.error)),
    ...(needsToken && { needsToken }),
  };
}

/** Expands `localhost` and drops repetitions. Throws `invalidArgument` for an address with two roles. */
export function listenersOf(hosts: readonly string[]): readonly Listener[] {
  const listeners = new Map<string, Listener>();
  for (const listener of hosts.map(parseListener)) {
    for (const address of addressesOf([listener.address])) {
      if (rightsOf(listeners.get(address) ?? listener) !== rightsOf(listener))
        throw new OperationalError(
          "invalidArgument",
          `Cannot listen on ${address} with two roles or kinds of authentication`,
        );
      listeners.set(address, { ...listener, address });
    }
  }
  return [...listeners.values()];
}

function rightsOf({ needsToken, role, stacks = [] }: Listener): string {
  return [needsToken, role, ...stacks].join();
}
