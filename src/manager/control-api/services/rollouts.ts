import type { ServiceSpec, Revision } from "../../../model/generated/types.ts";
import { LABELS } from "../../../model/labels/table.ts";
import { timestampMs, timestampOf } from "../../../model/time.ts";
import { serve, type Route } from "../../../system/rpc.ts";
import { ChangesService } from "../../../wire/generated/services.ts";
import { canaryPhaseOf, promoted } from "../../orchestrator/update/canary-specs.ts";
import {
  MAX_REVISION_BYTES,
  revisionsOf,
} from "../../replicated-store/records/revision-records.ts";
import type { ReadTx, WriteTx } from "../../store/store.ts";
import { invalid, notFound } from "../../validation/refuse.ts";
import { validateServiceSpec } from "../../validation/validate-service.ts";
import { onBehalfOf, type ControlDeps } from "../control-deps.ts";
import { changeService, storeService } from "./services.ts";
import { changeSpec } from "../../specs/change-spec.ts";
import { dataUses } from "../../replicated-store/records/needed-specs.ts";
import { imageKeyOf } from "../../../model/images/reference.ts";
import { IMAGES } from "../../images/image-records.ts";

/** Routes for canaries and revisions. */
export function rolloutCalls(deps: ControlDeps): readonly Route[] {
  const { store, clock } = deps;
  return [
    serve(ChangesService.Promote, async ({ serviceId }, context) => {
      await store.update((tx) => promoteCanary(tx, serviceId, clock.wallMs()), onBehalfOf(context));
      return {};
    }),
    serve(ChangesService.ListDataUses, async () => ({ uses: store.view(dataUses) })),
    serve(ChangesService.Restore, async ({ serviceId, revision }, context) => {
      await changeService(deps, context, serviceId, `rollback to ${revision}`, (tx) =>
        restoreRevision(tx, serviceId, revision, clock.wallMs()),
      );
      return { service: store.view((tx) => tx.services.get(serviceId)) };
    }),
  ];
}

/** Leaves both specs as they are, so that a rollback still returns to the stable one. */
export function promoteCanary(tx: WriteTx, serviceId: string, nowMs: number): void {
  const service = tx.services.get(serviceId) ?? notFound("service", serviceId);
  const { name } = service.spec.annotations;
  const phase = canaryPhaseOf(service);
  if (phase === undefined)
    invalid(`service ${name} has no canary to promote: update it with --update-canary first`);
  if (phase !== "ready") {
    invalid(
      `the canary of ${name} ${phase === "failed" ? "has failed" : "is not ready yet"}. ` +
        `To continue anyway, run "skein service update --label-rm ${LABELS.canary.key} ${name}"`,
    );
  }
  tx.update("service", promoted(service, timestampOf(nowMs)));
}

/** Rolls back with the rollback settings, and without a canary. Keeps the registry credentials. */
export function restoreRevision(
  tx: WriteTx,
  serviceId: string,
  number: number,
  nowMs: number,
): void {
  const service = tx.services.get(serviceId) ?? notFound("service", serviceId);
  const { name, labels } = service.spec.annotations;
  const all = revisionsOf(tx, service);
  const found = all.find(({ revision }) => revision.number === number);
  const subject = `revision ${number} of ${name}`;
  if (!found)
    invalid(
      `${subject} does not exist: use one of ${all.map((each) => each.revision.number).join(", ")}`,
    );
  if (found === all.at(-1)) return;
  if (!found.spec) {
    invalid(
      `the spec of ${subject} was not kept: it exceeded ${MAX_REVISION_BYTES} bytes, or an older leader replaced it`,
    );
  }
  const { spec, missing } = withCurrentObjects(tx, found.spec, service.spec, found.revision);
  if (missing.length > 0) {
    invalid(
      `${subject} needs what was removed: ${missing.join(", ")}. ` +
        "Create secrets and configs again under their names, push the image, or choose another revision",
    );
  }
  validateServiceSpec(spec, labels, service.spec);
  const change = { kind: "restore", spec, revision: number } as const;
  storeService(tx, service, changeSpec(tx, service, change, timestampOf(nowMs)));
}

/** A secret or config that was created again under its name takes the place of the removed one. */
export function withCurrentObjects(
  tx: ReadTx,
  spec: ServiceSpec,
  current: ServiceSpec,
  { at }: Revision,
): { readonly spec: ServiceSpec; readonly missing: readonly string[] } {
  const { container, networks } = spec.task;
  if (!container) return { spec, missing: [] };
  const missing: string[] = [];
  const idOf = (kind: "secret" | "config", id: string, name: string): string => {
    // An older namesake is the first version of a stack's rotated secret, with other data.
    const namesake = tx[`${kind}s`].byName(name);
    const isNewer = timestampMs(namesake?.meta.createdAt) >= timestampMs(at);
    const found = tx[`${kind}s`].get(id) ?? (isNewer ? namesake : undefined);
    if (!found) missing.push(`${namesake ? "a later version of " : ""}${kind} ${name}`);
    return found?.id ?? id;
  };
  const secrets = container.secrets.map((each) => ({
    ...each,
    secretId: idOf("secret", each.secretId, each.secretName),
  }));
  const configs = container.configs.map((each) => ({
    ...each,
    configId: idOf("config", each.configId, each.configName),
  }));
  for (const { target } of networks)
    if (!tx.networks.get(target)) missing.push(`network ${target}`);
  const key = imageKeyOf(spec.task);
  if (key !== undefined && !IMAGES.get(tx, key)) missing.push(`image ${key}`);
  const pullOptions = current.task.container?.pullOptions;
  const task = { ...spec.task, container: { ...container, secrets, configs, pullOptions } };
  return { spec: { ...spec, task }, missing };
}
