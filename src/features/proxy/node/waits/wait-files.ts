import { once } from "node:events";
import { closeSync, constants, openSync, readdirSync, rmSync } from "node:fs";
import { createServer, type IncomingMessage, type Server, type ServerResponse } from "node:http";
import { join } from "node:path";
import { messageOf, OperationalError } from "../../../../base/errors.ts";
import { FLAG_PREFIX, QUESTIONS, SOCKET_NAME, WAIT_DIRECTORY } from "../../core/waits/protocol.ts";
import { MAX_WAITING, type WaitingRoom } from "./waiting-room.ts";
import { admit, type Entrance } from "../../../../api/access/admit.ts";
import type { Log } from "../../../../system/log.ts";

const WORD = /^[\w-]{0,64}$/;
/** Only its container and the host's root can reach the socket. */
const PROXY = { kind: "anonymous", name: "proxy" } as const;

export function waitPathOf(pid: number): string {
  return `/proc/${pid}/root${WAIT_DIRECTORY}`;
}

/**
 * The socket and the flags in one proxy's tmpfs. The container can write there too, so no call follows a link.
 * The calls are synchronous: a tmpfs does not block, and a flag must be set before the network changes.
 */
export class WaitFiles {
  readonly #descriptor: number;
  /** Stays valid if the container's process ends, and another gets its ID. */
  readonly #directory: string;
  readonly #server: Server;
  #unwatch: (() => void) | undefined;

  private constructor(path: string, server: Server) {
    this.#descriptor = openSync(
      path,
      constants.O_RDONLY | constants.O_DIRECTORY | constants.O_NOFOLLOW,
    );
    this.#directory = `/proc/self/fd/${this.#descriptor}`;
    this.#server = server;
  }

  static async open(path: string, room: WaitingRoom, log: Log): Promise<WaitFiles> {
    const onError = (error: unknown): void => log.error("a wait has failed", { error });
    const entrance: Entrance = { name: "waits", identify: () => PROXY, log };
    const server = createServer({ requestTimeout: 0 }, (request, response) => {
      respond(room, entrance, request, response).catch((error: unknown) => {
        response.destroy();
        onError(error);
      });
    });
    server.maxConnections = 3 * MAX_WAITING.node;
    const files = new WaitFiles(path, server);
    try {
      const socket = join(files.#directory, SOCKET_NAME);
      rmSync(socket, { force: true });
      await once(server.listen({ path: socket, writableAll: true, backlog: 4096 }), "listening");
      server.on("error", onError);
      files.#setFlags(room.flaggedIds);
      files.#unwatch = room.watchFlags(() => {
        try {
          files.#setFlags(room.flaggedIds);
        } catch (error) {
          log.warn("the proxy's requests cannot wait", { reason: messageOf(error) });
        }
      });
      return files;
    } catch (error) {
      files.close();
      throw error;
    }
  }

  #setFlags(serviceIds: ReadonlySet<string>): void {
    const wanted = [...serviceIds].filter((id) => WORD.test(id)).map((id) => FLAG_PREFIX + id);
    const found = readdirSync(this.#directory).filter((name) => name.startsWith(FLAG_PREFIX));
    for (const name of wanted)
      if (!found.includes(name)) closeSync(openSync(join(this.#directory, name), "wx"));
    for (const name of found)
      if (!wanted.includes(name)) rmSync(join(this.#directory, name), { force: true });
  }

  /** The proxy forwards the requests that were waiting, except those that need a confirmation. */
  close(): void {
    this.#unwatch?.();
    this.#server.close().closeAllConnections();
    closeSync(this.#descriptor);
  }
}

async function respond(
  room: WaitingRoom,
  entrance: Entrance,
  request: IncomingMessage,
  response: ServerResponse,
): Promise<void> {
  admit(request, "read service", entrance);
  const [path, text] = (request.url ?? "").split("?");
  const query = new URLSearchParams(text);
  const question = QUESTIONS.find((each) => `/${each}` === path);
  const serviceId = query.get("service") ?? "";
  const generation = query.get("generation") ?? "";
  const ageMs = Number(query.get("age"));
  if (
    !question ||
    !WORD.test(serviceId) ||
    !WORD.test(generation) ||
    !(ageMs >= 0 && ageMs < 2 ** 40)
  )
    return void response.writeHead(400).end();
  const visit = new AbortController();
  response.once("close", () => {
    if (!response.writableEnded)
      visit.abort(new OperationalError("cancelled", "The visitor has left"));
  });
  const answer = await room.answer(question, { serviceId, ageMs, generation }, visit.signal);
  response.writeHead(204, {
    verdict: answer.verdict,
    generation: answer.generation ?? "",
    ...(answer.waitedMs !== undefined && { waited: Math.round(answer.waitedMs) }),
  });
  response.end();
}
