import { lookup } from "node:dns/promises";
import { orRefuse, type CommandContext } from "../../../cli/command.ts";
import { sshArgsOf } from "./logins.ts";

/** Resolves a login through the SSH configuration and DNS, without a connection. Empty if that fails. */
export async function loginAddresses(
  context: CommandContext,
  login: string,
): Promise<readonly string[]> {
  const { stdout } = await context.runProgram("ssh", ["-G", ...orRefuse(sshArgsOf(login))], "");
  const name = /^hostname (\S+)/m.exec(stdout)?.[1];
  const found = name === undefined ? [] : await lookup(name, { all: true }).catch(() => []);
  return found.map(({ address }) => address);
}
