import { ignoreNotFound } from "../../../base/errors.ts";
import { pauseAsDisplaced } from "../../../manager/leader/writer/pauses.ts";
import type { ReadTx } from "../../../manager/store/store.ts";
import {
  changeWriter,
  ownLocation,
  writerOf,
  writesBackups,
} from "../../../manager/volumes/writer-records.ts";
import type { BackupSnapshot } from "../../../model/generated/types.ts";
import { STATE_RECORD } from "../../../model/status/backup-status.ts";
import { withDeadline } from "../../../system/async/deadline.ts";
import { claimsAccess, standingOf, type Claimant } from "../core/claims.ts";
import { positionTags } from "../core/sequence.ts";
import { accessOf, listBackups, type BackupCall } from "./backup-call.ts";
import type { Repository } from "./seams.ts";
import { ownTag } from "./settings.ts";

const CLAIM_MS = 120_000;
/** The key of `Turns` that keeps two checks from creating the repository of the claims. */
const CLAIM_TURN = "(claim)";

/**
 * Reads the location's claims, and pauses this cluster if another has adopted it. Writes the claim of
 * an adoption that has none yet. Returns false if there are no claims.
 */
export function checkClaims(call: BackupCall, listMs?: number): Promise<boolean> {
  return call.store.view(writerOf).adoptedMs > 0
    ? call.turns.during([CLAIM_TURN], call.signal, () => reconcileClaims(call))
    : reconcileClaims(call, listMs);
}

/** `earlier` is undefined if the repository does not exist. */
async function writeClaim(
  repository: Repository,
  earlier: readonly BackupSnapshot[] | undefined,
  { tag, adoptedMs }: Claimant,
  signal: AbortSignal,
): Promise<void> {
  if (!earlier) await repository.create(signal);
  await repository.saveEmpty(adoptedMs, [tag, ...positionTags(earlier?.at(-1), adoptedMs)], signal);
}

async function reconcileClaims(call: BackupCall, listMs?: number): Promise<boolean> {
  const { store, seams, clock, log, signal } = call;
  const [state, location] = [accessOf(call, STATE_RECORD), store.view(ownLocation)];
  const own = store.view((tx) => ({ tag: ownTag(tx), adoptedMs: writerOf(tx).adoptedMs }));
  const claims = await listBackups(call, claimsAccess(state), listMs).catch(ignoreNotFound);
  const standing = standingOf(own, claims ?? [], clock.wallMs());
  if (standing === "mustClaim") {
    // Nothing is created in a share that is not mounted.
    if (!claims) await listBackups(call, state);
    await withDeadline(clock, CLAIM_MS, signal, (inner) =>
      writeClaim(seams.open(claimsAccess(state)), claims, own, inner),
    );
  }
  // The user may have adopted, or chosen another location, during the requests.
  const isCurrent = (tx: ReadTx): boolean =>
    writesBackups(tx) && ownLocation(tx) === location && ownTag(tx) === own.tag;
  if (standing === "displaced" || own.adoptedMs > 0)
    await call.update((tx) => {
      if (!isCurrent(tx)) return;
      if (standing === "displaced") pauseAsDisplaced(tx, call);
      else changeWriter(tx, { adoptedMs: 0 });
    });
  if (standing === "displaced") log.warn("another cluster has adopted the backups");
  return standing === "mustClaim" || (claims ?? []).length > 0;
}
