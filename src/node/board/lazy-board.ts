import type { BoardServer } from "../../api/board/board-server.ts";
import type { BoardHandler } from "../../api/routes.ts";
import type { OpenBoardDeps } from "./open-board.ts";
import { alertsOf } from "../../manager/replicated-store/records/alert-records.ts";

const POLL_MS = 2000;

/** Loads the board's code on the first request, or as soon as a listener or alerts need it. */
export async function lazyBoard(
  deps: OpenBoardDeps,
): Promise<Disposable & { readonly serve: BoardHandler }> {
  const lifetime = new AbortController();
  let board: Promise<BoardServer> | undefined;
  const load = (): Promise<BoardServer> =>
    (board ??= import("./open-board.ts").then(({ openBoard }) => openBoard(deps, lifetime.signal)));
  if ((deps.options.boardListen ?? deps.options.boardWebhook) !== undefined) await load();
  const loadForAlerts = async (): Promise<void> => {
    while (!lifetime.signal.aborted) {
      const { url, pingUrl } = deps.daemon.member?.manager?.store.view(alertsOf) ?? {};
      if (url || pingUrl) await load();
      if (board) return;
      await deps.clock.sleep(POLL_MS, lifetime.signal);
    }
  };
  loadForAlerts().catch((error: unknown) => deps.log.error("alerts did not start", { error }));
  return {
    serve: async (...request) => (await load()).serve(...request),
    [Symbol.dispose]: () => lifetime.abort(),
  };
}
