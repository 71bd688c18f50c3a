import { serve, type Route } from "../../../system/rpc.ts";
import { ChangesService } from "../../../wire/generated/services.ts";
import type { ChangeDeps } from "./change-deps.ts";
import { onBehalfOf } from "../../../manager/control-api/control-deps.ts";

/** Serves the board's previews and histories to the CLI. Their code loads with the first call. */
export function changeCalls(deps: ChangeDeps): readonly Route[] {
  return [
    serve(ChangesService.Plan, async (request, context) =>
      (await import("./plan-request.ts")).planRequest(
        deps,
        request,
        context.signal,
        onBehalfOf(context).caller,
      ),
    ),
    serve(ChangesService.ListRevisions, async ({ serviceId }) => {
      const { historyOf } = await import("./history.ts");
      return { revisions: deps.store.view((tx) => historyOf(tx, serviceId)) };
    }),
  ];
}
