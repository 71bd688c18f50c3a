import type { Command } from "commander";
import { parseHostPort } from "../../base/notation/host-port.ts";
import { isWebhookUrl } from "../alerts/send-request.ts";

export interface BoardOptions {
  /** HTTPS address of the board, as `host:port`. Default: none. */
  readonly boardListen?: string | undefined;
  readonly boardWrite?: boolean | undefined;
  /** Often contains a secret. */
  readonly boardWebhook?: string | undefined;
}

export function addBoardOptions(command: Command): Command {
  return command
    .option(
      "--board-listen <host:port>",
      "serve the board over HTTPS, with the certificates of --tlsverify (default: off)",
    )
    .option("--board-write", "let the board scale, roll back, restart, drain and open shells")
    .option("--board-webhook <url>", "post each new problem on the board to this URL, as JSON");
}

export function readBoardOptions(command: Command, hasTls: boolean): BoardOptions {
  const { boardListen, boardWrite, boardWebhook } = command.opts<BoardOptions>();
  if (boardListen !== undefined) {
    if (!parseHostPort(boardListen) || boardListen.includes("/"))
      command.error(
        `error: --board-listen "${boardListen}" must be host:port, such as 0.0.0.0:8443`,
      );
    if (!hasTls)
      command.error(
        "error: --board-listen requires TLS: add --tlsverify, --tlscacert, --tlscert and --tlskey",
      );
  }
  if (boardWebhook !== undefined && !isWebhookUrl(boardWebhook)) {
    command.error("error: --board-webhook must be an http:// or https:// URL");
  }
  return {
    ...(boardListen !== undefined && { boardListen }),
    ...(boardWrite !== undefined && { boardWrite }),
    ...(boardWebhook !== undefined && { boardWebhook }),
  };
}
