import type { BoardServer } from "../../api/board/board-server.ts";
import type { BoardHandler } from "../../api/routes.ts";
import type { OpenBoardDeps } from "./open-board.ts";

/** Loads the board's code on the first request, unless a listener or webhook needs it at startup. */
export async function lazyBoard(
  deps: OpenBoardDeps,
): Promise<Disposable & { readonly serve: BoardHandler }> {
  const lifetime = new AbortController();
  let board: Promise<BoardServer> | undefined;
  const load = (): Promise<BoardServer> =>
    (board ??= import("./open-board.ts").then(({ openBoard }) => openBoard(deps, lifetime.signal)));
  if ((deps.options.boardListen ?? deps.options.boardWebhook) !== undefined) await load();
  return {
    serve: async (...request) => (await load()).serve(...request),
    [Symbol.dispose]: () => lifetime.abort(),
  };
}
