import { OperationalError, messageOf } from "../../base/errors.ts";
import {
  NodeRole,
  makeSurveyRequest,
  type Node,
  type SurveyResponse,
} from "../../model/generated/types.ts";
import { isDown } from "../../model/node/condition.ts";
import { grpcDialer } from "../../rpc/dialer.ts";
import { withDeadline } from "../../system/async/deadline.ts";
import { Semaphore } from "../../system/async/semaphore.ts";
import { AdoptionService } from "../../wire/generated/services.ts";
import { epochOfManager } from "../lifecycle/newest-cluster.ts";
import { CALL_MS, MAX_CALLS, callWorker, canCall, type Caller } from "./call-worker.ts";
import type { Backup } from "./read-backup.ts";

/** A worker that has only just lost its managers needs this long to open its port. */
const SURVEY_MS = 15_000;
const RETRY_MS = 500;

/** Both maps are keyed by node id. */
export interface Survey {
  readonly responses: ReadonlyMap<string, SurveyResponse>;
  readonly errors: ReadonlyMap<string, string>;
}

/** Asks the backup's nodes for their tasks and epochs. Retries only workers that were up. */
export async function surveyWorkers(
  caller: Caller,
  { store }: Backup,
  signal: AbortSignal,
): Promise<Survey> {
  const { clock } = caller;
  const responses = new Map<string, SurveyResponse>();
  const errors = new Map<string, string>();
  const permits = new Semaphore(MAX_CALLS);
  const deadlineMs = clock.monotonicMs() + SURVEY_MS;
  const call = [AdoptionService.Survey, makeSurveyRequest()] as const;
  const survey = async (node: Node): Promise<void> => {
    do {
      try {
        responses.set(
          node.id,
          await permits.run(signal, () => callWorker(caller, node, call, signal)),
        );
        errors.delete(node.id);
        return;
      } catch (error) {
        errors.set(node.id, messageOf(error));
      }
      if (node.role === NodeRole.MANAGER || isDown(node)) return;
      await clock.sleep(RETRY_MS, signal);
    } while (!signal.aborted && clock.monotonicMs() < deadlineMs);
  };
  await Promise.all(store.nodes.filter(canCall).map(survey));
  return { responses, errors };
}

/** Throws if a manager of the backup responds: an adoption would replace its newer state. */
export async function checkManagersLost(
  { clock, credentials }: Caller,
  { managers }: Backup,
  signal: AbortSignal,
): Promise<void> {
  const dialer = grpcDialer(() => credentials);
  const probe = async (address: string): Promise<readonly string[]> => {
    const channel = dialer.certified(address);
    try {
      await withDeadline(clock, CALL_MS, signal, (inner) => epochOfManager(channel, inner));
      return [address];
    } catch {
      return [];
    } finally {
      channel.close();
    }
  };
  const running = (await Promise.all(managers.map(probe))).flat();
  if (running.length === 0) return;
  throw new OperationalError(
    "failedPrecondition",
    `A manager of this swarm is still running at ${running.join(", ")}. If the quorum is lost, run ` +
      '"skein init --force-new-cluster" there. To return to the backup instead, stop all managers ' +
      "first. To test the backup, omit --adopt",
  );
}
