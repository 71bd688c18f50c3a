import test from "ava";
import { releaseAdvice } from "../../src/manager/board/problems/release-problems.ts";
import type { Situation } from "../../src/manager/board/situation.ts";
import {
  UpdateStatus_UpdateState,
  makeAnnotations,
  makeIncident,
  makeRelease,
  makeService,
  makeServiceSpec,
  makeUpdateStatus,
} from "../../src/model/generated/types.ts";
import { STACK_LABEL } from "../../src/model/labels/stack-labels.ts";
import { RESULTS } from "../../src/model/projects/releases.ts";
import { timestampOf } from "../../src/model/time.ts";

const { COMPLETED, ROLLBACK_STARTED, ROLLBACK_COMPLETED } = UpdateStatus_UpdateState;
const RELEASED_MS = 10_000;

function adviceAfter(key: string, state: UpdateStatus_UpdateState, hostFaultMs = 1): string {
  const releases = [1, 2].map((number) =>
    makeRelease({
      number,
      changed: [key],
      at: timestampOf(RELEASED_MS),
      result: RESULTS.succeeded,
    }),
  );
  const facts = {
    volumes: () => ({ projectOf: () => ({ releases }) }),
    incidents: () => [makeIncident({ kind: "sick-host", startMs: hostFaultMs })],
  };
  const annotations = makeAnnotations({ name: "shop_web", labels: { [STACK_LABEL]: "shop" } });
  return releaseAdvice(
    { facts, nowMs: 60_000 } as unknown as Situation,
    makeService({
      spec: makeServiceSpec({ annotations }),
      updateStatus: makeUpdateStatus({ state }),
    }),
  );
}

test("releaseAdvice: names a rollback only if the release has changed that service", (t) => {
  t.regex(adviceAfter("web", COMPLETED), /release 2, run "skein compose rollback -p shop"/);
  t.is(adviceAfter("mailer", COMPLETED), "");
});

test("releaseAdvice: names none after a rollback, or after a later fault of a host", (t) => {
  for (const state of [ROLLBACK_STARTED, ROLLBACK_COMPLETED]) t.is(adviceAfter("web", state), "");
  t.is(adviceAfter("web", COMPLETED, RELEASED_MS + 1), "");
});
