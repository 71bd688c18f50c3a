import type { CommandContext } from "../../../cli/command.ts";
import type { ProxyStatusJson } from "../json/proxy-json.ts";

export function readProxyStatus({ client }: CommandContext): Promise<ProxyStatusJson> {
  return client.get<ProxyStatusJson>("/skein/proxy");
}
